import { none, type Operations, rowOfIndex } from '../../data/operations.ts';
import type { Report } from '../../data/report.ts';

/** The rows involved in the violation, ascending: from the diagnosis or, without one, from all findings. */
export function involvedRows({ verdict }: Report, operations: Operations, more: readonly number[] = []): Int32Array {
  const found = (verdict?.findings ?? [])
    .filter((finding) => finding.verdict === 'violation')
    .flatMap((finding) => finding.operations);
  const cited = verdict?.diagnosis?.operations.map(({ operation }) => operation) ?? found;
  const rows = new Set([...cited, ...more].map((index) => rowOfIndex(operations, index)));
  rows.delete(none);
  return Int32Array.from(rows).sort();
}
