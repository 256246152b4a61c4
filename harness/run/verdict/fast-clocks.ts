/** To a node, fast clocks look like a slow machine, which can cause an outage, a lost lease or a watchdog's exit. */
import { incidentIn } from '../../store/observations.ts';
import type { Finding } from '../../store/run-record.ts';
import { excusing } from './conclude.ts';
import { isWitness } from './finding-kinds.ts';
import type { RecordedRun } from './recorded-run.ts';
import { replicasChecker } from './witnesses.ts';

export function unlessTimeDependent({ run, observations }: RecordedRun, findings: readonly Finding[]): Finding[] {
  const { timeDependent } = observations.guarantees;
  const distortion = incidentIn(observations, 'distortion')?.what;
  const dependsOnTime = ({ checker }: Finding): boolean =>
    distortion !== undefined ||
    timeDependent === 'nodes and history' ||
    (timeDependent === 'nodes' && isWitness(checker) && checker !== replicasChecker);
  return findings.flatMap((finding) =>
    finding.verdict === 'violation' && dependsOnTime(finding)
      ? excusing(distortion ?? `the clocks ran at speed ${run.speed}`, [{ ...finding, needsNormalSpeed: true }])
      : finding,
  );
}

export function speedNotes({ run: { speed }, observations }: RecordedRun): string[] {
  if (speed === undefined) return [];
  const distortion = incidentIn(observations, 'distortion');
  return [
    `the nodes' clocks ran ${speed} times as fast; times, leases and bounds are shown in real time, except inside logs and requests`,
    ...(distortion === undefined ? [] : [distortion.what]),
  ];
}
