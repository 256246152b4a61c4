/** The rules for Kafka's transactions: they are atomic, and consumers see only committed ones. */
import type { Budget } from '../../framework/budget.ts';
import type { Violations } from '../../framework/violations.ts';
import { FAILED, type History, OK, UNKNOWN } from '../../history/history.ts';
import type { KeyContext } from './kafka-guarantees.ts';
import type { KafkaLog, KafkaLogs } from './kafka-logs.ts';

/** For each indeterminate transaction that must have committed, a successful poll of one of its records. */
export type CommitProofs = ReadonlyMap<number, number>;

export function findCommitProofs(history: History, logs: KafkaLogs): CommitProofs {
  const proofs = new Map<number, number>();
  for (const { sends, polled, repeated } of logs.byKey.values()) {
    for (const { op, element } of sends)
      if (history.outcome[op] === UNKNOWN && polled.has(element) && !repeated.has(element))
        proofs.set(op, polled.get(element)!);
  }
  return proofs;
}

/** Fills in `acknowledged` and `unplaced`. A send without an offset has the one at which it was polled. */
export function placeSends(history: History, log: KafkaLog, proofs: CommitProofs, noOffset: number | undefined): void {
  let polledAt: Map<string, number> | undefined;
  const offsetInPolls = (element: string): number | undefined => {
    polledAt ??= new Map(log.fetches.flatMap(({ records }) => records.map((one) => [one.element, one.offset])));
    return log.repeated.has(element) ? undefined : polledAt.get(element);
  };
  for (const { op, element, offset: returned } of log.sends) {
    if (history.outcome[op] !== OK && !proofs.has(op)) continue;
    const offset = returned === undefined || returned === noOffset ? offsetInPolls(element) : returned;
    if (offset === undefined) log.unplaced.push({ element, op });
    else log.acknowledged.push({ offset, element, op });
  }
}

/** Checks the order of micro-operations, which `LogCheck` treats as concurrent. */
export function checkWithinTransactions({ log, ofKey, violations }: KeyContext): void {
  for (const [at, { op, offset, element }] of log.acknowledged.entries()) {
    const before = log.acknowledged[at - 1];
    if (before?.op !== op || before.offset <= offset) continue;
    const why = `element ${element}${ofKey} got offset ${offset} after its transaction had sent ${before.element} to ${before.offset}`;
    violations.add('reordered', op, () => ({ why, operations: [op] }));
  }
  for (const { op, records } of log.fetches) {
    for (const record of records) {
      const { element } = record;
      if (log.producers.get(element) !== op || log.repeated.has(element)) continue;
      const [kind, when] = log.ownReads.has(record)
        ? ['precommitted-read', 'by the transaction that sent it, before it committed']
        : ['phantom', 'before the same transaction sent it'];
      violations.add(kind, op, () => ({ why: `element ${element}${ofKey} was polled ${when}`, operations: [op] }));
    }
  }
}

/** `reader` polled `element` of `key`, which `writer` sent. */
interface Read {
  readonly writer: number;
  readonly reader: number;
  readonly key: string;
  readonly element: string;
}

/**
 * A transaction commits before any other polls its records, and after its own polls. Reports reads that no order of
 * commits explains: a cycle (G1c), or a chain whose last reader completed before its first writer began (G1c-realtime).
 * The order of sends is irrelevant, because Kafka interleaves the writes of transactions.
 */
export function checkReadCycles(history: History, logs: KafkaLogs, violations: Violations, budget: Budget): void {
  if (!logs.hasMixedTransactions) return;
  const readsBy = readsByReader(history, logs, budget);
  const report = (chain: readonly Read[], conclusion: string): void =>
    violations.add('read-cycle', chain[0]!.reader, () => ({
      why: `${describeChain(history, chain)}${conclusion}, so a record was polled before its transaction committed`,
      operations: chain.flatMap(({ reader, writer }) => [reader, writer]),
    }));
  /** For each visited transaction, the last invoked one that it depends on, and the first read on the way there. */
  const latest = new Map<number, { readonly op: number; readonly through?: Read }>();
  const finish = (op: number): void => {
    let best: { op: number; through?: Read } = { op };
    for (const read of readsBy.get(op) ?? []) {
      const source = latest.get(read.writer)?.op ?? -1;
      if (source > best.op) best = { op: source, through: read };
    }
    if (!history.precedes(op, best.op)) latest.set(op, best);
    else {
      const chain: Read[] = [];
      for (let read = best.through; read !== undefined; read = latest.get(read.writer)!.through) chain.push(read);
      report(chain, ', which began after the first of them had completed');
      latest.set(op, { op });
    }
  };
  for (const root of readsBy.keys()) {
    if (latest.has(root)) continue;
    // Depth-first, without recursion. `next` is the number of reads that were followed.
    const path = [{ op: root, next: 0 }];
    const depths = new Map([[root, 0]]);
    while (path.length > 0) {
      budget.step();
      const top = path.at(-1)!;
      const writer = readsBy.get(top.op)?.[top.next++]?.writer;
      if (writer === undefined) {
        finish(path.pop()!.op);
        depths.delete(top.op);
      } else if (depths.has(writer)) {
        budget.checkDeadline();
        const cycle = path.slice(depths.get(writer)).map(({ op, next }) => readsBy.get(op)![next - 1]!);
        report(cycle, '');
      } else if (!latest.has(writer)) depths.set(writer, path.push({ op: writer, next: 0 }) - 1);
    }
  }
}

/** One read for each pair of transactions. Reads of aborted, future and own records are reported elsewhere. */
function readsByReader(history: History, logs: KafkaLogs, budget: Budget): Map<number, Read[]> {
  const byReader = new Map<number, Map<number, Read>>();
  for (const [key, { fetches, producers, repeated }] of logs.byKey) {
    for (const { op: reader, records } of fetches) {
      const reads = byReader.get(reader) ?? byReader.set(reader, new Map()).get(reader)!;
      for (const { element } of records) {
        budget.step();
        const writer = producers.get(element);
        if (writer === undefined || writer === reader || reads.has(writer) || repeated.has(element)) continue;
        if (history.outcome[writer] !== FAILED && !history.precedes(reader, writer))
          reads.set(writer, { writer, reader, key, element });
      }
    }
  }
  return new Map(Array.from(byReader, ([reader, reads]) => [reader, [...reads.values()]]));
}

const maxDescribedReads = 4;

function describeChain(history: History, chain: readonly Read[]): string {
  const links = chain
    .slice(0, maxDescribedReads)
    .map(
      ({ writer, key, element }) =>
        `polled element ${element} of key ${JSON.stringify(key)} from the one at index ${history.index(writer)}`,
    );
  if (chain.length > maxDescribedReads)
    links.push(`depends through further polls on the one at index ${history.index(chain.at(-1)!.writer)}`);
  return `the transaction at index ${history.index(chain[0]!.reader)} ${links.join(', which ')}`;
}
