/** The lock models against a simulated service with a real clock, which shares no code or rule with them. */
import { describe, expect, test } from 'vitest';
import type { EventType, HistoryEvent } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { fencedMutex } from '../../../checkers/models/fenced-mutex.ts';
import type { AnyModel } from '../../../checkers/models/model.ts';
import { ownerMutex } from '../../../checkers/models/owner-mutex.ts';
import { randomFrom } from '../../../harness/support/random.ts';

const ttlMs = 20;
const timeoutMs = 25;

type Fields = Record<string, string | number>;
type Service = { defect?: string; startsAt?: string | undefined };
type Request = {
  f: string;
  value: Fields;
  sentMs: number;
  arrivalMs: number;
  limitMs: number;
  result?: number | boolean | undefined;
};
type Client = { process: number; nextMs: number; open?: Request; grant?: Fields | undefined };

/** Each request reaches the service after a delay, sometimes after its client has given up. One tick is 1 ms. */
function simulate(seed: number, { defect, startsAt }: Service) {
  const random = randomFrom(seed, 'leases');
  const below = (limit: number) => Math.floor(random() * limit);
  const events: HistoryEvent[] = [];
  const clients: Client[] = [0, 1, 2].map((process) => ({ process, nextMs: below(10) }));
  let requests: Request[] = [];
  let lease: { token: number; endMs: number } | undefined;
  let lastToken = 0;
  let owners = 0;

  function serve(request: Request, nowMs: number) {
    const { f, value, sentMs } = request;
    if (f === 'acquire') {
      if (lease !== undefined) return nowMs - request.arrivalMs >= Number(value.waitMs) ? false : undefined;
      const fromMs = defect === 'counts from the request' ? request.arrivalMs : nowMs;
      lease = { token: ++lastToken, endMs: fromMs + ttlMs };
      return lastToken;
    }
    if (lease === undefined || lease.token !== value.token) return false;
    if (f === 'release') lease = undefined;
    else lease.endMs = (defect === 'late renewals shorten' ? sentMs : nowMs) + ttlMs;
    return true;
  }

  function nextCall({ grant }: Client) {
    if (grant !== undefined) return { f: random() < 0.8 ? 'renew' : 'release', value: grant };
    return {
      f: 'acquire',
      value: { owner: `o${owners++}`, ttlMs, waitMs: below(2) * 18, ...(startsAt && { startsAt }) },
    };
  }

  for (let nowMs = 0; nowMs < 200; nowMs++) {
    const record = ({ process }: Client, type: EventType, { f, value }: Request, result?: number | boolean) =>
      events.push({
        index: events.length,
        time: nowMs * 1e6,
        process,
        type,
        f,
        key: 'l',
        value,
        ...(result !== undefined && { result }),
      });
    for (const request of requests.filter(({ arrivalMs }) => arrivalMs <= nowMs)) {
      if (lease !== undefined && lease.endMs <= nowMs) lease = undefined;
      request.result = serve(request, nowMs);
    }
    requests = requests.filter(({ result }) => result === undefined);
    for (const client of clients) {
      const { open } = client;
      if (open === undefined && nowMs >= client.nextMs) {
        const isLate = random() < 0.15;
        const limitMs = isLate ? 2 : timeoutMs;
        client.open = { ...nextCall(client), sentMs: nowMs, arrivalMs: nowMs + 1 + below(isLate ? 25 : 3), limitMs };
        requests.push(client.open);
        record(client, 'invoke', client.open);
      } else if (open !== undefined && (open.result !== undefined || nowMs - open.sentMs > open.limitMs)) {
        const { f, value, result } = open;
        record(client, result === undefined ? 'info' : 'ok', open, result);
        if (result === undefined) client.process += clients.length;
        if (typeof result === 'number') client.grant = { owner: String(value.owner), token: result };
        else if (f === 'release' || result === false) client.grant = undefined;
        Object.assign(client, { open: undefined, nextMs: nowMs + 1 + below(9) });
      }
    }
  }
  return historyOf(events);
}

describe.each([fencedMutex, ownerMutex] as AnyModel[])('$name', (model) => {
  const seeds = [...Array(100).keys()];
  const verdictOf = (service: Service, seed: number) =>
    checkLinearizability(model, simulate(seed, service), { explain: 'verdict' }).verdict;
  const verdictsOf = (service: Service) => seeds.map((seed) => verdictOf(service, seed));
  const kindsOf = (service: Service) => [...new Set(verdictsOf(service).map(({ kind }) => kind))].sort();

  test.each([undefined, 'grant', 'request'])('a correct service passes with startsAt %s', (startsAt) => {
    expect(kindsOf({ startsAt })).toEqual(['pass']);
  });

  test('the search does not try every order of the acquires with an unknown outcome', () => {
    const events: HistoryEvent[] = [];
    function call(process: number, nowMs: number, type: EventType, result?: number | boolean) {
      const fields = { process, f: 'acquire', key: 'l', value: { owner: `o${process}`, ttlMs, startsAt: 'grant' } };
      events.push({ ...fields, index: events.length, time: nowMs * 1e6, type: 'invoke' });
      events.push({
        ...fields,
        index: events.length,
        time: nowMs * 1e6,
        type,
        ...(result !== undefined && { result }),
      });
    }
    for (let process = 0; process < 13; process++) call(process, process, 'info');
    call(40, 1000, 'ok', false);
    call(41, 1001, 'ok', 1);
    call(42, 1002, 'ok', 2);
    expect(checkLinearizability(model, historyOf(events), { explain: 'verdict' }).verdict.kind).toBe('violation');
  });

  test('a late renewal that shortens a lease is a violation, whatever is declared', () => {
    for (const startsAt of [undefined, 'grant', 'request']) {
      const service: Service = { defect: 'late renewals shorten', startsAt };
      expect(
        seeds.some((seed) => verdictOf(service, seed).kind === 'violation'),
        startsAt,
      ).toBe(true);
    }
  });

  test('a lease that counts from the request is judged by the declaration', () => {
    const defect = 'counts from the request';
    expect(kindsOf({ defect, startsAt: 'request' })).toEqual(['pass']);
    const declared = verdictsOf({ defect, startsAt: 'grant' });
    const undeclared = verdictsOf({ defect });
    expect(declared.map(({ kind }) => kind)).toContain('violation');
    expect(undeclared.map(({ kind }) => kind)).toEqual(
      declared.map(({ kind }) => (kind === 'pass' ? kind : 'undecided')),
    );
    expect(JSON.stringify(undeclared)).toContain("declare 'leases.startsAt'");
  });
});
