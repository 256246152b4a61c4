/** Decides, for every environment, whether a fault excuses an exit. See "Excuses" in docs/reference/progress-rules.md. */
import { severityOf } from '../../environments/cluster/log-lines.ts';
import { exitMessage, hasCrashReport } from '../../environments/cluster/node-log.ts';
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import { files } from '../../store/names.ts';
import type { ExitFault, ExitUnderFault } from '../../store/observations.ts';
import { diskFailure } from '../../support/disk-errors.ts';
import { seconds } from '../../support/format.ts';
import { nsPerMs, nsPerSecond } from '../../support/time.ts';
import type { Interval } from '../availability/periods.ts';
import { limitBehind } from './crashes.ts';
import { actionsOn, logDelayNs, phaseOf, type RecordedRun } from './recorded-run.ts';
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
const mappedFileError = /^(SIGBUS|exit code 135)$/;
const exitCodes: Record<string, number> = { SIGILL: 132, SIGABRT: 134, SIGBUS: 135, SIGFPE: 136, SIGSEGV: 139 };
const announcesStop = /\b(fatal|panic|shutting down|exiting)|^F\d{4}/i;
const namesDamage = /corrupt|checksum|crc|truncat|damage|malformed/i;

const declaration = "if that is meant, add 'allowDoubts: [unexplained-exit]'";

export function judgeExits(run: RecordedRun): JudgedExit[] {
  const { observations } = run;
  const exits = observations.exitsUnderFaults.filter(
    (exit) => limitBehind(exit, observations) === undefined && !isPassedOn(exit, run),
  );
  return [...exits, ...failedShutdowns(run)].map((exit) => {
    const { outcome, why } = exit.child === undefined ? bestRuling(exit, run) : rulingOnChild(exit, run);
    const subject = exit.child === undefined ? exit.node : `the child process '${exit.child}' of ${exit.node}`;
    return { ...exit, outcome, note: `${subject} terminated with ${exit.how} ${why}` };
  });
}

/** The first doubtful exit. It is reported beside a crash too, since that crash may be accepted. */
export function exitChecks(exits: readonly JudgedExit[]): CoverageCheck[] {
  const exit = exits.find(({ outcome }) => outcome === 'doubtful');
  if (exit === undefined) return [];
  const what = `${exit.note}; see ${files.nodeLog(exit.node)}, and ${declaration}`;
  return [{ ...condition('nodes', 'exits'), ok: false, doubt: 'unexplained-exit', what, nodes: [exit.node] }];
}

/** Whether a child's crash during the load is a violation, whatever the rest of the run shows. */
export const isProvenChildCrash = ({ child, how, faults }: ExitUnderFault): boolean =>
  child !== undefined && programError.test(how) && !faults.some(({ kind }) => kind === 'start');

/** A wrapper that ends with its child's signal has the same crash, which counts once. */
function isPassedOn({ node, atNs, how, child }: ExitUnderFault, { observations }: RecordedRun): boolean {
  if (child === undefined) return false;
  const statuses = [how, `exit code ${exitCodes[how]}`];
  return observations.processes.some(
    (one) => one.node === node && statuses.includes(one.how ?? '') && Math.abs(one.atNs - atNs) < nsPerSecond,
  );
}

/** A program may try an instruction or an address in a child when it starts, or restart a child that aborts. */
function rulingOnChild(exit: ExitUnderFault, run: RecordedRun): Ruling {
  const isStarting =
    exit.faults.some(({ kind }) => kind === 'start') || exit.atNs < (phaseOf(run.run, 'ready')?.toNs ?? 0);
  if (isStarting && exit.how === 'SIGILL') return excused('as the node started, like a test for a feature of the CPU');
  const ruling = bestRuling(exit, run);
  if (ruling.outcome !== 'crash') return ruling;
  if (isStarting) return doubtful('as the node started');
  if (!abort.test(exit.how)) return ruling;
  const isDeclared = run.observations.guarantees.allowDoubts?.includes('unexplained-exit');
  return isDeclared ? doubtful(ruling.why) : crash(`${ruling.why}; ${declaration}`);
}

/** Of several faults, the one that explains the exit best counts. */
function bestRuling(exit: ExitUnderFault, run: RecordedRun): Ruling {
  if (programError.test(exit.how)) return crash('instead of stopping on purpose, so no fault excuses it');
  const rulings = exit.faults.flatMap((fault) => rulingOn(exit, fault, run) ?? []);
  return (
    rulings.find(({ outcome }) => outcome === 'excused') ??
    rulings.find(({ outcome }) => outcome === 'doubtful') ??
    rulings[0] ??
    crash('without a fault that excuses it')
  );
}

function rulingOn(exit: ExitUnderFault, fault: ExitFault, run: RecordedRun): Ruling | undefined {
  // Many correct programs report a failure when they stop or give up, but none has a reason to abort.
  const unlessAborted = (when: string): Ruling => (abort.test(exit.how) ? doubtful(when) : excused(when));
  const untilServed = (when: string): Ruling =>
    hasWritten(exit, run) ? crash(`${when}, which is no excuse: it had already served`) : unlessAborted(when);
  switch (fault.kind) {
    case 'disk':
      return unlessUnrelatedPanic(exit, 'during a disk fault');
    case 'healed-disk':
      return afterDiskFault(exit, { fromNs: exit.atNs - fault.agoMs * nsPerMs, toNs: exit.atNs }, run);
    case 'damaged-files':
      return afterDamage(exit, run);
    case 'removal':
      return unlessAborted('after its removal from the cluster was requested');
    case 'shutdown':
      return unlessAborted('after SIGTERM');
    case 'join':
      return untilServed('while it joined the cluster');
    case 'missing-peers':
      return untilServed('while some of its peers were kept down');
    case 'start':
      return undefined;
    default:
      return fault satisfies never;
  }
}

/** An orderly exit logs its cause first, and then the errors that follow from it. An abort has no such steps. */
function lastErrorOf({ how, logTail }: ExitUnderFault): string {
  const isError = (line: string): boolean => severityOf(line) !== 'other' || /\bassert/i.test(line);
  const last = abort.test(how) && !hasCrashReport(logTail) ? logTail.split('\n').findLast(isError) : undefined;
  return last ?? exitMessage(logTail);
}

/** The other processes of a node may log after the last error of a child. */
const maxLinesAfterChild = 10;

/** A logger may print the cause of a panic only in its own line, which repeats the message, as zap does. */
function namesDisk(exit: ExitUnderFault): boolean {
  const { how, logTail, child } = exit;
  const message = lastErrorOf(exit);
  const [, panic] = /^panic: (.+)/.exec(message) ?? [];
  const lines = logTail.split('\n');
  const related =
    child === undefined ? lines.filter((line) => panic && line.includes(panic)) : lines.slice(-maxLinesAfterChild);
  return mappedFileError.test(how) || [message, ...related].some((line) => diskFailure.test(line));
}

const unlessUnrelatedPanic = (exit: ExitUnderFault, when: string): Ruling =>
  (abort.test(exit.how) || hasCrashReport(exit.logTail)) && !namesDisk(exit)
    ? doubtful(`${when}, but its last error does not name the disk: ${lastErrorOf(exit) || 'it logged none'}`)
    : excused(when);

function afterDiskFault(exit: ExitUnderFault, sinceHeal: Interval, run: RecordedRun): Ruling {
  const { node, atNs, logTail } = exit;
  const unserved = 'after a disk fault, the assumed cause, and before it served again';
  const servedNs = firstServiceNs(run, node, sinceHeal);
  if (servedNs === undefined && runningNs(run, node, sinceHeal) < shutdownSeconds * nsPerSecond)
    return unlessUnrelatedPanic(exit, unserved);

  // The last error of a quiet log may be a write that the node rejected long ago.
  const delayNs = logDelayNs(run.observations);
  const isRecent = run.observations.logs?.nodes[node]?.diskErrorsNs?.some(
    (ns) => ns > (servedNs ?? sinceHeal.fromNs) + delayNs && ns <= Math.ceil(atNs) + delayNs,
  );
  const blamesDisk = namesDisk(exit) && (isRecent || announcesStop.test(exitMessage(logTail)));
  if (servedNs !== undefined) {
    const served = `it had served again at ${seconds(servedNs)}`;
    return blamesDisk
      ? doubtful(`and blamed its disk, although ${served}`)
      : crash(`after a disk fault, which is no excuse: ${served}`);
  }
  const late = `over ${shutdownSeconds} s after a disk fault`;
  if (!namesDisk(exit)) return crash(`${late}, which is no excuse: its last error does not name the disk`);
  return blamesDisk || hasFailedRequest(run.history, node, sinceHeal)
    ? excused(unserved)
    : doubtful(`${late}, and nothing shows whether it had recovered`);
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

/** Whether this process acknowledged a write. */
const hasWritten = (exit: ExitUnderFault, run: RecordedRun): boolean =>
  firstWriteNs(run.history, exit.node, { fromNs: previousExitNs(exit, run), toNs: exit.atNs }) !== undefined;

/** The process began after this time. Its start may be recorded late, or not at all if it fails. */
export function previousExitNs(
  { node, atNs, child }: Pick<ExitUnderFault, 'node' | 'atNs' | 'child'>,
  run: RecordedRun,
): number {
  const exits = run.observations.processes.filter(
    (one) => one.node === node && one.event === 'exit' && one.atNs <= Math.ceil(atNs),
  );
  return exits.at(child === undefined ? -2 : -1)?.atNs ?? 0;
}
