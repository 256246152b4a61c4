import type { History } from '../../checkers/history/history.ts';
import type { Affected } from '../diagnosis/failure.ts';
import { firstFailureOf } from '../diagnosis/found-failures.ts';
import { observedParts } from '../diagnosis/node-spans.ts';
import type { Observations } from '../store/observations.ts';
import type { StoredRequests } from '../store/violation-record.ts';
import { virtualEnvironment } from '../store/virtual-time.ts';
import type { Inspection } from './data/inspection.ts';
import type { Report } from './data/report.ts';
import { anchorsOf } from './logs/anchors.ts';
import { excerptOf } from './logs/excerpts.ts';
import { readLogs } from './logs/read-logs.ts';

/** In characters. Most runs pass, and their reports are kept too. */
const maxLogLength = { violation: 8e6, other: 1e6 };

interface StoredRun extends Pick<Report, 'run' | 'verdict'> {
  readonly history: History;
  readonly observations: Observations | undefined;
  readonly requests: StoredRequests | undefined;
}

/** The logs, statuses and requests of a stored run, for the timeline and for a bug report. */
export async function readInspection(
  directory: string,
  stored: StoredRun,
): Promise<Pick<Report, 'inspection' | 'logs'>> {
  const { run, verdict, history, observations, requests } = stored;
  const diagnosis = verdict?.diagnosis;
  const affected = affectedIn(history, verdict);
  const anchors = anchorsOf(
    history,
    diagnosis,
    affected.map(({ atNs }) => atNs),
  );
  const logs = await readLogs(directory, {
    startedAt: run?.startedAt,
    isSimulated: run?.environment === virtualEnvironment,
    // The logs of other hosts are fetched after the run.
    arrivals: observations?.host?.nodes === 'elsewhere' ? undefined : observations?.logs?.nodes,
    anchors,
    maxLength: diagnosis === undefined ? maxLogLength.other : maxLogLength.violation,
  });
  const statuses = (observations?.inspected ?? observations?.statuses ?? []).flatMap(observedParts);
  const rank = ({ node }: { readonly node: string }): number => (diagnosis?.association?.nodes.includes(node) ? 0 : 1);
  return {
    inspection: { logs, statuses, requests, affected: indexesOf(affected) },
    logs: logs.toSorted((a, b) => rank(a) - rank(b)).map((log) => excerptOf(log, anchors)),
  };
}

/** For an imported history. */
export const inspectionOfHistory = (history: History, verdict: Report['verdict']): Inspection => ({
  logs: [],
  statuses: [],
  affected: indexesOf(affectedIn(history, verdict)),
});

/** A verdict stores only their number. */
function affectedIn(history: History, verdict: Report['verdict']): readonly Affected[] {
  if (verdict?.diagnosis === undefined || verdict.diagnosis.isFallback) return [];
  const failure = firstFailureOf(verdict.findings, history)?.failure;
  return failure?.headline === verdict.diagnosis.headline ? failure.affected : [];
}

const indexesOf = (affected: readonly Affected[]): number[] => affected.flatMap(({ operation }) => operation ?? []);
