/** Excuses the violations that faultline's own instruments may have caused. */
import { isSuspect } from '../../store/doubts.ts';
import { incidentIn } from '../../store/observations.ts';
import type { Finding, VerdictRecord } from '../../store/run-record.ts';
import { excusing } from './conclude.ts';
import { isWitness } from './finding-kinds.ts';
import type { RecordedRun } from './recorded-run.ts';
import { replicasChecker } from './witnesses.ts';

export function unlessFromInstrument({ run, observations }: RecordedRun, findings: readonly Finding[]): Finding[] {
  const distortion = incidentIn(observations, 'distortion')?.what;
  if (distortion !== undefined) return excusing(distortion, findings, run.speed === undefined ? 'other' : 'timing');
  // To a node, fast clocks look like a slow machine, which can cause an outage, a lost lease or a watchdog's exit.
  const { timeDependent } = observations.guarantees;
  const dependsOnTime = ({ checker }: Finding): boolean =>
    timeDependent === 'nodes' ? isWitness(checker) && checker !== replicasChecker : timeDependent !== undefined;
  return findings.flatMap((finding) =>
    dependsOnTime(finding) ? excusing(`the clocks ran at speed ${run.speed}`, [finding], 'timing') : finding,
  );
}

export function instrumentNotes({ run, observations }: RecordedRun, { doubts, findings }: VerdictRecord): string[] {
  const distortions = observations.incidents.flatMap(({ kind, what }) => (kind === 'distortion' ? what : []));
  // An excused finding quotes its cause, but no other suspect does.
  if (run.speed === undefined)
    return doubts.some(isSuspect) && !findings.some(({ excuse }) => excuse) ? distortions : [];
  return [
    `the nodes' clocks ran ${run.speed} times as fast; times, leases and bounds are shown in real time, except inside logs and requests`,
    ...distortions,
  ];
}
