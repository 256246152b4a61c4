/** Chooses the requests of a test suite that are worth replaying. Most repeat the same few kinds. */
import { isSafeMethod, type RecordedExchange } from '../record/recording.ts';
import { isRaceable } from '../report/write-ledger.ts';
import { routeOf } from '../script/routes.ts';
import type { Observation } from './observation.ts';
import type { State } from './states.ts';

export interface TestRequest {
  readonly exchange: RecordedExchange;
  readonly observation: Observation;
  readonly state: State;
  readonly route: string;
  /** Equal for requests with the same route, status, writes and locks. */
  readonly kind: string;
}

/** Each request is paired with this many of those before it in its test. */
export const maxPredecessors = 4;

/** Equal for the requests of one test, as long as it removes no rows. A Ruby test is named by the line of each request. */
export const testOf = (state: State | undefined, name: string | undefined): string =>
  `${state?.epoch} ${name?.replace(/:\d+$/, '')}`;

export function routeOfTest({ request, observation }: RecordedExchange): string {
  return routeOf(request, (segment) => observation?.lookups.has(segment) === true);
}

/** The test may have ended before a late write, or no hook may have attributed that write to its request. */
function mayWriteUnseen({ request, response, observation }: RecordedExchange): boolean {
  return response.status < 400 && (observation!.pending?.length !== 0 || !isSafeMethod(request.method));
}

export function testRequestsIn(exchanges: readonly RecordedExchange[]): TestRequest[] {
  return exchanges.flatMap((exchange) => {
    const { observation, response } = exchange;
    if (observation === undefined || observation.state instanceof Error) return [];
    if (!observation.hasStatements && !mayWriteUnseen(exchange)) return [];
    const route = routeOfTest(exchange);
    const kind = [route, response.status, ...[...observation.changes, ...observation.branch].sort()].join();
    return [{ exchange, observation, state: observation.state, route, kind }];
  });
}

export const isWriting = ({ exchange, observation }: TestRequest): boolean =>
  exchange.response.status < 400 && observation.changes.size > 0;

/** The first request of each kind that may write, and the first two requests of each pair of kinds within a test. */
export function selected(requests: readonly TestRequest[]): Set<TestRequest> {
  const chosen = new Set<TestRequest>();
  const seen = new Set<string>();
  function offer(key: string, ...group: TestRequest[]): void {
    if (!seen.has(key)) for (const request of group) chosen.add(request);
    seen.add(key);
  }
  const usual = new Set(
    requests
      .filter(isWriting)
      .flatMap(({ route, observation }) => Array.from(observation.changes, (one) => `${route} ${one}`)),
  );
  let writers: TestRequest[] = [];
  for (const request of requests) {
    const isRead = isSafeMethod(request.exchange.request.method) && !isWriting(request);
    writers = writers.filter(({ state }) => state.epoch === request.state.epoch).slice(-maxPredecessors);
    for (const earlier of writers.filter((writer) => affects(writer, request)))
      offer(isRead ? request.route : `${earlier.kind}\n${request.kind}`, earlier, request);
    const isUnusual = [...request.observation.changes].some((change) => !usual.has(`${request.route} ${change}`));
    if (isUnusual && isRaceable(request.exchange.response.status)) offer(request.kind, request);
    if (mayWriteUnseen(request.exchange)) offer(`${request.kind} ${request.observation.pending}`, request);
    if (!isWriting(request)) continue;
    offer(request.kind, request);
    writers.push(request);
  }
  return chosen;
}

function affects({ observation: writer }: TestRequest, { observation: { reads, changes } }: TestRequest): boolean {
  const tableOf = (text: string): string => text.replace(/.*[ /.]/, '');
  const used = new Set([...reads, ...changes].map(tableOf));
  return used.has('*') || [...writer.changes].some((change) => used.has(tableOf(change)));
}
