import type { History } from '../../history/history.ts';
import type { Collection, Step } from './collection.ts';

/** A client's write or observation of an element. */
export interface Action {
  readonly collection: Collection;
  readonly step: Step;
  readonly element: number;
}

/** A read that lacks an element, possibly in a transaction that observed another. */
export interface Miss {
  readonly read: Step;
  readonly missing: Pick<Action, 'collection' | 'element'>;
  readonly found?: Pick<Action, 'collection' | 'element'>;
}

/** `process 1 added 5 to "s" on n2, 3 ms later process 1 added 8 to "s" on n3, and process 4 read "s" on n1 with 8 and without 5` */
export function describeMiss(history: History, actions: readonly Action[], miss: Miss): string {
  const descriptions = actions.map(
    (action, at) => `${describeDelay(history, actions[at - 1]?.step, action.step)}${describeAction(history, action)}`,
  );
  return `${descriptions.join(', ')}, and ${describeDelay(history, actions.at(-1)?.step, miss.read)}${describeRead(history, miss)}`;
}

function describeAction(history: History, { collection, step, element }: Action): string {
  const name = collection.name;
  const value = collection.nameOf(element);
  const subject = `process ${history.processName(step.op)}`;
  const isWrite = step === collection.writes[element];
  return `${subject} ${isWrite ? `added ${value} to` : 'read'} ${name}${onNode(history, step)}${isWrite ? '' : ` with ${value}`}`;
}

function describeRead(history: History, { read, missing, found }: Miss): string {
  const subject = `process ${history.processName(read.op)} read`;
  const without = `without ${missing.collection.nameOf(missing.element)}`;
  const { name } = missing.collection;
  if (found === undefined) return `${subject} ${name}${onNode(history, read)} ${without}`;
  const other = `with ${found.collection.nameOf(found.element)} and`;
  if (found.collection === missing.collection) return `${subject} ${name}${onNode(history, read)} ${other} ${without}`;
  return `${subject} ${found.collection.name}${onNode(history, read)} ${other} ${name} ${without}`;
}

const onNode = (history: History, { op }: Step): string => {
  const node = history.node(op);
  return node === undefined ? '' : ` on ${node}`;
};

/** Formats the delay between two steps; empty unless the first completed before the second started. */
function describeDelay(history: History, before: Step | undefined, { op }: Step): string {
  if (before === undefined || !history.precedes(before.op, op)) return '';
  if (!history.timed) return 'later ';
  return `${Number(((history.invokedNs[op]! - history.completedNs[before.op]!) / 1e6).toPrecision(3))} ms later `;
}
