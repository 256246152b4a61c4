import type { Diagnosis, StoryLine } from '../../../store/diagnosis.ts';
import { type Anomaly, anomalyOf } from '../../data/anomaly.ts';
import { describeNemesis } from '../../data/faults.ts';
import { formatOperation } from '../../data/format.ts';
import { formatOptions } from '../../data/header.ts';
import { none, type Row, rowOf, rowOfIndex } from '../../data/operations.ts';
import type { Report } from '../../data/report.ts';
import type { PictureContent } from './shapes.ts';

/** `raft-kv · set · kill · simulated · seed 1`. */
export function subjectLine({ run, title }: Report): string {
  if (run === undefined) return title;
  const bugs = run.bugs.length === 0 ? [] : [`planted bug ${run.bugs.join(', ')}`];
  const tested = [run.system, ...formatOptions(run)].join(' ');
  return [tested, run.workload, describeNemesis(run.nemesis), run.environment, `seed ${run.seed}`, ...bugs].join(' · ');
}

export interface ExplainedAnomaly extends Anomaly {
  /** A sentence that describes the anomaly and names its transactions. */
  readonly why: string;
}

/** The report's isolation anomaly, if it has one. */
export function anomalyIn({ verdict, isolation, operations }: Report): ExplainedAnomaly | undefined {
  for (const { details, why } of [...(verdict?.findings ?? []), ...(isolation === undefined ? [] : [isolation])]) {
    const anomaly = anomalyOf(details, operations);
    if (anomaly !== undefined) return { ...anomaly, why };
  }
  return undefined;
}

/** Maps a transaction's invocation index to its name in the explanation, such as `T1`. */
export const namesIn = (anomaly: Anomaly | undefined): ReadonlyMap<number, string> =>
  new Map(
    [...(anomaly?.cycle ?? []).map(({ from }) => from), ...(anomaly?.others ?? [])].map(({ name, row }) => [
      row.index,
      name,
    ]),
  );

/** Whether more operations are affected than the counterexample shows. */
export const isOneOfMany = ({ affected, operations, invariant }: Diagnosis): boolean =>
  invariant === undefined && affected.count > operations.length;

/** Selects the operations of the counterexample, their nodes, and the faults of those nodes. */
export function subjectOf(report: Report, diagnosis: Diagnosis): PictureContent {
  const names = namesIn(anomalyIn(report));
  const drawn = rowsOf(report, diagnosis).map(({ row, role }) => ({
    operation: row.index,
    role,
    row: row.node ?? `client ${row.processName}`,
    text: names.get(row.index) ?? labelOf(row, diagnosis.story),
    atNs: lineOf(row, diagnosis.story)?.atNs ?? row.invokedNs,
    fromNs: row.invokedNs,
    toNs: row.completedNs ?? diagnosis.window.toNs,
  }));
  const { window, affected } = diagnosis;
  return {
    window,
    ...(isOneOfMany(diagnosis) && { affected }),
    nodes: report.run?.nodes ?? [...new Set(report.spans.map(({ node }) => node))].sort(),
    spans: report.spans,
    operations: drawn,
  };
}

export const rowsOf = ({ operations }: Report, diagnosis: Diagnosis) =>
  diagnosis.operations
    .map(({ operation, role }) => ({ row: rowOfIndex(operations, operation), role }))
    .filter(({ row }) => row !== none)
    .map(({ row, role }) => ({ row: rowOf(operations, row), role }));

const lineOf = (row: Row, story: readonly StoryLine[]): StoryLine | undefined =>
  story.find(({ operation }) => operation === row.index);

/** The story's text without the client and the node, which the picture conveys by its rows. */
export function labelOf(row: Row, story: readonly StoryLine[]): string {
  const line = lineOf(row, story);
  if (line === undefined || row.label !== undefined) return formatOperation(row);
  return line.text.replace(`client ${row.processName} `, '').replace(` at ${row.node}`, '');
}
