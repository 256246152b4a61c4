import type { History } from '../history/history.ts';
import type { Value } from '../history/operation.ts';
import { CellView, NO_VALUE } from '../linearizability/explain/cell-view.ts';
import { keyOfPart, split } from '../linearizability/part.ts';
import type { Subproblem } from '../linearizability/procedure.ts';
import type { AnyModel } from '../models/model.ts';
import { partOf } from '../models/model.ts';
import { same, show } from '../models/value.ts';
import { checkSequential, type SequentialOptions, startOf } from './sequential.ts';

/** Longer histories are skipped, since this note is not worth the time that they would take. */
const maxOperations = 400;
const maxSteps = 100_000;

/**
 * Returns a sentence that states whether a non-linearizable history is at least sequentially consistent.
 *
 * If so, clients saw stale (or premature) values, but all in one order. The violating key is checked first: if it is
 * not sequentially consistent, neither is the history. Returns `undefined` if the history is too long or a limit is
 * reached.
 *
 * @example
 * import { models, readHistory, staleButOrdered } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"write","key":"x","value":1}
 * {"process":0,"type":"ok","f":"write","key":"x","value":1}
 * {"process":1,"type":"invoke","f":"read","key":"x"}
 * {"process":1,"type":"ok","f":"read","key":"x","value":null}
 * `);
 * if (read.kind === 'history') console.log(typeof staleButOrdered(models.get('kv')!, read.history, 'x')); // string
 */
export function staleButOrdered(
  model: AnyModel,
  history: History,
  key: Value | undefined,
  options: SequentialOptions = {},
): string | undefined {
  if (model.timed || model[partOf] !== undefined) return undefined;
  const settings: SequentialOptions = { stepLimit: maxSteps, vacuous: 'pass', ...options };
  if (key !== undefined) {
    if (operationsOn(history, key) > maxOperations) return undefined;
    const { verdict } = checkSequential(model, history, { ...settings, key });
    if (verdict.kind === 'violation') return `It is not even sequentially consistent on key ${show(key)}.`;
    if (verdict.kind === 'undecided') return undefined;
  }
  if (history.length <= maxOperations) {
    const { verdict } = checkSequential(model, history, settings);
    if (verdict.kind === 'violation') return 'It is not even sequentially consistent.';
    if (verdict.kind === 'pass')
      return `${labelOf(model, history, key, options.initial)}: the history is sequentially consistent.`;
  }
  if (key === undefined) return undefined;
  return `${labelOf(model, history, key, options.initial)}: key ${show(key)} by itself is sequentially consistent.`;
}

/** A value that was read before any write of it had started is premature, not stale. */
function labelOf(model: AnyModel, history: History, key: Value | undefined, given: Value | undefined): string {
  const start = startOf(model, given);
  const parts = split(history, model.partition, 'ignore');
  const own = parts.filter((part) => key === undefined || same(keyOfPart(history, part) ?? null, key));
  const isPremature =
    'state' in start && own.some((part) => readsAhead({ history, part, model, initial: start.state }));
  return isPremature ? 'Ordered, but not in real time' : 'Stale but ordered';
}

function readsAhead(subproblem: Subproblem): boolean {
  const view = CellView.of(subproblem);
  if (view === undefined) return false;
  const { history, part } = subproblem;
  const writers = Array.from(part.ops.keys()).filter((own) => view.makes(own) !== NO_VALUE);
  return part.ops.some((op, own) => {
    const value = view.finds(own);
    if (value === NO_VALUE || value === view.initial) return false;
    return writers.every((writer) => view.makes(writer) !== value || history.precedes(op, part.ops[writer]!));
  });
}

function operationsOn(history: History, key: Value): number {
  const number = history.keys.find(key);
  let count = 0;
  for (const own of history.key) if (own === number) count++;
  return count;
}
