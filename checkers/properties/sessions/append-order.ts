import type { Budget } from '../../framework/budget.ts';
import type { Violations } from '../../framework/violations.ts';
import { OK } from '../../history/history.ts';
import type { Collection, Step } from './collection.ts';

/** The order half of monotonic writes: a list shows each acknowledged append before the later ones of its client. */
export function checkAppendOrder(collection: Collection, budget: Budget, breaches: Violations): void {
  if (!collection.isList) return;
  const { history, writes } = collection;
  for (const read of collection.reads) {
    /** By process: its latest append among the elements so far. */
    const latest = new Map<number, number>();
    for (const element of collection.inOrder(read)) {
      budget.step();
      const { process, op } = writes[element]!;
      const later = latest.get(process);
      if (later === undefined || later < element) latest.set(process, element);
      else if (history.outcome[op] === OK) {
        breaches.add('reordered', read.op, () => explain(collection, read, element, later));
        break;
      }
    }
  }
}

function explain(collection: Collection, read: Step, earlier: number, later: number) {
  const { history, writes, name } = collection;
  const first = collection.nameOf(earlier);
  const second = collection.nameOf(later);
  const appended = `process ${history.processName(writes[earlier]!.op)} appended ${first} and then ${second} to ${name}`;
  return {
    why: `${appended}, but process ${history.processName(read.op)} read ${second} before ${first}`,
    operations: [writes[earlier]!.op, writes[later]!.op, read.op],
    despite: 'all-writes' as const,
  };
}
