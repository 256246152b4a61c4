import { formatList } from '../../../../diagnosis/grammar.ts';
import type { RaceOrder, RaceSettings, RaceVerdict } from '../../../../store/race-record.ts';
import { EnvironmentError } from '../../../../support/errors.ts';
import { count, counted } from '../../../../support/format.ts';
import { setting } from '../../../../support/settings.ts';
import { nowMs } from '../../../../support/time.ts';
import type { Race } from '../../system/race.ts';
import type { Testbed } from '../application/testbed.ts';
import { CutShort, Undecided, Undrained, Unrepeatable } from '../errors.ts';
import { fullTitle } from '../verdict/fingerprint.ts';
import { type AttemptOptions, RaceAttempt } from './race-attempt.ts';
import { type ResetHints, type ResetLevel, ResetPolicy } from './reset-policy.ts';

export interface RaceTask
  extends Pick<
    AttemptOptions,
    'enter' | 'data' | 'isSymmetric' | 'knownReads' | 'shortcuts' | 'isProbe' | 'isConfirmed'
  > {
  readonly race: Race;
  readonly hints?: ResetHints;
  /** For a replay. */
  readonly orders?: readonly RaceOrder[];
}

export interface DecideOptions {
  readonly testbed: Testbed;
  readonly settings: RaceSettings;
  /** The part of the time limit that this race may use. */
  readonly shareMs?: number;
  readonly signal: AbortSignal;
  onProgress(text: string): void;
}

export interface Decision extends Pick<RaceAttempt, 'ignored' | 'serialSteps'> {
  readonly result: RaceVerdict;
  /** Why the exploration ended early. */
  readonly doubt: Undecided | undefined;
  readonly level: ResetLevel;
}

/** Explores a race, and starts again with stronger isolation if its executions do not repeat. */
export async function decide(task: RaceTask, options: DecideOptions): Promise<Decision> {
  const { race, orders } = task;
  const { testbed, settings, signal, onProgress, shareMs = settings.timeLimitMs } = options;
  const startMs = nowMs(testbed.time);
  let executions = 0;
  let attempt: RaceAttempt;
  let deadlineMs = startMs + shareMs;
  function onExecution(): void {
    // A restart after a race that was cut short must not cut the next one short too.
    if (executions === 0 && task.enter !== undefined) deadlineMs = nowMs(testbed.time) + shareMs;
    onProgress(`${race.name}: ${counted(++executions, 'execution')}`);
  }
  function checkLimits(): void {
    if (signal.aborted) throw new Undecided(String(signal.reason));
    if (nowMs(testbed.time) < deadlineMs) return;
    const { completed } = attempt.counts;
    const done = completed < 1 ? '' : `, after all orders with up to ${counted(completed, 'preemption')}`;
    const fewer = settings.preemptions > 1 ? ` or lower ${setting('preemptions', undefined, 'race')}` : '';
    throw new CutShort(
      `the search was cut short${done}; raise ${setting('time-limit', undefined, 'race')} (${settings.timeLimitMs / 1000}s)${fewer}`,
    );
  }

  if (!signal.aborted) await testbed.setOutsideBlocked(race.blockOutside === true);
  if (!signal.aborted) await testbed.setVariables((await race.environment?.()) ?? {});
  const policy = new ResetPolicy(testbed, race, task.hints);
  let doubt: Undecided | undefined;
  do {
    const { requests, restarts, lateMs, hasIdRanges, keepsProcesses } = policy;
    const areRepeatable = task.shortcuts?.areRepeatable === true && !(doubt instanceof Unrepeatable);
    attempt = new RaceAttempt({
      ...task,
      shortcuts: policy.level === 'stronger' ? undefined : task.shortcuts && { ...task.shortcuts, areRepeatable },
      keepsProcesses,
      testbed,
      requests,
      settings,
      restarts,
      hasIdRanges,
      lateMs,
      isFirstAttempt: executions === 0,
      checkLimits,
      onExecution,
    });
    doubt = await attempt.run().then(
      () => undefined,
      (error) => asUndecided(error, signal),
    );
  } while (doubt !== undefined && (await policy.adapt(doubt).catch((error) => !asUndecided(error, signal))));

  const { oracle, counts, faults, limits, work } = attempt;
  const { requests } = policy;
  const { findings } = oracle;
  const redact = (text: string): string => race.redactor.text(text);
  const notes = [...oracle.notes.values(), ...work.notes.map(redact)];
  const lanes = requests.map(({ name, node }) => ({ name, node }));
  const noted = Array.from(oracle.noted, ([note, evidence]) => ({ ...evidence, note, requests: lanes }));
  const violation =
    findings.find(({ isAccepted }) => !isAccepted)?.title ?? (settings.strict && !doubt ? notes[0] : undefined);
  const unseen =
    (violation ?? doubt ?? orders)
      ? []
      : race.accept.filter(
          (title) => !findings.some((one) => one.title === title || fullTitle(one.title, one.fingerprint) === title),
        );
  const bounds = orders
    ? 'the stored order shows no violation; run faultline race to try all orders'
    : boundsOf(attempt, requests, settings);
  const result: RaceVerdict = {
    race: race.name,
    verdict: violation !== undefined ? 'violation' : doubt === undefined ? 'pass' : 'undecided',
    why: violation ?? (doubt === undefined ? bounds : race.redactor.text(doubt.message) + adviceFor(doubt)),
    requests: lanes,
    ...(noted.length > 0 && { noted }),
    ...(work.raced.length > 0 && { racedWork: work.raced.map(redact) }),
    ...(violation === undefined && { notRaced: work.notRaced.map(redact) }),
    findings,
    evidence: doubt?.evidence,
    notes,
    limits: [
      ...policy.notes,
      ...limits,

      ...unseen.map((title) => `in 'accept', but not found: ${title}`),
    ],
    restarts: policy.restarts,
    executions,
    faults,
    orders: { executed: counts.executed, skipped: counts.skipped },
    seconds: Math.round(nowMs(testbed.time) - startMs) / 1000,
  };
  return {
    result,
    doubt,
    ignored: attempt.ignored,
    serialSteps: attempt.serialSteps,
    level: policy.level,
  };
}

function adviceFor(doubt: Undecided): string {
  if (doubt instanceof Undrained && doubt.queue)
    return `; to leave jobs unraced, set 'queues: false' in the role ${doubt.queue.role}`;
  return doubt instanceof Unrepeatable && doubt.evidence ? "; list what is meant to vary in 'ignore'" : '';
}

/** A database that cannot be restored spoils only this race, because the next one starts with new processes. */
export function asUndecided(error: unknown, signal: AbortSignal): Undecided {
  if (signal.aborted) return new Undecided(String(signal.reason));
  if (error instanceof Undecided) return error;
  if (error instanceof EnvironmentError) return new Undecided(error.message);
  throw error;
}

function boundsOf(
  { counts, faults, oracle }: RaceAttempt,
  requests: AttemptOptions['requests'],
  settings: RaceSettings,
): string {
  const { executed, skipped } = counts;
  const nodes = counted(new Set(requests.map(({ node }) => node)).size, 'instance');
  const searched = `${counted(executed + skipped, 'order')} with up to ${counted(settings.preemptions, 'preemption')} on ${nodes}`;
  const parts = [
    ...(executed === 0 ? [] : [skipped === 0 ? searched : `${searched} (${count(skipped)} skipped as equivalent)`]),
    ...(faults === 0 ? [] : [`${counted(faults, 'fault')} (${settings.faults.join(', ')}) in serial orders`]),
  ];
  return `no ${oracle.findings.length > 0 ? 'new ' : ''}violation in ${formatList(parts)}`;
}
