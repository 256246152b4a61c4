/** To a node, fast clocks look like a slow machine, which can cause an outage, a lost lease or a watchdog's exit. */
import { incidentIn } from '../../store/observations.ts';
import type { Finding } from '../../store/run-record.ts';
import { minAttempts } from '../availability/outages.ts';
import { excusing } from './conclude.ts';
import { isWitness } from './finding-kinds.ts';
import { phaseOf, type RecordedRun } from './recorded-run.ts';
import { crashChecker, replicasChecker } from './witnesses.ts';

/**
 * Whether the first node that crashed did so at each of its remaining starts, sooner than the cluster had become ready
 * at the same speed. No deadline for the start explains that.
 */
function neverRestarts({ run, observations: { crashes, processes } }: RecordedRun): boolean {
  const [first] = crashes;
  const ready = phaseOf(run, 'ready');
  if (first === undefined || ready === undefined) return false;
  const startsNs = processes.flatMap(({ node, event, atNs }) => (node === first.node && event === 'start' ? atNs : []));
  const [initialNs = Infinity] = startsNs;
  const lastStartsNs = startsNs.slice(startsNs.findLastIndex((ns) => ns <= first.atNs));
  const failsEarly = (startNs: number, at: number): boolean => {
    const limitNs = Math.min(startNs + ready.toNs - initialNs, lastStartsNs[at + 1] ?? Infinity);
    return crashes.some(({ node, atNs }) => node === first.node && atNs >= startNs && atNs <= limitNs);
  };
  return lastStartsNs.length >= minAttempts && lastStartsNs.every(failsEarly);
}

export function unlessTimeDependent(recorded: RecordedRun, findings: readonly Finding[]): Finding[] {
  const { run, observations } = recorded;
  const { timeDependent } = observations.guarantees;
  const distortion = incidentIn(observations, 'distortion')?.what;
  const dependsOnTime = ({ checker }: Finding): boolean => {
    if (distortion !== undefined) return true;
    if (checker === crashChecker && neverRestarts(recorded)) return false;
    if (timeDependent === 'nodes') return isWitness(checker) && checker !== replicasChecker;
    return timeDependent === 'nodes and history';
  };
  return findings.flatMap((finding) =>
    finding.verdict === 'violation' && dependsOnTime(finding)
      ? excusing(distortion ?? `the clocks ran at speed ${run.speed}`, [finding], 'timing')
      : finding,
  );
}

const unconfirmedCrash =
  'the crash was not repeated at normal speed, because the node failed at every start, too early for a timeout';

export function speedNotes(recorded: RecordedRun): string[] {
  const { run, observations } = recorded;
  const { speed } = run;
  if (speed === undefined) return [];
  const distortion = incidentIn(observations, 'distortion');
  return [
    `the nodes' clocks ran ${speed} times as fast; times, leases and bounds are shown in real time, except inside logs and requests`,
    ...(distortion === undefined ? [] : [distortion.what]),
    ...(distortion === undefined && neverRestarts(recorded) ? [unconfirmedCrash] : []),
  ];
}
