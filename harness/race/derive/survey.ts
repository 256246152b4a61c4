/** Sends a script once, and notes what each request reads and writes. */

import type { RaceAnswer, RaceClient } from '../../../system-under-test/contract/race.ts';
import type { Http } from '../../../system-under-test/define/application/http-session.ts';
import type { Testbed } from '../application/testbed.ts';
import { responseText } from '../execution/transcript.ts';
import type { LateWork } from '../search/search-shortcuts.ts';
import { dataUseOf } from '../traffic/data-use.ts';
import { Footprint } from '../traffic/footprint.ts';
import type { Step } from '../traffic/step.ts';
import { isSameResponse } from './divergence.ts';
import type { ScriptedRequest } from './script.ts';
import { undecided } from './source.ts';
import { type SurveyedStatement, statementsOf } from './statements.ts';
import { writesOf } from './writes.ts';

export interface SurveyedRequest extends ScriptedRequest, Pick<RaceAnswer, 'kind'> {
  readonly status: number | undefined;
  /** Set if it had succeeded in the recording, but did not now. */
  readonly failure: string | undefined;
  /** The earlier requests that set its cookies. */
  readonly cookiesFrom: readonly number[];
  readonly setsCookies: boolean;
  readonly footprint: Footprint;
  /** By table or key, the values in its statements. They approximate the rows. */
  readonly values: ReadonlyMap<string, ReadonlySet<string>>;
  /** The tables and keys on whose content it depends. */
  readonly reads: readonly string[];
  readonly writes: boolean;
  /** As `writesOf` names them. */
  readonly written: ReadonlySet<string>;
  readonly statements: readonly SurveyedStatement[];
  /** It writes a table that an earlier statement of it has read. */
  readonly readsFirst: boolean;
  /** How long to wait for the statements after its response. 0 if it has none. */
  readonly lateMs: number;
  readonly late: LateWork;
  /** A write came after its response, outside any job. It may belong to an earlier request. */
  readonly writesLate?: boolean;
  /** It causes jobs or webhooks. Their statements count as its own. */
  readonly causesWork?: boolean;
  /** Equal for requests that probably run the same code. */
  readonly shape: string;
}

/** After the first request of a route. The last request always gets the longer wait. */
const waitsMs = { usual: 120, patient: 600 };

export interface SurveyOptions {
  readonly processes: 'new' | 'same';
  readonly wait: keyof typeof waitsMs;
  /** Throws to end the survey. */
  onRequest(at: number): void;
}

/** @throws Undecided */
export function survey(
  script: readonly ScriptedRequest[],
  testbed: Testbed,
  client: RaceClient,
  { processes, wait, onRequest }: SurveyOptions,
): Promise<SurveyedRequest[]> {
  const surveyor = new Surveyor(testbed, client, wait);
  const surveyed: SurveyedRequest[] = [];
  return testbed.reset(async (http) => {
    await client.begin(http).catch(undecided('the setup failed: '));
    await testbed.untilIdle();
    for (const [at, request] of script.entries()) {
      onRequest(at);
      surveyed.push(await surveyor.send(request, at, http, at === script.length - 1));
    }
    return surveyed;
  }, processes);
}

export class Surveyor {
  /** By client and cookie, the request that has set it. */
  readonly setters = new Map<string | undefined, Map<string, number>>();
  readonly #testbed: Testbed;
  readonly #client: RaceClient;
  readonly #waitMs: number;
  /** By route. Waiting after every request would take most of the time. */
  readonly #lateness = new Map<string, number>();

  constructor(testbed: Testbed, client: RaceClient, wait: SurveyOptions['wait']) {
    this.#testbed = testbed;
    this.#client = client;
    this.#waitMs = waitsMs[wait];
  }

  /** `at` is its index in the script. @throws Undecided */
  async send(request: ScriptedRequest, at: number, http: Http, isLast = false): Promise<SurveyedRequest> {
    const { entry, route, recorded } = request;
    const { answer, steps, ...lateWork } = await this.#observe(request, http, isLast);
    const { kind, status, cookies } = answer;
    const own = this.setters.get(entry.client) ?? new Map<string, number>();
    const cookiesFrom = [...new Set(own.values())];
    for (const name of cookies) this.setters.set(entry.client, own.set(name, at));
    // Jobs do not conflict just because they share a queue.
    const onData = steps.filter(({ queue }) => queue?.use !== 'enqueue' || !queue.isPure || !queue.queue.isDedicated);
    const access = accessOf(onData);
    const written = new Set(steps.flatMap(writesOf));
    return {
      ...request,
      ...access,
      ...lateWork,
      kind,
      status,
      written,
      writes: written.size > 0,
      statements: statementsOf(onData),
      reads: dataUseOf(steps).reads,
      failure: failureOf(recorded, answer, this.#client),
      cookiesFrom,
      setsCookies: cookies.length > 0,
      shape: [route, request.fields, kind, status, ...decisiveShapes(steps, access.footprint)].join('\n'),
    };
  }

  async #observe({ entry, route }: ScriptedRequest, http: Http, isLast: boolean) {
    const testbed = this.#testbed;
    const nodes = [...testbed.servers, ...testbed.processes.helpers, ...testbed.traffic.queues.workers];
    const steps: Step[] = [];
    let lastWriteMs = 0;
    testbed.traffic.onServed = (step) => {
      if (!nodes.includes(step.exchange.connection.link.from)) return;
      steps.push(step);
      if (step.kind === 'write') lastWriteMs = performance.now();
    };
    const { count } = testbed.drain;
    const answer = await this.#client.send(entry, http);
    const answeredMs = performance.now();
    const { length } = steps;
    const callsBack = testbed.state.mocks.some(
      ({ name, hasWebhooks }) => hasWebhooks && steps.some(({ role }) => role === name),
    );
    const knownMs = callsBack ? undefined : this.#lateness.get(route);
    await testbed.untilIdle(isLast ? waitsMs.patient : (knownMs ?? this.#waitMs));
    if (steps.length > length) await testbed.drain.wait();
    testbed.traffic.onServed = undefined;
    testbed.requireIntact();
    const causesWork = callsBack || testbed.drain.count > count;
    const writesLate = lastWriteMs > answeredMs && !causesWork;
    const lateMs = callsBack || steps.length > length ? waitsMs.usual + (writesLate ? lastWriteMs - answeredMs : 0) : 0;
    if (answer.kind === 'ok') this.#lateness.set(route, Math.max(lateMs, this.#lateness.get(route) ?? 0));
    const late = lateWorkOf(steps.slice(0, length), steps.slice(length), causesWork);
    return { answer, steps, causesWork, writesLate, lateMs, late };
  }
}

function failureOf(
  recorded: ScriptedRequest['recorded'],
  answer: RaceAnswer,
  { redactor }: RaceClient,
): string | undefined {
  if (isSameResponse(recorded, answer) || recorded.status >= 400) return undefined;
  const now = String(answer.body).endsWith('has no value')
    ? 'an earlier response now lacks a value that it needs'
    : `replayed with ${responseText(answer, redactor)}`;
  return `recorded with ${recorded.status}${recorded.redirect ? ' to another page' : ''}, but ${now}`;
}

function lateWorkOf(early: readonly Step[], late: readonly Step[], causesWork: boolean): LateWork {
  return {
    shapes: new Set(late.map(({ shape }) => shape)),
    earlyShapes: new Set(early.map(({ shape }) => shape)),
    onlyReads:
      !causesWork &&
      late.some(({ kind }) => kind === 'read') &&
      late.every(({ kind }) => kind === 'read' || kind === 'end'),
  };
}

/** The statements that decide whether a request has a race: its writes, and the reads, locks and transactions for them. */
function decisiveShapes(steps: readonly Step[], whole: Footprint): string[] {
  const decisive = steps.filter(
    ({ kind, sql, footprint }) =>
      kind === 'write' ||
      kind === 'lock' ||
      sql[0]?.opensTransaction ||
      [...footprint.reads].some((name) => whole.mayWrite(name)),
  );
  return [...new Set(decisive.map(({ shape }) => shape))].sort();
}

/** The numbers after these select no row. */
const beforeCount = ['limit', 'offset', 'select'];

function accessOf(steps: readonly Step[]): Pick<SurveyedRequest, 'footprint' | 'values' | 'readsFirst'> {
  const footprint = new Footprint();
  const values = new Map<string, Set<string>>();
  let readsFirst = false;
  for (const { footprint: own, exchange, kind, sql } of steps) {
    readsFirst ||= kind === 'write' && [...footprint.reads].some((name) => own.mayWrite(name));
    footprint.add(own);
    // A key or a mock has no rows.
    const found = sql
      .flatMap(({ literals }, at) => [
        ...exchange.statements[at]!.parameters.flat(),
        ...literals.flatMap(({ value, isString, before }) => (isString || !beforeCount.includes(before) ? value : [])),
      ])
      .flatMap((value) => (typeof value === 'string' || typeof value === 'number' ? [String(value).slice(0, 200)] : []))
      .filter((value) => !/^(|0|t|f|true|false)$/.test(value));
    for (const name of [...own.reads, ...own.writes]) {
      const known = values.get(name) ?? new Set<string>();
      for (const value of found.length === 0 ? [anyRow] : found) known.add(value);
      values.set(name, known);
    }
  }
  return { footprint, values, readsFirst };
}

const anyRow = '';

/** The tables and keys in which `writer` probably changes a row that `other` uses. */
export function sharedRows(writer: SurveyedRequest, other: SurveyedRequest): string[] {
  return [...writer.footprint.writes].filter((name) => {
    const [written, used] = [writer.values.get(name)!, other.values.get(name)];
    return (
      used !== undefined && (written.has(anyRow) || used.has(anyRow) || [...written].some((value) => used.has(value)))
    );
  });
}
