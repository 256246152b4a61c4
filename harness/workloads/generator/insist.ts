import { defined } from '../../support/defined.ts';
import { nsPerMs } from '../../support/time.ts';
import type { ClientOperation, Completed, Generator } from './generator.ts';

interface InsistOptions {
  readonly attempts: number;
  readonly restMs: number;
  readonly enough?: (completed: Completed) => boolean;
  /**
   * After its attempts, an operation gets one more per second, while the run is waiting for it. A node that does not
   * respond comes last. @internal
   */
  readonly waitsForRecovery?: true;
}

const recoveryRestMs = 1000;

interface Attempt {
  readonly operation: ClientOperation;
  readonly left: number;
  readonly startedNs: number;
  /** The previous attempt definitely failed. */
  readonly wasRefused: boolean;
  readonly isAlone: boolean;
}

interface State {
  /** The first attempts, and the position of the next one. */
  readonly all: readonly Attempt[];
  readonly at: number;
  readonly retries: readonly Attempt[];
  readonly open: readonly Attempt[];
  /** With `waitsForRecovery`: those that have had their attempts. */
  readonly spent: readonly Attempt[];
  /** No attempt starts earlier, unless one succeeds first. */
  readonly notBeforeNs: number;
  /** This many retries may overlap, because one has failed on its own. */
  readonly together: number;
}

/**
 * Emits these operations, retrying each until it succeeds or has been tried `attempts` times. A retry starts at least
 * `restMs` after the failed attempt started. With `enough`, a success counts only if that returns true.
 *
 * Every attempt is a separate operation. Some systems refuse concurrent operations, so refused ones are retried one at a
 * time, for as long as that succeeds.
 */
export function insist(
  operations: readonly ClientOperation[],
  { attempts, restMs, enough = () => true, waitsForRecovery }: InsistOptions,
): Generator {
  const unstarted = { left: attempts, startedNs: Number.NEGATIVE_INFINITY, wasRefused: false, isAlone: false };
  const restEndOf = ({ startedNs }: Attempt): number => startedNs + restMs * nsPerMs;
  const go = (state: State): Generator => ({
    next(context) {
      const { nowNs, free, isAwaited } = context;
      const { all, at, retries, open, spent, notBeforeNs, together } = state;
      const first = all[at] ?? retries[0];
      if (first === undefined) {
        if (open.length > 0) return { kind: 'wait', rest: this };
        const again = spent.filter(({ operation }) => isAwaited?.(operation));
        if (again.length === 0) return { kind: 'done' };
        const next = { retries: again, spent: [], notBeforeNs: nowNs + recoveryRestMs * nsPerMs };
        return go({ ...state, ...next }).next(context);
      }
      const isAlone = first.wasRefused && together === 0;
      if (isAlone && open.length > 0) return { kind: 'wait', rest: this };
      const untilNs = Math.max(notBeforeNs, restEndOf(first));
      if (nowNs < untilNs) return { kind: 'wait', untilNs, rest: this };
      const taken =
        at < all.length ? { at: at + 1 } : { retries: retries.slice(1), together: Math.max(0, together - 1) };
      return {
        kind: 'operation',
        worker: defined(free[0], 'a worker is free'),
        operation: first.operation,
        rest: go({ ...state, ...taken, open: [...open, { ...first, startedNs: nowNs, isAlone }] }),
      };
    },
    update(completed) {
      const ended = state.open.find((attempt) => attempt.operation === completed.operation);
      if (ended === undefined) return this;
      const open = state.open.filter((attempt) => attempt !== ended);
      if (completed.type === 'ok' && enough(completed)) return go({ ...state, open, notBeforeNs: 0 });
      const again = { ...ended, left: ended.left - 1, wasRefused: completed.type === 'fail' };
      const retries = again.left > 0 ? [...state.retries, again] : state.retries;
      const notBeforeNs = again.left > 0 ? Math.max(state.notBeforeNs, restEndOf(ended)) : state.notBeforeNs;
      const spent = again.left > 0 || !waitsForRecovery ? state.spent : [...state.spent, again];
      return go({
        ...state,
        ...(waitsForRecovery && completed.type === 'info' && postponing(ended.operation.node, state)),
        open,
        retries,
        spent,
        notBeforeNs,
        together: ended.isAlone ? retries.length : state.together,
      });
    },
  });
  const all = operations.map((operation): Attempt => ({ operation, ...unstarted }));
  return go({ all, at: 0, retries: [], open: [], spent: [], notBeforeNs: 0, together: 0 });
}

/** A node that does not respond would otherwise occupy all clients, and cost a timeout for each key. */
function postponing(node: string | undefined, { all, at }: State): Pick<State, 'all' | 'at'> {
  const { own = [], others = [] } = Object.groupBy(all.slice(at), ({ operation }) =>
    operation.node === node ? 'own' : 'others',
  );
  return { all: [...others, ...own], at: 0 };
}
