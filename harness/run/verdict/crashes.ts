/** Separates the crashes of a system from the exits that a limit of the host caused. */

import type { Crash } from '../../environments/cluster/environment.ts';
import { exitMessage } from '../../environments/cluster/node-log.ts';
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import { type ExitUnderFault, incidentIn, mayExhaustMemory, type Observations } from '../../store/observations.ts';
import { noSpace } from '../../support/disk-errors.ts';
import { counted } from '../../support/format.ts';
import { nsPerSecond } from '../../support/time.ts';
import { samplesIn, sumOfSamples } from './host-load.ts';

const mebibyte = 2 ** 20;
/** A failed preallocation leaves space behind, so this much counts as full if the node says so too. */
const lowDiskBytes = 128 * mebibyte;
/** The victim may be a child, whose parent exits a little later. */
const oomWindowNs = 2 * nsPerSecond;

/** The exits that count against the system, of those that no fault preceded. See also `judgeExits`. */
export const crashesIn = (observations: Observations): Crash[] =>
  incidentIn(observations, 'failed-start') === undefined
    ? observations.crashes.filter((crash) => limitBehind(crash, observations) === undefined)
    : [];

/** A failure of the environment or the host, not of the system under test. */
export const infrastructureErrorIn = (observations: Observations): string | undefined =>
  incidentIn(observations, 'infrastructure-error')?.what ??
  [...observations.crashes, ...observations.exitsUnderFaults].flatMap(
    (exit) => limitBehind(exit, observations) ?? [],
  )[0] ??
  incidentIn(observations, 'failed-start')?.what;

/** Under a fault, a lack of memory may be its effect, and a full disk is the fault itself. */
export function limitBehind(exit: Crash & Partial<ExitUnderFault>, observations: Observations): string | undefined {
  const { faults = [] } = exit;
  if (observations.isVirtualTime || mayExhaustMemory(faults)) return undefined;
  return oomBehind(exit, observations) ?? (faults.length === 0 ? fullDiskBehind(exit) : undefined);
}

function oomBehind({ node, atNs, how }: Crash, observations: Observations): string | undefined {
  const { host } = observations;
  const recent = host?.nodes === 'children' ? samplesIn(host, { fromNs: atNs - oomWindowNs, toNs: atNs }) : [];
  if (!recent.some(({ oomKills }) => oomKills > 0)) return undefined;
  return `${node} terminated with ${how} because ${memoryShortage(observations)}: allow more memory, or use fewer nodes`;
}

function fullDiskBehind({ node, logTail, freeBytes }: Crash): string | undefined {
  const reportsNoSpace = noSpace.test(exitMessage(logTail));
  if (freeBytes === undefined)
    return reportsNoSpace ? `${node} exited, and its disk may be full: ${exitMessage(logTail)}` : undefined;
  return freeBytes < (reportsNoSpace ? lowDiskBytes : mebibyte)
    ? `${node} exited because the disk is full: free some space, or set TMPDIR to another disk`
    : undefined;
}

const memoryShortage = ({ host }: Observations): string =>
  host?.memoryLimitBytes === undefined
    ? 'the machine ran out of memory'
    : `memory ran out (the limit of the container or cgroup is ${Math.round(host.memoryLimitBytes / mebibyte)} MiB)`;

/** The victim may be a child of a node, whose SIGKILL would otherwise count as normal. */
export function memoryChecks(observations: Observations): CoverageCheck[] {
  const { host, exitsUnderFaults } = observations;
  const { oomKills } = sumOfSamples(host?.nodes === 'children' ? host.samples : []);
  if (oomKills <= exitsUnderFaults.filter(({ faults }) => mayExhaustMemory(faults)).length) return [];
  const what = `the kernel counted ${counted(oomKills, 'OOM kill')}: ${memoryShortage(observations)}`;
  return [{ ...condition('nodes', 'memory'), ok: false, doubt: 'overload', what }];
}
