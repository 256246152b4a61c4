import type { Change } from '../../kit/coordination/changes.ts';
import type { TransactionLifecycle } from '../../kit/coordination/common-log.ts';
import type { SagaRules } from './rules.ts';

/** A saga's definition and progress. */
export interface Saga {
  readonly id: string;
  readonly steps: readonly Change[];
  /**
   * The first step that cannot be undone. Once it is done, the saga must complete, so later steps must not be refused.
   */
  readonly pivot: number;
  readonly state: 'running' | 'compensating' | 'completed' | 'compensated';
  /** The step in progress. While compensating, the first element of `toUndo` is in progress instead. */
  readonly step: number;
  readonly toUndo: readonly number[];
}

/** An operation in the replicated log. */
export type SagaOperation =
  | { readonly op: 'start'; readonly id: string; readonly steps: readonly Change[]; readonly pivot: number }
  /** The step is done. This also records the intent for the next one. */
  | { readonly op: 'done'; readonly id: string; readonly step: number }
  /** The step was refused or timed out; starts compensation. */
  | { readonly op: 'abandon'; readonly id: string; readonly step: number }
  /** The step's compensation is done. */
  | { readonly op: 'undone'; readonly id: string; readonly step: number };

export const courseOf = (rules: SagaRules): TransactionLifecycle<Saga, SagaOperation> => ({
  after(saga, operation) {
    if (operation.op === 'start') return saga === undefined ? newSaga(operation) : undefined;
    return saga && after(saga, operation, rules);
  },
  hasEnded: ({ state }) => state === 'completed' || state === 'compensated',
  stateOf: ({ state }) => (state === 'compensating' ? 'running' : state),
  // The client does not wait for the saga to finish.
  answerOf: () => null,
});

const newSaga = ({ id, steps, pivot }: Extract<SagaOperation, { op: 'start' }>): Saga => ({
  id,
  steps,
  pivot,
  state: 'running',
  step: 0,
  toUndo: [],
});

function after(saga: Saga, { op, step }: Exclude<SagaOperation, { op: 'start' }>, rules: SagaRules): Saga | undefined {
  if (op === 'undone') {
    if (saga.state !== 'compensating' || saga.toUndo[0] !== step) return undefined;
    return compensating(saga, saga.toUndo.slice(1));
  }
  if (saga.state !== 'running' || saga.step !== step) return undefined;
  if (op === 'abandon')
    return step > saga.pivot ? undefined : compensating(saga, rules.undoOrder(rules.lastToUndo(step)));
  return step + 1 === saga.steps.length ? { ...saga, state: 'completed' } : { ...saga, step: step + 1 };
}

const compensating = (saga: Saga, toUndo: readonly number[]): Saga => ({
  ...saga,
  state: toUndo.length === 0 ? 'compensated' : 'compensating',
  toUndo,
});

/** The next action of a saga that has not finished. */
export type Task = { readonly kind: 'do' | 'undo'; readonly step: number };

export function taskOf({ state, step, toUndo }: Saga): Task | undefined {
  if (state === 'running') return { kind: 'do', step };
  return state === 'compensating' ? { kind: 'undo', step: toUndo[0]! } : undefined;
}
