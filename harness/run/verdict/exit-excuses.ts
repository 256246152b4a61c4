/** Decides, for every environment, whether a fault excuses an exit. See "Excuses" in docs/reference/progress-rules.md. */
import { exitMessage, hasCrashReport } from '../../cluster/node-log.ts';
import type { ExitFault, ExitUnderFault } from '../../store/observations.ts';
import { diskFailure } from '../../support/disk-errors.ts';
import { seconds } from '../../support/format.ts';
import { nsPerMs, nsPerSecond } from '../../support/time.ts';
import type { Interval } from '../availability/periods.ts';
import { isOutOfMemory } from './crashes.ts';
import { actionsOn, logDelayNs, type RecordedRun } from './recorded-run.ts';
import { firstServiceNs, firstWriteNs, hasFailedRequest } from './service.ts';
import { failedShutdowns } from './shutdowns.ts';

interface Ruling {
  readonly outcome: 'excused' | 'doubtful' | 'crash';
  /** Continues "n1 terminated with exit code 1". */
  readonly why: string;
}

export interface JudgedExit extends ExitUnderFault {
  readonly outcome: Ruling['outcome'];
  readonly note: string;
}

const excused = (when: string): Ruling => ({ outcome: 'excused', why: `${when}, which does not count as a crash` });
const doubtful = (why: string): Ruling => ({ outcome: 'doubtful', why });
const crash = (why: string): Ruling => ({ outcome: 'crash', why });

/** The time for a shutdown that does not name its cause. */
const shutdownSeconds = 5;

/**
 * Shells and container engines report a signal as 128 plus its number. Programs stop on purpose by SIGABRT, SIGILL or
 * SIGTRAP, and get SIGBUS if a mapped file lacks space or was truncated.
 */
const programError = /^(SIGSEGV|SIGFPE|exit code (139|136))$/;
const abort = /^(SIG(ILL|TRAP|ABRT|BUS)|exit code 13[2-5])$/;
const anySignal = /^(SIG\w+|exit code (129|1[345]\d))$/;
const announcesStop = /\b(fatal|panic|shutting down|exiting)|^F\d{4}/i;
const namesDamage = /corrupt|checksum|crc|truncat|damage|malformed/i;

/** Of several faults, the one that explains the exit best counts. */
export function judgeExits(run: RecordedRun): JudgedExit[] {
  const { observations } = run;
  const exits = observations.exitsUnderFaults.filter((exit) => !isOutOfMemory(exit, observations));
  return [...exits, ...failedShutdowns(run)].map((exit) => {
    const rulings = programError.test(exit.how) ? [] : exit.faults.map((fault) => rulingOn(exit, fault, run));
    const { outcome, why } =
      rulings.find((one) => one.outcome === 'excused') ??
      rulings.find((one) => one.outcome === 'doubtful') ??
      rulings[0] ??
      crash('instead of stopping on purpose, so no fault excuses it');
    return { ...exit, outcome, note: `${exit.node} terminated with ${exit.how} ${why}` };
  });
}

function rulingOn(exit: ExitUnderFault, fault: ExitFault, run: RecordedRun): Ruling {
  switch (fault.kind) {
    case 'disk':
      return excused('during a disk fault');
    case 'healed-disk':
      return afterDiskFault(exit, { fromNs: exit.atNs - fault.agoMs * nsPerMs, toNs: exit.atNs }, run);
    case 'damaged-files':
      return afterDamage(exit, run);
    case 'removal':
      return excused('after its removal from the cluster was requested');
    case 'join':
      return anySignal.test(exit.how)
        ? crash('while it joined the cluster, which excuses no signal')
        : untilServed('while it joined the cluster', exit, run);
    case 'missing-peers':
      return untilServed('while some of its peers were kept down', exit, run);
    case 'shutdown':
      // Many correct programs report a failure when they are stopped, but none has a reason to abort.
      return abort.test(exit.how) ? doubtful('after SIGTERM') : excused('after SIGTERM');
    default:
      return fault satisfies never;
  }
}

function afterDiskFault(exit: ExitUnderFault, sinceHeal: Interval, run: RecordedRun): Ruling {
  const { node, atNs, logTail } = exit;
  const message = exitMessage(logTail);
  const namesDisk = diskFailure.test(message);
  const servedNs = firstServiceNs(run, node, sinceHeal);
  // The last error of a quiet log may be a write that the node rejected long ago.
  const delayNs = logDelayNs(run.observations);
  const isRecent = run.observations.logs?.nodes[node]?.diskErrorsNs?.some(
    (ns) => ns > (servedNs ?? sinceHeal.fromNs) + delayNs && ns <= Math.ceil(atNs) + delayNs,
  );
  const blamesDisk = namesDisk && (isRecent || announcesStop.test(message));

  if (servedNs !== undefined) {
    const served = `it had served again at ${seconds(servedNs)}`;
    return blamesDisk
      ? doubtful(`and blamed its disk, although ${served}`)
      : crash(`after a disk fault, which is no excuse: ${served}`);
  }
  const isPrompt = runningNs(run, node, sinceHeal) < shutdownSeconds * nsPerSecond;
  if (isPrompt && !namesDisk && hasCrashReport(logTail))
    return doubtful(`soon after a disk fault, but of an error that does not name the disk: ${message}`);
  if (isPrompt || blamesDisk || (namesDisk && hasFailedRequest(run.history, node, sinceHeal)))
    return excused('after a disk fault, the assumed cause, and before it served again');
  const late = `over ${shutdownSeconds} s after a disk fault`;
  return namesDisk
    ? doubtful(`${late}, and nothing shows whether it had recovered`)
    : crash(`${late}, which is no excuse: its last error does not name the disk`);
}

/** A process cannot finish its shutdown while it is paused, or waits for a sync. */
function runningNs(run: RecordedRun, node: string, { fromNs, toNs }: Interval): number {
  const overlaps = actionsOn(run, node, ['pause', 'stall-syncs']).map((held) =>
    Math.max(0, Math.min(held.toNs, toNs) - Math.max(held.fromNs, fromNs)),
  );
  return overlaps.reduce((left, overlap) => left - overlap, toNs - fromNs);
}

/** The damage stays on the disk, and a node may find it only when it reads that part. */
function afterDamage(exit: ExitUnderFault, run: RecordedRun): Ruling {
  const when = 'after its files were damaged';
  return hasWritten(exit, run) && !namesDamage.test(exitMessage(exit.logTail))
    ? doubtful(`${when}, but it had served since, and its last error names no damage`)
    : excused(when);
}

const untilServed = (when: string, exit: ExitUnderFault, run: RecordedRun): Ruling =>
  hasWritten(exit, run) ? crash(`${when}, which is no excuse: it had already served`) : excused(when);

/** Whether this process acknowledged a write. */
const hasWritten = (exit: ExitUnderFault, run: RecordedRun): boolean =>
  firstWriteNs(run.history, exit.node, { fromNs: previousExitNs(exit, run), toNs: exit.atNs }) !== undefined;

/** The process began after this time. Its start may be recorded late, or not at all if it fails. */
export function previousExitNs({ node, atNs }: Pick<ExitUnderFault, 'node' | 'atNs'>, run: RecordedRun): number {
  const exits = run.observations.processes.filter(
    (one) => one.node === node && one.event === 'exit' && one.atNs <= Math.ceil(atNs),
  );
  return exits.at(-2)?.atNs ?? 0;
}
