/**
 * Finds the requests that probably touched the offending rows of an invariant, by comparing values. This is a heuristic
 * for the reader of a report; the verdict does not depend on it.
 */
import { FAILED, type History, OK } from '../../../history/history.ts';
import type { Evaluation } from './evaluations.ts';
import {
  isDistinctive,
  isGeneric,
  likeness,
  likenessOf,
  type NamedValue,
  valuesOfExchange,
  valuesOfRow,
} from './named-values.ts';
import { type Request, requestOf } from './requests.ts';
import { attemptsOf } from './retries.ts';

export interface RelatedRequest {
  readonly op: number;
  /** The offending rows that it matches, from 0. Empty if it is merely one of the last requests. */
  readonly rows: readonly number[];
}

const maxPerRow = 5;
/** No further row is looked up once this many requests are cited. */
const enoughRequests = 8;
const maxAttempts = 4;
/** A match that is much weaker than the best one is probably a coincidence. */
const minShareOfBest = 0.45;
const contradictionFactor = 0.25;

interface Load {
  readonly history: History;
  /** By operation: those invoked before the violation. */
  readonly requests: readonly Request[];
  /** Whether the request was in progress after the invariant last held. */
  isRecent(op: number): boolean;
}

/** In order of invocation. `held` is the last earlier evaluation in which the invariant held. */
export function relatedRequests(history: History, violated: Evaluation, held?: Evaluation): RelatedRequest[] {
  const requests: Request[] = [];
  for (let op = 0; op < history.length && history.invokedAt[op]! < violated.position; op++)
    requests.push(requestOf(history.operation(op)));
  const givenUpAt = new Map(Array.from(history.givenUp.op, (op, row) => [op, history.givenUp.at[row]!]));
  const endedAt = (op: number): number => givenUpAt.get(op) ?? history.completedAt[op]!;
  const isRecent = (op: number): boolean => endedAt(op) > (held?.position ?? -1);
  const load: Load = { history, requests, isRecent };
  const attempts = attemptsOf(history, requests, endedAt);
  const rows = (violated.rows ?? []).map((row) => valuesOfRow(row, violated.source ?? ''));
  const holders = holdersOf(rows.flat(), load);
  const cited = new Map<number, Set<number>>();
  for (const [row, values] of rows.entries()) {
    if (cited.size >= enoughRequests) break;
    const chosen = select(scoresOf(values, holders, requests.length), load);
    for (const op of chosen.flatMap((op) => [op, ...(attempts.get(op)?.slice(0, maxAttempts) ?? [])]))
      cited.set(op, (cited.get(op) ?? new Set<number>()).add(row));
  }
  const related = Array.from(cited, ([op, matched]) => ({ op, rows: [...matched] }));
  return (related.length > 0 ? related : lastRequests(load)).sort((a, b) => a.op - b.op);
}

/** The values of each request that has one of the wanted values. */
function holdersOf(wanted: readonly NamedValue[], { history, requests }: Load): Map<number, readonly NamedValue[]> {
  const texts = new Set(wanted.map(({ text }) => text));
  const holders = new Map<number, readonly NamedValue[]>();
  if (texts.size === 0) return holders;
  for (const [op, { exchanges, client }] of requests.entries()) {
    const values = exchanges.flatMap((exchange) => valuesOfExchange(exchange, history.names.get(history.f[op]!)));
    if (client !== undefined) values.push({ text: client, name: 'client user', context: '' });
    if (values.some(({ text }) => texts.has(text))) holders.set(op, values);
  }
  return holders;
}

/**
 * Scores requests for one row. An equal value counts by its rarity and the likeness of the names; a field of the same
 * name with another value counts against the request.
 */
function scoresOf(
  row: readonly NamedValue[],
  holders: ReadonlyMap<number, readonly NamedValue[]>,
  total: number,
): Map<number, number> {
  const scores = new Map<number, number>();
  const factors = new Map<number, number>();
  for (const value of row) {
    const known = new Map<string, number>();
    const likenessTo = (other: NamedValue): number => {
      const names = `${other.name}\n${other.context}`;
      if (!known.has(names)) known.set(names, likenessOf(value, other));
      return known.get(names)!;
    };
    const matches = new Map<number, number[]>();
    let isIdentified = false;
    for (const [op, values] of holders) {
      const equal = values.filter(({ text }) => text === value.text);
      const best =
        equal.length > 0 && isDistinctive(value.text) ? likeness.same : Math.max(0, ...equal.map(likenessTo));
      isIdentified ||= equal.some(
        (other) => likenessTo(other) === likeness.same && (isGeneric(other) || !isGeneric(value)),
      );
      if (best > 0) (matches.get(best) ?? matches.set(best, []).get(best)!).push(op);
      if (best < likeness.generic && values.some((other) => likenessTo(other) === likeness.same))
        factors.set(op, (factors.get(op) ?? 1) * contradictionFactor);
    }
    let count = 0;
    for (const [weight, ops] of [...matches].sort(([a], [b]) => b - a)) {
      // Once the right resource is found, an equal `id` of another one is a coincidence.
      if (count > 0 && (weight === likeness.unrelated || isIdentified)) break;
      count += ops.length;
      for (const op of ops) scores.set(op, (scores.get(op) ?? 0) + weight * Math.log(1 + total / count));
    }
  }
  return new Map(Array.from(scores, ([op, score]) => [op, score * (factors.get(op) ?? 1)]));
}

const isRead = ({ exchanges }: Request): boolean =>
  exchanges.length > 0 && exchanges.every(({ method }) => /^(?:GET|HEAD|OPTIONS)$/i.test(method));

const mayWrite = (op: number, { history, requests }: Load): boolean =>
  history.outcome[op] !== FAILED && !isRead(requests[op]!);

function select(scores: ReadonlyMap<number, number>, load: Load): number[] {
  const { history, requests, isRecent } = load;
  const rank = (op: number): number => scores.get(op)! * (isRecent(op) ? 1.5 : 1);
  const strongest = (ops: readonly number[]): number[] => {
    const best = ops.reduce((max, op) => Math.max(max, scores.get(op)!), 0);
    return ops.filter((op) => scores.get(op)! >= best * minShareOfBest).sort((a, b) => rank(b) - rank(a) || b - a);
  };
  const all = [...scores.keys()];
  const writes = strongest(all.filter((op) => mayWrite(op, load)));
  // Two acknowledged writes always have a place: many timeouts must not displace the earlier half of a duplicate.
  const acknowledged = writes.filter((op) => history.outcome[op] === OK).slice(0, 2);
  const chosen = [...new Set([...acknowledged, ...writes])].slice(0, maxPerRow);
  if (chosen.some(isRecent)) return chosen;
  // The rows changed although no write explains it, so a refused request or a read may have had an effect.
  const others = strongest(all).filter(
    (op) =>
      !mayWrite(op, load) &&
      (chosen.length === 0 || (isRecent(op) && !isRead(requests[op]!))) &&
      requests[op]!.exchanges.some(({ status }) => status !== undefined),
  );
  return [...chosen, ...others.slice(0, 2)];
}

/** Prefers requests that may have changed something. */
function lastRequests(load: Load): RelatedRequest[] {
  const all = [...load.requests.keys()];
  const writes = all.filter((op) => mayWrite(op, load));
  return (writes.some(load.isRecent) ? writes : all).slice(-maxPerRow).map((op) => ({ op, rows: [] }));
}
