import { createHash } from 'node:crypto';
import { describeExpected } from '../../../diagnosis/expected-violation.ts';
import type { Crash } from '../../../environments/cluster/environment.ts';
import { outcomeOf, type RunOutcome, type UncheckedRun } from '../../../run/check-run.ts';
import { companionsIn } from '../../../run/companions/plans.ts';
import { companionResult, hasOwnProblem } from '../../../run/companions/results.ts';
import { driverFor, observersFor } from '../../../run/participants.ts';
import { plan, type RunRequest } from '../../../run/plan.ts';
import { HistoryBuffer } from '../../../run/recording/history-buffer.ts';
import { runUnchecked } from '../../../run/run.ts';
import { crashesIn } from '../../../run/verdict/crashes.ts';
import { evidenceOf } from '../../../run/verdict/finding-kinds.ts';
import { progressChecker } from '../../../run/verdict/witnesses.ts';
import { StartLog } from '../../../run/violation/start-log.ts';
import type { Diagnosis } from '../../../store/diagnosis.ts';
import { type Doubt, isSuspect } from '../../../store/doubts.ts';
import type { Finding, SkippedFault, VerdictKind } from '../../../store/run-record.ts';
import type { Schedule } from '../../../store/schedule/schedule.ts';
import { defined } from '../../../support/defined.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { monotonicMs } from '../../../support/host.ts';
import { nsPerSecond } from '../../../support/time.ts';
import { loopAmong, repeatingLoop } from '../environment/endless-loop.ts';
import { simulatedEnvironment } from '../environment/simulated.ts';
import { type Catch, catchesOf } from './catches.ts';
import { type Divergence, divergenceOf, type Trace } from './divergence.ts';

/** A run on virtual time, with the text of its history file. */
export interface SimulatedRun extends RunOutcome, Trace {
  readonly events: number;
  /** The duration of the run in virtual time. */
  readonly virtualSeconds: number;
  /** How often nodes reached each milestone of the system. Milestones that were never reached are absent. */
  readonly reached: Readonly<Record<string, number>>;
  /** The outcome and the history are those of a companion, which has the most serious result of the cluster. */
  readonly isCompanion?: true;
}

/** The result of one seed. Plain data, because it is sent between threads. */
export interface SeedReport {
  readonly seed: number;
  /** The run's overall verdict, covering safety and progress. */
  readonly verdict: VerdictKind;
  readonly why: string;
  /** The explanation of a failure: see `Diagnosis`. */
  readonly explanation?: Pick<Diagnosis, 'headline' | 'sentence'>;
  /** See `Diagnosis.kind`. */
  readonly failureKind?: string;
  /** The verdict on client responses and node state, regardless of how long operations took. */
  readonly safety: VerdictKind;
  /**
   * The verdict on progress: a healthy majority must make progress in time, and every node must serve again after
   * healing.
   */
  readonly progress: VerdictKind;
  /** Of an undecided seed. */
  readonly doubts?: readonly Doubt[];
  /** The coverage requirements for a pass, and whether the run met each one (`coverage.ts`). */
  readonly shown: Readonly<Record<string, boolean>>;
  readonly events: number;
  readonly virtualSeconds: number;
  readonly reached: SimulatedRun['reached'];
  readonly catches: readonly Catch[];
  /** The real time that the simulation took. Depends on the host, unlike the other fields. */
  readonly wallSeconds: number;
  /** SHA-256 of the history. Identical for the same seed and code on any host. */
  readonly hash: string;
  /** Present if the seed was repeated, and the two runs differ. */
  readonly divergence?: Divergence;
  /** A node's callback never returned. Every run of such a seed waits for the timeout in real time. */
  readonly hasEndlessLoop?: true;
  /** Those of its verdict. */
  readonly notes?: readonly string[];
  /** The faults that the seed skipped or that missed the system, and the names of those that it proved. */
  readonly faults?: { readonly skipped: readonly SkippedFault[]; readonly proven: readonly string[] };
}

export interface SimulationOptions {
  /** Called for each attempt at the run. */
  readonly environment?: () => ReturnType<typeof simulatedEnvironment>;
  /** Replaces the load and faults that the request and its seed would generate. */
  readonly schedule?: Schedule;
  /** See `RunOptions`. */
  readonly verdictOnly?: true;
  readonly stopsAtCrash?: boolean;
  readonly watchesLeader?: true;
  readonly signal?: AbortSignal;
}

/** Runs deterministically: it uses no files, no real clock and no randomness other than the seed. */
export const simulatedRun = async (request: RunRequest, options: SimulationOptions = {}): Promise<SimulatedRun> =>
  (await uncheckedRun(request, options)).check();

/** The check is separate, because it must not run inside the simulation, and because a repetition rarely needs it. */
const uncheckedRun = (request: RunRequest, options: SimulationOptions) =>
  repeatingLoop((earlierLoop) => attemptRun(request, options, earlierLoop), options.signal);

async function attemptRun(
  request: RunRequest,
  options: SimulationOptions,
  earlierLoop: Crash | undefined,
): Promise<Trace & { check(): SimulatedRun }> {
  const { environment: create = simulatedEnvironment, schedule, verdictOnly, stopsAtCrash, signal } = options;
  const environment = create();
  const sink = new HistoryBuffer();
  const checked = schedule === undefined ? companionsIn(request) : [];
  const companionHistories = new Map(checked.map((name) => [name, new HistoryBuffer()]));
  let clockReads = 0;
  const startLog = new StartLog(plan({ ...request, environment: environment.name }));
  const work = runUnchecked({
    plan: startLog.plan,
    redactor: startLog.redactor,
    driver: await driverFor(startLog.plan, schedule),
    observers: await observersFor(startLog.plan),
    ...(verdictOnly && { verdictOnly }),
    stopsAtCrash,
    watchesLeader: options.watchesLeader,
    earlierLoop,
    environment,
    runDirectory: '',
    storeDirectory: '',
    history: sink,
    companionHistories: schedule === undefined ? companionHistories : undefined,
    origin: { startedAt: new Date(0), faultline: { version: '0' } },
    // A signal of its own, or the listeners of many runs would pile up on the caller's.
    signal: AbortSignal.any(signal === undefined ? [] : [signal]),
    // The verdict must not depend on the host, yet checkers must terminate, so each clock read uses up 1 ms of their
    // budget.
    nowMs: () => clockReads++,
    loopLag: () => undefined,
    onPhase: () => undefined,
    persist: async () => undefined,
  });
  const run = await environment.drive(work);
  const virtualSeconds = environment.time.nowNs() / nsPerSecond;
  const reached = Object.fromEntries(environment.reached);
  const { events } = sink;
  const trace = {
    history: sink.readBack().toString(),
    crashes: startLog.redactor.record(crashesIn(run.observations)),
    whyShared: environment.whyShared(),
  };
  return { ...trace, check: () => ({ ...trace, ...decisiveOutcome(run), events, virtualSeconds, reached }) };
}

/** A violation that clients see comes first, because a scorecard counts only those. */
function decisiveOutcome(run: UncheckedRun): RunOutcome & Partial<Pick<SimulatedRun, 'history' | 'isCompanion'>> {
  const main = outcomeOf(run);
  if (run.companions.length === 0) return main;
  const own: ReturnType<typeof decisiveOutcome>[] = [];
  const companions = run.companions.map((companion) => {
    const outcome = outcomeOf(companion);
    const isOwn = hasOwnProblem(
      outcome.verdict,
      [main, ...own].map(({ verdict }) => verdict),
    );
    const { history } = companion.state.options;
    if (isOwn) own.push({ ...outcome, history: Buffer.from(history.readBack()).toString(), isCompanion: true });
    return companionResult(outcome, isOwn);
  });
  const all = [{ ...main, record: { ...main.record, companions } }, ...own];
  const violating = (evidence: Catch['evidence']) =>
    all.find(({ verdict }) =>
      verdict.findings.some((one) => one.verdict === 'violation' && evidenceOf(one.checker) === evidence),
    );
  return (
    violating('history') ??
    violating('progress') ??
    violating('state') ??
    all.find(({ verdict }) => verdict.doubts.some(isSuspect)) ??
    defined(all.at(-1), 'a run has a main workload')
  );
}

/** False for a reference system, whose runs take a fraction of the time. */
export const runsPrograms = (request: RunRequest): boolean => plan(request).system.simulation === undefined;

/** A reference system continues after a crash, because the scorecard lists every checker that catches a bug. */
export const seedOptions = (request: RunRequest): SimulationOptions => ({ stopsAtCrash: runsPrograms(request) });

export interface SeedJob {
  readonly request: RunRequest;
  /** When to run the seed a second time, to check that it is deterministic. Default: never. */
  readonly repeat?: 'always' | 'on-violation';
}

export interface SeedResult {
  readonly report: SeedReport;
  /** Present for a violation that was repeated, so that another thread can compare its own run. */
  readonly trace?: Trace;
}

/** @throws EnvironmentError if the run ends with an infrastructure error and no violation. */
export async function simulateSeed({ request, repeat }: SeedJob, given: SimulationOptions = {}): Promise<SeedResult> {
  const options = { ...seedOptions(request), ...given };
  const startMs = monotonicMs();
  const first = await simulatedRun(request, options);
  const report = summariseRun(request.seed, first, startMs);
  const isViolation = report.verdict === 'violation';
  if (first.infrastructureError !== undefined && !isViolation) throw new EnvironmentError(first.infrastructureError);
  if (report.hasEndlessLoop) return { report }; // it has run twice already
  if (repeat === undefined || (repeat === 'on-violation' && !isViolation)) return { report };
  const second = await uncheckedRun(request, options);
  const divergence = divergenceOf(first, first.isCompanion ? second.check() : second);
  if (divergence === undefined)
    return isViolation ? { report, trace: { history: first.history, crashes: first.crashes } } : { report };
  const other = isViolation ? report : summariseRun(request.seed, second.check(), startMs);
  return { report: { ...(other.verdict === 'violation' ? other : report), divergence } };
}

export const reportOf = async (request: RunRequest): Promise<SeedReport> => (await simulateSeed({ request })).report;

export const historyDigest = (history: string): string => createHash('sha256').update(history).digest('hex');

function summariseRun(seed: number, run: SimulatedRun, startMs: number): SeedReport {
  const { verdict, history, events, virtualSeconds, reached } = run;
  const { progress = [], safety = [] } = Object.groupBy(verdict.findings, ({ checker }) =>
    checker === progressChecker ? 'progress' : 'safety',
  );
  // A run that ended at its violation had no chance to meet the requirements.
  const hasEndedEarly = verdict.coverage.some(({ kind, ok }) => kind === 'completed' && !ok);
  const hasMissedBound = verdict.coverage.some(({ kind, ok }) => kind === 'progress' && !ok);
  const coverage = hasEndedEarly && verdict.verdict === 'violation' ? [] : verdict.coverage;
  const { companions = [] } = verdict.verdict === 'violation' ? {} : run.record;
  return {
    seed,
    verdict: verdict.verdict,
    why: verdict.why,
    ...(verdict.diagnosis && { explanation: explanationOf(verdict.diagnosis), failureKind: verdict.diagnosis.kind }),
    safety: worstVerdict(safety),
    progress: hasMissedBound ? 'undecided' : worstVerdict(progress),
    ...(verdict.verdict === 'undecided' && { doubts: verdict.doubts }),
    shown: Object.fromEntries([
      ...coverage.map(({ name, ok }) => [name, ok]),
      ...companions.map((one) => [`${one.workload} passes`, one.verdict === 'pass']),
    ]),
    events,
    virtualSeconds,
    reached,
    catches: catchesOf(verdict, history),
    wallSeconds: (monotonicMs() - startMs) / 1000,
    hash: historyDigest(history),
    ...(loopAmong(run.crashes) && { hasEndlessLoop: true }),
    ...(verdict.notes && { notes: verdict.notes }),
    faults: faultCoverageOf(run),
  };
}

function faultCoverageOf({ record: { faults, skippedFaults = [] } }: SimulatedRun): NonNullable<SeedReport['faults']> {
  const missed = faults.flatMap(({ name, proven, evidence }) => {
    const miss = evidence.flatMap(({ what, remedy }) => (remedy === undefined ? [] : { reason: what, remedy })).at(-1);
    const isListed = skippedFaults.some((fault) => fault.name === name);
    return miss === undefined || proven > 0 || isListed ? [] : [{ name, ...miss }];
  });
  return {
    skipped: [...skippedFaults, ...missed],
    proven: faults.filter(({ proven }) => proven > 0).map(({ name }) => name),
  };
}

const explanationOf = ({ headline, sentence, expected }: Diagnosis) => ({
  headline,
  sentence: expected === undefined ? sentence : `${sentence} ${describeExpected(expected)}`,
});

function worstVerdict(findings: readonly Finding[]): VerdictKind {
  const verdicts = findings.map(({ verdict }) => verdict);
  return (['violation', 'undecided'] as const).find((verdict) => verdicts.includes(verdict)) ?? 'pass';
}
