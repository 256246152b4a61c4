import type { VerdictRecord } from '../../store/run-record.ts';
import { anomalyOf } from './anomaly.ts';
import { explanationsOf } from './explanation.ts';
import { none, type Operations, rowOfIndex } from './operations.ts';

interface CheckedHistory {
  readonly verdict: VerdictRecord | undefined;
  readonly operations: Operations;
}

/**
 * The rows that a verdict cites, ascending. They suffice to show the violation before the other operations are
 * unpacked.
 */
export function citedRows({ verdict, operations }: CheckedHistory): Int32Array {
  const rows = new Set<number>();
  const indexes = [
    ...(verdict?.diagnosis?.operations ?? []).map(({ operation }) => operation),
    ...(verdict?.diagnosis?.story ?? []).flatMap(({ operation }) => operation ?? []),
    ...(verdict?.findings ?? []).flatMap((finding) => finding.operations),
  ];
  for (const index of indexes) rows.add(rowOfIndex(operations, index));
  for (const { details } of verdict?.findings ?? []) {
    for (const row of explainedRows(details, operations)) rows.add(row);
    const anomaly = anomalyOf(details, operations);
    for (const { row } of [...(anomaly?.others ?? []), ...(anomaly?.cycle ?? []).map(({ from }) => from)])
      rows.add(row.row);
  }
  rows.delete(none);
  return Int32Array.from(rows).sort();
}

function explainedRows(details: unknown, operations: Operations): number[] {
  return explanationsOf(details, operations).flatMap(({ blocked, misreported, involved, core }) => [
    blocked,
    ...misreported,
    ...involved,
    ...(core ?? []),
  ]);
}

/** Builds a table of only these rows and the strings that they use. */
export function selectRows({ columns, texts }: Operations, rows: Int32Array): Operations {
  const kept: string[] = [];
  const codes = new Map<number, number>();
  const codeOf = (code: number): number => {
    if (code <= none) return code;
    const known = codes.get(code) ?? kept.push(texts[code]!) - 1;
    codes.set(code, known);
    return known;
  };
  const of = (column: Int32Array): Int32Array => Int32Array.from(rows, (row) => column[row]!);
  const ofTexts = (column: Int32Array): Int32Array => of(column).map(codeOf);
  return {
    length: rows.length,
    texts: kept,
    columns: {
      number: of(columns.number),
      index: of(columns.index),
      completionIndex: of(columns.completionIndex),
      invokedNs: Float64Array.from(rows, (row) => columns.invokedNs[row]!),
      completedNs: Float64Array.from(rows, (row) => columns.completedNs[row]!),
      // A named process is encoded from the position of its name; see `processOfName`.
      process: of(columns.process).map((process) => (process < none ? none - 1 - codeOf(none - 1 - process) : process)),
      outcome: of(columns.outcome),
      f: ofTexts(columns.f),
      key: ofTexts(columns.key),
      input: ofTexts(columns.input),
      output: ofTexts(columns.output),
      result: ofTexts(columns.result),
      node: ofTexts(columns.node),
      phase: ofTexts(columns.phase),
      error: ofTexts(columns.error),
      label: ofTexts(columns.label),
    },
  };
}
