/** Copies of a standalone server disagree with each other, although each of them is correct. */
import { incidentIn } from '../../store/observations.ts';
import type { Finding } from '../../store/run-record.ts';
import { excusing } from './conclude.ts';
import { violationWithout } from './disputed-keys.ts';
import type { RecordedRun } from './recorded-run.ts';

/**
 * A violation stays if the operations of a single node show one too. That node is then wrong by itself, or has seen the
 * writes of another, as through a shared file.
 */
export function unlessSeparate(recordedRun: RecordedRun, findings: readonly Finding[]): readonly Finding[] {
  const { history, run, observations } = recordedRun;
  if (incidentIn(observations, 'separate-copies') === undefined) return findings;
  const cause = `the ${run.nodes.length} nodes never connected to each other (for a single server, set nodes: 1)`;
  const outside = (node: string) => ({ has: (op: number) => (history.node(op) ?? node) !== node });
  const isProven = (finding: Finding): boolean =>
    run.nodes.some((node) => violationWithout(outside(node), finding, recordedRun) !== undefined);
  return findings.flatMap((finding) =>
    finding.verdict === 'violation' && !isProven(finding) ? excusing(cause, [finding]) : finding,
  );
}
