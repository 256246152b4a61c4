import { ABSENT, FAILED, OK } from '../../history/history.ts';
import { type DependencyExplainer, precedesInProcess, rowPairExplainer } from '../explain.ts';
import type { TransactionLabeler } from '../findings.ts';
import { ANY_RW, PROCESS_RW, PROCESS_WW, REALTIME_RW, REALTIME_WW, WR } from '../graph.ts';
import type { MicroOperations } from '../micro-operations.ts';
import { INITIAL } from './accesses.ts';
import { EXTERNAL_READ } from './classify-reads.ts';
import { describeRow, describeWrite, valueText } from './describe.ts';
import type { RegisterAnalysis } from './registers.ts';

/** Reconstructs the reason for a dependency between two register transactions. */
export function registerDependencyExplainer(
  micro: MicroOperations,
  { source, readKind }: RegisterAnalysis,
): DependencyExplainer {
  const { history, first, op, key, value } = micro;
  /** The rows that read each version. */
  let readsByVersion: ReadonlyMap<number, readonly number[]> | undefined;

  return rowPairExplainer(micro, (a, b, kind, name) => (kind === WR ? seen(a, b, name) : replaced(a, b, kind, name)));

  /** `b` read what `a` wrote. */
  function seen(a: number, b: number, name: TransactionLabeler): string | undefined {
    if (!micro.isWrite(a) || micro.isWrite(b) || value[a] !== value[b]) return undefined;
    return `${name(op[a]!)} ${describeWrite(micro, a)}, and ${name(op[b]!)} read it`;
  }

  /** `a` read or wrote a version, and `b` wrote a later one. */
  function replaced(a: number, b: number, kind: number, name: TransactionLabeler): string | undefined {
    if (!micro.isWrite(b) || micro.isWrite(a) === ((kind & ANY_RW) !== 0) || versionOf(a) === ABSENT) return undefined;
    const fact = `${name(op[a]!)} ${describeRow(micro, a)}, and ${name(op[b]!)} wrote ${valueText(micro, b)}`;
    if (source[a] === INITIAL) return `${fact} to it`;
    if ((kind & (PROCESS_WW | PROCESS_RW | REALTIME_WW | REALTIME_RW)) === 0) {
      return readsVersion(op[b]!, versionOf(a), key[a]!) ? `${fact} in its place` : undefined;
    }
    const inOneProcess = (kind & (PROCESS_WW | PROCESS_RW)) !== 0;
    const witnesses = orderWitnesses(a, b, inOneProcess);
    if (witnesses === undefined) return undefined;
    const [early, late] = witnesses;
    if (early === op[a] && late === op[b]) return `${fact} after that`;
    const first = valueText(micro, a);
    const second = valueText(micro, b);
    const order = inOneProcess
      ? `one process observed ${first} in ${name(early)} and then ${second} in ${name(late)}`
      : `${name(early)}, which observed ${first}, had completed before the start of ${name(late)}, which observed ${second}`;
    return `${fact}, which came later (${order})`;
  }

  /**
   * Finds a transaction that accessed the version of `a` and completed before one that accessed the version of `b`
   * started.
   */
  function orderWitnesses(a: number, b: number, inOneProcess: boolean): readonly [number, number] | undefined {
    const before = accessorsOf(versionOf(a), key[a]!).filter((early) => history.outcome[early] === OK);
    const after = accessorsOf(op[b]!, key[a]!);
    if (before.length === 0) return undefined;
    if (inOneProcess) {
      const pairs = before.map(
        (early) => [early, after.find((late) => precedesInProcess(early, late, history))] as const,
      );
      return pairs.find((pair): pair is readonly [number, number] => pair[1] !== undefined);
    }
    const early = before.reduce((one, other) =>
      history.completedAt[other]! < history.completedAt[one]! ? other : one,
    );
    const late = after.at(-1)!;
    return history.precedes(early, late) ? [early, late] : undefined;
  }

  /**
   * The transaction that installed the version that the row writes or reads. `INITIAL` for the initial value, `ABSENT`
   * if the writer failed.
   */
  function versionOf(row: number): number {
    const write = micro.isWrite(row) ? row : source[row]!;
    if (write === ABSENT || write === INITIAL) return write;
    return history.outcome[op[write]!] === FAILED ? ABSENT : op[write]!;
  }

  /** All transactions that wrote or read the given version of a key. */
  function accessorsOf(version: number, of: number): number[] {
    readsByVersion ??= Map.groupBy(
      [...op.keys()].filter((row) => readKind[row] === EXTERNAL_READ),
      versionOf,
    );
    const readers = (readsByVersion.get(version) ?? []).filter((row) => key[row] === of).map((row) => op[row]!);
    return [...new Set(version < 0 ? readers : [version, ...readers])].sort((a, b) => a - b);
  }

  /** True if the transaction read this version of the key. */
  function readsVersion(transaction: number, version: number, of: number): boolean {
    for (let row = first[transaction]!; row < first[transaction + 1]!; row++) {
      if (key[row] === of && readKind[row] === EXTERNAL_READ && versionOf(row) === version) return true;
    }
    return false;
  }
}
