import type { History } from '../../../checkers/history/history.ts';
import { OK } from '../../../checkers/history/history.ts';
import { walkName } from '../../../nemesis/fault-list.ts';
import { faultKindNamed } from '../../../nemesis/faults/catalogue.ts';
import { isOwnFault } from '../../../nemesis/parse-nemesis.ts';
import { cellOf, endTimesOf } from '../../diagnosis/history-columns.ts';
import type { Availability } from '../../store/availability.ts';
import type { CoverageCheck } from '../../store/conditions.ts';
import { condition } from '../../store/conditions.ts';
import type { FrequentError, MinCounts, RunRecord } from '../../store/run-record.ts';
import type { FaultWindow } from '../../store/schedule/fault-windows.ts';
import { injectionsOf } from '../../store/schedule/notes.ts';
import { counted } from '../../support/format.ts';
import { asTransaction } from '../../workloads/aborts.ts';
import type { Workload } from '../../workloads/workload.ts';
import { describeOutage, isNotablyLong, openOutageIn } from '../availability/outages.ts';
import type { Interval } from '../availability/periods.ts';
import { actionCoverage } from './action-coverage.ts';
import type { ClaimedFault, FaultClaims } from './claimed-faults.ts';
import type { FailedFinal } from './final-operations.ts';
import { firstErrorOfEachKind, frequentErrors } from './frequent-errors.ts';
import { missedTriggersIn, triggerCoverage } from './trigger-coverage.ts';

/** Every kind of operation must succeed at least this often in a run. */
export const minOkOverall = 10;
/** Every kind of operation must succeed at least this often while a fault is active, summed over its injections. */
export const minOkDuringFault = 3;

export interface CoverageInput extends FaultClaims {
  readonly history: History;
  /** The workload's kinds of operation. */
  readonly operations: readonly string[];
  /** Whether a kind of operation that is not among `operations` need never succeed. By default, none must. */
  readonly mayFail?: (f: string) => boolean;
  /** Kinds of operation that may be too rare to succeed in a run, but must not always fail. */
  readonly rare?: readonly string[] | undefined;
  /** The result of `frequentErrors`, if the caller has it. */
  readonly errors?: readonly FrequentError[];
  /** The part of the system that a fault on a minority may stop. See `vulnerablePartOf`. */
  readonly servedBy?: string | undefined;
  readonly availability?: Availability | undefined;
  /** See `usualOutageMsOf`. */
  readonly usualOutageMs?: number;
  /** For a system that need not be available during faults. Replaces the default counts. */
  readonly minCounts?: MinCounts | undefined;
  /** Why the cluster never became ready or never recovered; undefined when it did. */
  readonly notReady: string | undefined;
  readonly notRecovered: string | undefined;
  /** The nodes that were silent or stayed behind. */
  readonly unrecovered?: string[] | undefined;
  /** Set if the system's definition could not interpret a response. */
  readonly unrecognisedResponses?: string | undefined;
  /** The host delayed the recovery by enough to explain `notRecovered`. */
  readonly isRecoveryDelayed?: boolean;
  readonly isVirtualTime?: true | undefined;
  /** A shrunk schedule may send all its operations into a fault. */
  readonly isReplay?: true | undefined;
  /** Why the run ended early. Undefined if it did not. */
  readonly earlyEnd?: Pick<CoverageCheck, 'what' | 'cause'> | undefined;
  readonly failedFinal?: FailedFinal | undefined;
}

/**
 * Checks that enough happened in a run for a pass to be meaningful. There is one check for each way it could be
 * vacuous.
 */
export function coverageChecks(input: CoverageInput): CoverageCheck[] {
  const { notReady, unrecognisedResponses, earlyEnd } = input;
  const checks: CoverageCheck[] = [];
  if (earlyEnd !== undefined) checks.push({ ...condition('completed'), ok: false, ...earlyEnd });
  if (notReady !== undefined) return [...checks, { ...condition('ready'), ok: false, what: notReady }];
  checks.push({ ...condition('ready'), ok: true, what: 'the cluster became ready before the load started' });
  if (unrecognisedResponses !== undefined)
    checks.push({ ...condition('understood'), ok: false, what: unrecognisedResponses });
  checks.push(...oversized(input.history));
  const { errors = frequentErrors(input.history) } = input;
  checks.push(...input.operations.map((f) => enoughOk(input, f, errors)), ...neverOk(input, errors));
  const rare = (input.rare ?? []).map((f) => enoughOk(input, f, errors, 1));
  checks.push(...rare.filter(({ doubt }) => doubt === 'outage'));
  const missed = missedTriggersIn(input.history.named);
  checks.push(...triggerCoverage(missed));
  for (const fault of input.faults) {
    if (fault.injections === 0 && missed.some((one) => one.fault === fault.name)) continue;
    const windows = input.windows.filter((window) => window.fault === fault.name);
    const effect = missedSystem(fault, input) ?? tookEffect(fault);
    checks.push(effect);
    if (effect.cause === 'missed' || input.minCounts?.duringFault === 0) continue;
    // Operations have succeeded during each of its faults alone.
    if (fault.name === walkName) continue;
    // A replay may repeat a fault so briefly that no operation fits in.
    if (fault.played === undefined || windows.length > 0) checks.push(exercised(input, fault.name, windows));
  }
  checks.push(...actionCoverage(input.history.named));
  const skipped = input.skippedFaults?.length ?? 0;
  if (skipped > 0)
    checks.push({ ...condition('skipped-faults'), ok: true, what: `${counted(skipped, 'fault')} skipped` });
  return [...checks, recovered(input)];
}

function recovered({ notRecovered, failedFinal, isRecoveryDelayed, unrecovered }: CoverageInput): CoverageCheck {
  const about = condition('recovered');
  if (notRecovered === undefined) return { ...about, ok: true, what: 'after healing, every node served again' };
  return {
    ...about,
    ...failedFinal,
    ...(unrecovered?.length && { nodes: unrecovered }),
    ...(isRecoveryDelayed && { doubt: 'overload' }),
    ok: false,
    what: failedFinal ? `${notRecovered}; ${failedFinal.what}` : notRecovered,
  };
}

/** Undefined if every node serves clients, and a majority is enough. */
export const vulnerablePartOf = (
  run: Pick<RunRecord, 'servedBy' | 'clientsUse' | 'mayNeedAnyNode'>,
): string | undefined => run.servedBy ?? run.clientsUse ?? (run.mayNeedAnyNode && 'system');

const always = { fromNs: 0, toNs: Number.POSITIVE_INFINITY };

function enoughOk(input: CoverageInput, f: string, all: readonly FrequentError[], usual = minOkOverall): CoverageCheck {
  const { history, minCounts, isReplay } = input;
  const min = minCounts?.ok ?? usual;
  const count = countOk(history, f, [always]);
  const what = `${counted(count, `${f} operation`)} succeeded (at least ${min} needed)`;
  const check = { ...condition('enough-successes', f), ok: count >= min, what };
  if (check.ok) return check;
  const errors = all.filter((error) => error.f === f);
  const failures = errors.reduce((sum, error) => sum + error.count, 0);
  const neverServed = count === 0 && failures >= minOkOverall && minCounts === undefined && !isReplay;
  const [mostFrequent] = errors;
  if (mostFrequent !== undefined && failures > count)
    return {
      ...check,
      what: `${what}; ${describeErrors(mostFrequent)}`,
      cause: 'errors',
      ...(neverServed && { doubt: 'outage' }),
    };
  // In a shorter history, a kind of operation may be absent by chance.
  return count === 0 && history.length >= 10 * minOkOverall ? { ...check, cause: 'never invoked' } : check;
}

const describeErrors = ({ count, example }: FrequentError): string =>
  `${counted(count, 'operation')} ended with ${count === 1 ? 'the error' : 'errors like'}: ${example}`;

/** Maelstrom's workloads include operations that never succeed by design, such as the crash of a client. */
export const mayFailIn =
  ({ occasional = [], optional = [], finalMayFail = [], protocol }: Workload) =>
  (f: string): boolean =>
    protocol !== undefined ||
    [occasional, optional, finalMayFail].flat().some((name) => [name, asTransaction({ f: name }).f].includes(f));

/** Finds the operations of the load that the workload does not declare and that always fail, as misspelled ones do. */
function neverOk({ history, operations, mayFail }: CoverageInput, errors: readonly FrequentError[]): CoverageCheck[] {
  const isInLoad = (f: string): boolean => {
    const id = history.names.find(f);
    return history.f.some((name, op) => name === id && history.phase(op) === 'load');
  };
  return firstErrorOfEachKind(errors)
    .filter(({ f }) => !operations.includes(f) && mayFail?.(f) === false)
    .filter(({ f }) => countOk(history, f, [always]) === 0 && isInLoad(f))
    .map((error) => ({
      ...condition('enough-successes', error.f),
      ok: false,
      what: `no ${error.f} operation succeeded, and the workload does not list it as 'occasional'; ${describeErrors(error)}`,
      cause: 'errors',
    }));
}

function oversized(history: History): CoverageCheck[] {
  let count = 0;
  for (let op = 0; op < history.length; op++) {
    const error = history.outcome[op] === OK ? undefined : history.error(op);
    if (typeof error === 'string' && error.startsWith('too-large')) count++;
  }
  if (count === 0) return [];
  const what = `${counted(count, 'operation')} ended with too-large: the response exceeds the client's size limit`;
  return [{ ...condition('response-size'), ok: false, doubt: 'misread', what }];
}

function missedSystem(
  { name, proven, evidence = [] }: ClaimedFault,
  { isVirtualTime }: CoverageInput,
): CoverageCheck | undefined {
  const misses = evidence.filter(({ remedy }) => remedy !== undefined);
  const miss = misses.find(({ unmeasurable }) => !unmeasurable) ?? misses.at(-1);
  if (miss === undefined || proven > 0) return undefined;
  // A simulated system has no way around a fault, so it was only idle.
  const wasIdle = miss.miss === 'inapplicable' || (miss.miss === 'unconfirmed' && isVirtualTime);
  return {
    ...condition('fault-effect', name),
    ok: false,
    what: describeMiss(`fault '${name}'`, miss),
    cause: 'missed',
    ...(wasIdle && { doubt: 'untested-fault' }),
  };
}

export const describeMiss = (subject: string, { what, remedy }: { what: string; remedy?: string }): string =>
  `${subject} is unproven: ${what} (remedy: ${remedy})`;

function hintIfNeverInjected(fault: string): string {
  if (isOwnFault(fault)) return ' (a replay cannot repeat a fault defined in a config file)';
  if (fault !== walkName) return '';
  return ' (it starts after each other fault has run alone; a slow system needs a longer time limit or a lower rate)';
}

function tookEffect(fault: ClaimedFault): CoverageCheck {
  const { name, injections, proven, unmeasurable = 0 } = fault;
  if (fault.played && injections > 0)
    return {
      ...condition('fault-effect', name),
      ok: true,
      what: `fault '${name}' was repeated as recorded`,
    };
  // Single measurements fail on a busy machine, so most of them must show the fault, not all.
  const measured = injections - unmeasurable;
  const reason = fault.evidence?.find((one) => one.unmeasurable)?.what;
  const what =
    injections === 0
      ? `fault '${name}' was never injected${hintIfNeverInjected(name)}`
      : measured === 0
        ? `fault '${name}' is unproven: none of its ${injections} injections could be measured${reason === undefined ? '' : ` (${reason})`}`
        : `fault '${name}' took effect in ${proven} of ${measured} measured injections`;
  if (proven === 0 && measured > 0) return { ...condition('fault-effect', name), ok: false, what, cause: 'no effect' };
  return { ...condition('fault-effect', name), ok: proven > 0 && proven * 2 >= measured, what };
}

/**
 * Operations must succeed while a fault is active. If the fault left no node able to serve, it is enough that clients
 * attempted operations during it and succeeded afterwards. This applies if there was no majority, or if a single node or role
 * serves clients and operations failed or got no response during the fault. It does not apply if the system had the
 * nodes that it needs and still served nothing.
 */
export function exercised(
  {
    history,
    operations,
    ...input
  }: Pick<CoverageInput, 'history' | 'operations' | 'availability' | 'servedBy' | 'minCounts' | 'usualOutageMs'>,
  fault: string,
  windows: readonly FaultWindow[],
): CoverageCheck {
  const unserved = openOutageIn(input.availability, fault);
  const servedBy = (unserved === undefined ? input.servedBy : undefined) ?? faultKindNamed(fault)?.mayInterrupt;
  const about = condition('load-during-fault', fault);
  if (input.minCounts !== undefined) {
    const tried = countTried(history, windows);
    const min = input.minCounts.duringFault;
    const what = `while '${fault}' was active, ${counted(tried, 'operation')} ran (at least ${min} needed)`;
    return { ...about, ok: tried >= min, what };
  }
  const during = successes(history, operations, windows);
  const hadNoMajority = windows.length > 0 && windows.every(({ servable }) => !servable);
  const hitServingNode =
    servedBy !== undefined &&
    during.min < minOkDuringFault &&
    countTried(history, windows, 'in vain') >= minOkDuringFault;
  if (!hadNoMajority && !hitServingNode) {
    const ok = during.min >= minOkDuringFault;
    const uncounted = ok ? 0 : countOkAround(history, fault) - during.total;
    const what =
      uncounted <= 0
        ? `while '${fault}' was active, ${during.description} succeeded (at least ${minOkDuringFault} of each needed)`
        : windows.length === 0
          ? `${counted(uncounted, 'operation')} succeeded during '${fault}', but none counts, because no injection was proven`
          : `${counted(uncounted + during.total, 'operation')} succeeded around '${fault}', but too few of them started and completed ` +
            `while it was proven active: ${during.description} (at least ${minOkDuringFault} of each needed)`;
    if (ok || unserved === undefined || windows.length === 0) return { ...about, ok, what };
    // During a short fault, a slow failover looks the same as none.
    const suspect =
      isNotablyLong(unserved, input.usualOutageMs) && ({ doubt: 'outage', atNs: unserved.fromNs } as const);
    return { ...about, ok, what: `${describeOutage(unserved)}; ${what}`, cause: 'outage', ...suspect };
  }
  const tried = countTried(history, windows);
  const firstEndNs = Math.min(...windows.map(({ toNs }) => toNs));
  const { min, description } = successes(history, operations, [{ ...always, fromNs: firstEndNs }]);
  const outage = hadNoMajority ? 'left no majority to serve' : `kept the ${servedBy} from serving`;
  return {
    ...about,
    ok: tried >= minOkDuringFault && min >= minOkDuringFault,
    what:
      `while '${fault}' ${outage}, ${tried} operations were tried (at least ${minOkDuringFault} needed), ` +
      `and afterwards ${description} succeeded (at least ${minOkDuringFault} of each needed)`,
  };
}

function successes(
  history: History,
  operations: readonly string[],
  intervals: readonly Interval[],
): { readonly min: number; readonly total: number; readonly description: string } {
  const counts = operations.map((f) => ({ f, count: countOk(history, f, intervals) }));
  return {
    min: Math.min(...counts.map(({ count }) => count)),
    total: counts.reduce((sum, { count }) => sum + count, 0),
    description: counts.map(({ f, count }) => `${count} ${f}`).join(', '),
  };
}

/** Counts the successful operations named `f`, or of any name, that lie entirely within one of the intervals. */
export function countOk(history: History, f: string | undefined, intervals: readonly Interval[]): number {
  const nameId = f === undefined ? undefined : history.names.find(f);
  let count = 0;
  for (let op = 0; op < history.length; op++) {
    if ((nameId !== undefined && history.f[op] !== nameId) || history.outcome[op] !== OK) continue;
    const from = cellOf(history.invokedNs, op);
    const to = cellOf(history.completedNs, op);
    if (intervals.some(({ fromNs, toNs }) => from >= fromNs && to <= toNs)) count++;
  }
  return count;
}

/** Successful operations that overlap an injection, including the time that it took to measure and to heal it. */
function countOkAround(history: History, fault: string): number {
  const intervals = injectionsOf(history.named)
    .filter((injection) => injection.fault === fault)
    .map(({ fromNs, toNs = Number.POSITIVE_INFINITY }) => ({ fromNs, toNs }));
  return countTried(history, intervals) - countTried(history, intervals, 'in vain');
}

/** Counts the operations that overlap one of the intervals, even partly. */
function countTried(history: History, intervals: readonly Interval[], which: 'all' | 'in vain' = 'all'): number {
  const { length, invokedNs, outcome } = history;
  const endedNs = endTimesOf(history);
  let count = 0;
  for (let op = 0; op < length; op++) {
    if (which === 'in vain' && outcome[op] === OK) continue;
    const from = cellOf(invokedNs, op);
    const to = cellOf(endedNs, op);
    if (intervals.some(({ fromNs, toNs }) => from < toNs && to > fromNs)) count++;
  }
  return count;
}
