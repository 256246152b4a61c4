/** Excuses the violations that faultline's own instruments may have caused. */
import { excused } from '../../../checkers/verdict.ts';
import { isSuspect } from '../../store/doubts.ts';
import { incidentIn } from '../../store/observations.ts';
import type { Finding, VerdictRecord } from '../../store/run-record.ts';
import { excusing } from './conclude.ts';
import { isWitness } from './finding-kinds.ts';
import type { RecordedRun } from './recorded-run.ts';
import { replicasChecker } from './witnesses.ts';

export const ofInstruments = ['inaccuracy', 'obstruction', 'distortion'] as const;

export function unlessFromInstrument({ run, observations }: RecordedRun, findings: readonly Finding[]): Finding[] {
  // An obstruction can have no control run, since that would have to drop the guard.
  const cause = incidentIn(observations, 'obstruction', 'distortion')?.what;
  if (cause !== undefined) return excusing(cause, findings);
  // To a node, fast clocks look like a slow machine, which can cause an outage, a lost lease or a watchdog's exit.
  const { timeDependent } = observations.guarantees;
  const dependsOnTime = ({ checker }: Finding): boolean =>
    timeDependent === 'nodes' ? isWitness(checker) && checker !== replicasChecker : timeDependent !== undefined;
  return findings.flatMap((finding) =>
    dependsOnTime(finding) ? excusing(`the clocks ran at speed ${run.speed}`, [finding], 'timing') : finding,
  );
}

/** Without a violation to excuse, as when every write fails, an obstruction is still the likely cause of a suspect. */
export function namingObstruction({ observations }: RecordedRun, verdict: VerdictRecord): VerdictRecord {
  const what = incidentIn(observations, 'obstruction')?.what;
  if (what === undefined || !verdict.doubts.some(isSuspect) || verdict.why.includes(what)) return verdict;
  return { ...verdict, why: excused(what, verdict.why).why };
}

export function instrumentNotes(
  { run, observations }: RecordedRun,
  { verdict, why, doubts, findings }: VerdictRecord,
): string[] {
  const seen = ofInstruments.flatMap((kind) => incidentIn(observations, kind)?.what ?? []);
  const looksWrong = verdict === 'violation' || doubts.some(isSuspect);
  // An excused finding quotes its cause.
  if (run.speed === undefined)
    return looksWrong && !findings.some(({ excuse }) => excuse) ? seen.filter((what) => !why.includes(what)) : [];
  return [
    `the nodes' clocks ran ${run.speed} times as fast; times, leases and bounds are shown in real time, except inside logs and requests`,
    ...seen,
  ];
}
