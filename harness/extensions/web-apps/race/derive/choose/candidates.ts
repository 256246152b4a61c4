/** Chooses the races of a recording, and their order. */

import { type SurveyedRequest, sharedRows } from '../replay/survey.ts';
import { neverExplored } from '../report/audit-progress.ts';
import { isRaceable } from '../report/write-ledger.ts';
import { testOf } from '../tests/selection.ts';
import { areRelated } from '../tests/states.ts';

/** A state of the application: after the requests before `position`, and then `early`. */
export interface Start {
  readonly position: number;
  /** Later requests that the race needs, such as another user's login. */
  readonly early: readonly number[];
}

export interface Candidate extends Start {
  /** One request is checked for atomicity, and races with its jobs. */
  readonly requests: readonly number[];
  /** The second request needs the response of the first, and so races only with its jobs. */
  readonly isChained?: boolean;
  /** Only its likeliest order is tried now. */
  readonly isProbe?: boolean;
  /** When an earlier audit last explored it. Undefined if it is new, which puts it first. */
  readonly exploredMs?: number | undefined;
  /** The likeliest candidates have the lowest. */
  readonly rank: number;
  /** Equally likely pairs of the same shapes, for when a refused request of this one cannot succeed in any order. */
  readonly substitutes?: readonly Candidate[];
}

/** For each table, a request is paired with the latest requests of this many shapes. That keeps the work linear. */
export const maxPartners = 16;
const maxEarly = 6;

const ranks = { probe: -2, ownWork: -1, likely: 0, mutual: 1, oneWay: 2, unlikely: 3, slow: 5 };

export interface Candidates {
  readonly all: Candidate[];
  /** The tables and keys with more than `maxPartners` shapes. */
  readonly crowded: readonly string[];
}

export function candidatesOf(script: readonly SurveyedRequest[], withFaults: boolean): Candidates {
  const offers = new Map<string, Candidate[]>();
  const shapes = new Map(script.map(({ shape }, at) => [shape, at]));
  const writers = new Latest();
  const users = new Latest();
  const common = commonTables(script);
  const usual = new Set(
    script.flatMap(({ kind, route, written }) =>
      kind === 'ok' ? Array.from(written, (one) => `${route} ${one}`) : [],
    ),
  );
  function offer(candidate: Candidate, requests = candidate.requests): void {
    const isCopied = script[requests.at(-1)!]!.copyOf !== undefined;
    const key = `${candidate.isChained} ${isCopied} ${new Set(requests).size} ${requests.map((at) => shapes.get(script[at]!.shape)).sort()}`;
    if (!offers.has(key)) offers.set(key, []);
    offers.get(key)!.push(candidate);
  }
  for (const [at, request] of script.entries()) {
    const { kind, writes, readsFirst, failure, footprint, shape } = request;
    if (failure !== undefined || request.status === undefined || request.isPreparation) continue;
    if (request.copyOf !== undefined) {
      const pair = writes ? pairOf(script, request.copyOf, at, common) : undefined;
      if (pair !== undefined) offer(pair);
      continue;
    }
    if (writes && kind === 'ok') {
      offer({ position: at, early: [], requests: [at, at], rank: readsFirst ? ranks.likely : ranks.mutual });
      if (withFaults || request.causesWork)
        offer({ position: at, early: [], requests: [at], rank: withFaults ? ranks.mutual : ranks.ownWork });
    }
    // A refusal may have a write of its own, such as a count of declined payments.
    if (
      isRaceable(request.status) &&
      kind !== 'ok' &&
      [...request.written].some((one) => !usual.has(`${request.route} ${one}`))
    )
      offer({ position: at, early: [], requests: [at, at], rank: ranks.mutual });
    const used = [...footprint.reads, ...footprint.writes];
    for (const other of new Set([...writers.of(used), ...(writes ? users.of(footprint.writes) : [])])) {
      const pair = footprint.conflictsWith(script[other]!.footprint) ? pairOf(script, other, at, common) : undefined;
      if (pair !== undefined) offer(pair, [other, at]);
      if (pair !== undefined && canChain(script, other, at))
        offer({ position: other, early: [], requests: [other, at], isChained: true, rank: ranks.mutual });
    }
    if (writes) writers.add(footprint.writes, shape, at);
    if (writes || kind === 'ok') users.add(used, shape, at);
  }
  const best = Array.from(offers.values(), (same): Candidate => {
    const [first, ...rest] = same.sort((a, b) => passOf(a) - passOf(b));
    return {
      ...first!,
      substitutes: rest.filter(({ rank, requests }) => rank === first!.rank && script[requests.at(-1)!]!.kind !== 'ok'),
    };
  });
  const distinct = Map.groupBy(best.sort(inOrder), ({ requests, isChained }) => `${requests} ${isChained}`);
  return {
    all: Array.from(distinct.values(), ([first]) => first!),
    crowded: [
      ...writers.crowded,
      ...[...users.crowded].filter((name) => writers.has(name) && !writers.crowded.has(name)),
    ],
  };
}

/** One pass walks through the recording once. Early requests and faults disturb that walk, and so have their own. */
const passOf = ({ rank, early, requests, isProbe }: Candidate): number =>
  isProbe ? 3 * ranks.probe : 3 * rank + (requests.length === 1 ? 2 : Number(early.length > 0));

export const inOrder = (a: Candidate, b: Candidate): number =>
  (a.exploredMs ?? -1) - (b.exploredMs ?? -1) ||
  passOf(a) - passOf(b) ||
  a.position - b.position ||
  a.requests.at(-1)! - b.requests.at(-1)!;

/**
 * Sorts the queue, and moves each route's likeliest race with itself to the front, where it may try one interleaving.
 * The races that an earlier audit left get no probes, which could otherwise use up the time limit of every audit.
 */
export function withProbesFirst<One extends Candidate>(
  script: readonly SurveyedRequest[],
  queue: readonly One[],
): One[] {
  const latestMs = queue.reduce(
    (latest, { exploredMs = neverExplored }) => Math.max(latest, exploredMs),
    neverExplored,
  );
  const wasLeft = ({ exploredMs = Infinity }: Candidate): boolean =>
    exploredMs === neverExplored || exploredMs < latestMs;
  const withItself = queue.filter((one) => one.requests[0] === one.requests[1] && !wasLeft(one));
  const byRoute = Map.groupBy(withItself, ({ position }) => script[position]!.route);
  const probes = new Set(Array.from(byRoute.values(), ([first]) => first));
  return probes.size < 2
    ? queue.toSorted(inOrder)
    : queue.map((one) => ({ ...one, isProbe: probes.has(one) })).sort(inOrder);
}

/** The other races of a request that was too slow or unrepeatable in one will probably be so too. */
export const postponing = <One extends Candidate>(request: number, queue: readonly One[]): One[] =>
  queue.map((one) => (one.requests.includes(request) ? { ...one, rank: one.rank + ranks.slow } : one)).sort(inOrder);

/** If the later request cannot come first, the earlier one is repeated in its state. A refused one has substitutes. */
export function fallbackOf(
  script: readonly SurveyedRequest[],
  { requests, position, rank, isChained, substitutes: [next, ...substitutes] = [] }: Candidate,
): Candidate | undefined {
  const later = requests.at(-1)!;
  if (isChained || script[later]!.copyOf !== undefined) return undefined;
  if (position === later || script[later]!.kind !== 'ok') return next && { ...next, substitutes };
  return { requests, position: later, early: [], rank: rank + 1 };
}

/** A table that most routes write, as for the last use of a session, is weak evidence of a conflict. */
function commonTables(script: readonly SurveyedRequest[]): Set<string> {
  const routes = [
    ...Map.groupBy(
      script.filter(({ writes }) => writes),
      ({ route }) => route,
    ).values(),
  ];
  const written = routes.flatMap((own) => [...new Set(own.flatMap(({ footprint }) => [...footprint.writes]))]);
  const common = [...Map.groupBy(written, String)].filter(
    ([, { length }]) => length > Math.max(5, 0.75 * routes.length),
  );
  return new Set(common.map(([name]) => name));
}

function pairOf(
  script: readonly SurveyedRequest[],
  first: number,
  second: number,
  common: ReadonlySet<string>,
): Candidate | undefined {
  const a = script[first]!;
  const b = script[second]!;
  const rank = rankOf(a, b, common);
  if (rank === undefined || rank > maxRankOf(a, b)) return undefined;
  // The same request has behaved differently, so the state before the first one is on a boundary.
  if (sentBy(a) === sentBy(b))
    return a.shape !== b.shape && a.writes && a.kind === 'ok'
      ? { requests: [first, first], position: first, early: [], rank }
      : undefined;
  const early = new Set([second]);
  for (const at of early) {
    const { needs, cookiesFrom, entry } = script[at]!;
    // The same client already has cookies.
    for (const needed of entry.client === a.entry.client ? needs : [...needs, ...cookiesFrom])
      if (needed >= first && early.size <= maxEarly + 1) early.add(needed);
  }
  early.delete(second);
  const pair = { requests: [first, second], position: first, early: [...early].sort((x, y) => x - y), rank };
  return early.has(first) || early.size > maxEarly ? fallbackOf(script, pair) : pair;
}

/** Tests that share their fixtures would otherwise give a pair for almost any two routes. */
function maxRankOf(a: SurveyedRequest, b: SurveyedRequest): number {
  if (testOf(a.start?.state, a.test) === testOf(b.start?.state, b.test)) return Infinity;
  return areRelated(a.start?.state, b.start?.state) ? ranks.mutual : -Infinity;
}

function canChain(script: readonly SurveyedRequest[], first: number, second: number): boolean {
  const { needs, writes, kind } = script[second]!;
  return script[first]!.causesWork === true && writes && kind === 'ok' && Math.max(...needs) === first;
}

const sentBy = ({ entry }: SurveyedRequest): string => JSON.stringify({ ...entry, name: undefined });

function rankOf(a: SurveyedRequest, b: SurveyedRequest, common: ReadonlySet<string>): number | undefined {
  const shared = [sharedRows(a, b), sharedRows(b, a)];
  const directions = shared.filter((names) => names.some((name) => a.route === b.route || !common.has(name))).length;
  // The first request may have caused the refusal, as by taking the last seat.
  const isRefused = b.kind !== 'ok' || (a.route === b.route && !b.writes);
  if (isRefused && a.kind === 'ok' && a.writes) {
    if (a.route === b.route) return directions > 0 ? ranks.likely : ranks.mutual;
    if (directions > 0) return ranks.oneWay;
    return shared.flat().length > 0 ? ranks.unlikely : undefined;
  }
  if (directions === 0 || !a.writes || !b.writes || a.kind !== 'ok') return ranks.unlikely;
  return (directions === 2 ? ranks.mutual : ranks.oneWay) - Number(a.route === b.route && a.readsFirst);
}

/** By table or key, the latest request of each recent shape. */
class Latest {
  readonly crowded = new Set<string>();
  readonly #byName = new Map<string, Map<string, number>>();

  add(names: Iterable<string>, shape: string, at: number): void {
    for (const name of [...names].flatMap((name) => [name, roleOf(name)])) {
      const latest = this.#byName.get(name) ?? new Map<string, number>();
      latest.delete(shape);
      this.#byName.set(name, latest.set(shape, at));
      if (latest.size <= maxPartners) continue;
      latest.delete(latest.keys().next().value!);
      if (name !== roleOf(name)) this.crowded.add(name);
    }
  }

  has(name: string): boolean {
    return this.#byName.has(name);
  }

  of(names: Iterable<string>): number[] {
    return [...names]
      .flatMap((name) => (name === `${roleOf(name)}/*` ? [roleOf(name)] : [name, `${roleOf(name)}/*`]))
      .flatMap((name) => [...(this.#byName.get(name)?.values() ?? [])]);
  }
}

const roleOf = (name: string): string => name.split('/', 1)[0]!;
