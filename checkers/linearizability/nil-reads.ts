import { ABSENT, type History } from '../history/history.ts';
import { counter } from '../models/counter.ts';
import type { AnyModel } from '../models/model.ts';
import type { Attempt, CheckContext } from './attempt.ts';
import { Decider } from './explain/decider.ts';
import type { Explanation } from './explain/explanation.ts';
import { KEPT, MAYBE, weakened } from './part.ts';
import type { InSteps } from './turns.ts';

/**
 * What a read of nil means. `absent`: there was no value. `unknown`: the result is unknown, so the read is legal in
 * every state.
 *
 * Knossos uses the latter interpretation.
 */
export type NilReads = 'absent' | 'unknown';

/** Whether the operation named `f` returns the object's current value. */
export const isRead = ({ cell }: AnyModel, f: string): boolean =>
  cell === undefined ? f === 'read' : cell[f] === 'read';

/** A counter may read nil before its first addition anyway, so `unknown` could only hide that it was lost. */
export const ignoresNilReads = (model: AnyModel): boolean => model.step === counter.step;

/** Returns a predicate on operation numbers that matches reads of nil that may be unknown; `undefined` if there can be none. */
export function nilReadsIn(model: AnyModel, history: History): ((op: number) => boolean) | undefined {
  const { names, output, f } = history;
  const nil = history.values.find(null);
  if (nil === ABSENT || ignoresNilReads(model)) return undefined;
  const reads = Uint8Array.from({ length: names.size }, (_, name) => (isRead(model, names.get(name)) ? 1 : 0));
  return (op) => output[op] === nil && reads[f[op]!] === 1;
}

/** Appended to a violation that depends on reads of nil. */
export const nilReadNote =
  'this depends on a read of nil, taken as "there was no value"; if nil means "unknown", there is no violation ' +
  '(faultline check FILE --model NAME --nil-reads unknown)';

/** Budget for `restsOnNilReads`. */
const maxSteps = 2_000_000;
const maxMs = 2000;
const timeShare = 0.2;

/**
 * Whether an illegal part becomes legal when its reads of nil are treated as unknown. Also false if a limit is reached
 * first, or if the part was explained only briefly.
 */
export function* restsOnNilReads(
  { subproblem, procedures }: Attempt,
  { proof, shrunk }: Explanation,
  { limits }: CheckContext,
): InSteps<boolean> {
  const { model, history, part } = subproblem;
  const isNil = nilReadsIn(model, history);
  // A contradiction without a read of nil does not depend on how such reads are interpreted.
  if (isNil === undefined || !(proof ?? shrunk?.core)?.some(isNil)) return false;
  const ms = Math.min(maxMs, limits.msLeft * timeShare);
  const decider = new Decider(subproblem, procedures, limits, { steps: maxSteps, ms });
  const fate = Uint8Array.from(part.ops, (op) => (isNil(op) ? MAYBE : KEPT));
  yield;
  const order = yield* decider.order({ ...subproblem, part: weakened(part, fate) });
  return order !== undefined;
}
