import { Columns } from './columns.ts';
import type { History, Operation } from './history.ts';
import type { HistoryEvent } from './operation.ts';
import { NEVER } from './outcome-codes.ts';
import { NO_OPERATION, timeline } from './timeline.ts';

/**
 * Reconstructs the events of a history, in order. Pairing them again yields an equal history (with `reuse: 'accept'` if
 * the original was read with it). Node and phase appear on both events of an operation. The error appears on the
 * completion, or on the invocation if there is no completion.
 *
 * The value and result of a `fail` or `info` event are not stored, and are omitted. A completion's `index` is its
 * position. Missing times are replaced by positions, so a history without timestamps is `timed` when it is read back.
 *
 * Uses 4 bytes per event, and materializes one event at a time.
 */
export function* events(history: History): Generator<HistoryEvent, void, undefined> {
  const { givenUp, named } = history;
  const moments = timeline(history);
  const abandoned = new Set(givenUp.op);
  let nextGivenUp = 0;
  let nextNamed = 0;
  for (let at = 0; at < moments.length; at++) {
    const moment = moments[at]!;
    if (moment < 0) yield completion(history, ~moment, at);
    else if (moment !== NO_OPERATION) yield invocation(history, moment, abandoned.has(moment));
    else if (givenUp.at[nextGivenUp] === at) {
      yield abandonment(history.operation(givenUp.op[nextGivenUp]!), at, givenUp.ns[nextGivenUp]!);
      nextGivenUp++;
    } else {
      const { position, ...event } = named[nextNamed++]!;
      yield event;
    }
  }
}

function invocation(history: History, op: number, isGivenUp: boolean): HistoryEvent {
  const operation = history.operation(op);
  const { index, invokedNs, input } = operation;
  const hasEnd = isGivenUp || history.completedAt[op] !== NEVER;
  const error = hasEnd ? undefined : operation.error;
  return { index, time: invokedNs, type: 'invoke', ...common(operation), ...present({ value: input, error }) };
}

function completion(history: History, op: number, at: number): HistoryEvent {
  const operation = history.operation(op);
  const { outcome, output, result, error, completedNs } = operation;
  const type = outcome === 'ok' ? 'ok' : 'fail';
  const unreadFields = history instanceof Columns ? history.unreadFields(op) : undefined;
  const response = present({ value: output, result, error, unreadFields });
  return { index: at, time: completedNs, type, ...common(operation), ...response };
}

const abandonment = (operation: Operation, at: number, ns: number): HistoryEvent => ({
  index: at,
  time: ns,
  type: 'info',
  ...common(operation),
  ...present({ error: operation.error }),
});

type Common = 'process' | 'processName' | 'f' | 'key' | 'node' | 'phase';

const common = ({ process, processName, f, key, node, phase }: Pick<Operation, Common>) => ({
  process: processName ?? process,
  f,
  ...present({ key, node, phase }),
});

type Present<T> = { [K in keyof T]?: Exclude<T[K], undefined> };

/** Drops the fields that are undefined. */
const present = <T extends object>(fields: T): Present<T> =>
  Object.fromEntries(Object.entries(fields).filter(([, content]) => content !== undefined)) as Present<T>;
