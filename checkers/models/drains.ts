import { events } from '../history/events.ts';
import { ABSENT, FAILED, type History, UNKNOWN } from '../history/history.ts';
import { HistoryBuilder } from '../history/history-builder.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList } from '../history/tables/values.ts';
import { NO_OPERATION, timeline } from '../history/timeline.ts';

/**
 * Replaces every `drain` of a queue with single dequeues, so that queue models can check the history.
 *
 * A drain becomes one dequeue per element removed, plus one that finds the queue empty. They share the drain's interval,
 * since a drain is not atomic: other clients may enqueue and dequeue meanwhile. An indeterminate drain may have removed
 * anything, so it becomes one indeterminate dequeue per element enqueued or initially present (`initially`).
 *
 * Returns the same history if it has no drain. The order within a drain is lost, so use this for unordered queues only.
 *
 * @example
 * import { drainsAsDequeues, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"drain"}
 * {"process":0,"type":"ok","f":"drain","value":[1,2]}
 * `);
 * if (read.kind === 'history') console.log(drainsAsDequeues(read.history).length); // 3
 */
export function drainsAsDequeues(history: History, initially = 0): History {
  const drain = history.names.find('drain');
  if (drain === ABSENT) return history;
  const builder = new HistoryBuilder(history.length);
  const moments = timeline(history);
  const { givenUp } = history;
  /** Maps each original operation to its replacements. */
  const replacements = new Map<number, { readonly op: number; readonly took: Value | undefined }[]>();
  let at = 0;
  let abandonedIndex = 0;
  for (const event of events(history)) {
    const moment = moments[at]!;
    const isAbandoned = moment === NO_OPERATION && givenUp.at[abandonedIndex] === at;
    at++;
    if (moment === NO_OPERATION && !isAbandoned) builder.note(event);
    else if (moment !== NO_OPERATION && moment >= 0) {
      const invocations =
        history.f[moment] === drain ? dequeues(history, moment, event, initially) : [{ event, took: undefined }];
      replacements.set(
        moment,
        invocations.map(({ event: one, took }) => ({ op: builder.invoke(one), took })),
      );
    } else {
      const op = isAbandoned ? givenUp.op[abandonedIndex++]! : ~moment;
      for (const { op: one, took } of replacements.get(op)!)
        builder.complete(one, took === undefined ? event : { ...event, value: took });
      replacements.delete(op);
    }
  }
  const { timed, invocationsKnown, warnings } = history;
  return Object.assign(builder.build(timed, invocationsKnown), warnings && { warnings });
}

/** The invocations that replace a drain's invocation, each with the element it removed. */
function dequeues(history: History, op: number, event: HistoryEvent, initially: number) {
  const { value: _, ...invocation } = event;
  const dequeue = { ...invocation, f: 'dequeue' };
  if (history.outcome[op] === FAILED) return [{ event: dequeue, took: undefined }];
  if (history.outcome[op] === UNKNOWN) {
    const maxElements = initially + maxEnqueued(history, history.key[op]!);
    return Array.from({ length: maxElements }, () => ({ event: dequeue, took: undefined }));
  }
  const taken = history.output[op] === ABSENT ? undefined : history.values.get(history.output[op]!);
  if (taken !== null && !isList(taken)) return [{ event, took: taken }]; // malformed: every model rejects it
  return [...(taken ?? []), null].map((took) => ({ event: dequeue, took }));
}

/** Upper bound on the number of elements ever enqueued. */
function maxEnqueued({ f, key, outcome, names }: History, queue: number): number {
  const enqueue = names.find('enqueue');
  return f.reduce(
    (sum, name, op) => sum + (name === enqueue && key[op] === queue && outcome[op] !== FAILED ? 1 : 0),
    0,
  );
}
