import { basicFaultOf } from '../../../../nemesis/actions/basic-fault.ts';
import { formatList } from '../../../diagnosis/grammar.ts';
import { formatStory } from '../../../diagnosis/story.ts';
import { variantOf } from '../../../findings/replay/attempts.ts';
import { recurrenceIn, type Sought } from '../../../findings/replay/same-violation.ts';
import { type ScheduleSize, type ShrunkRun, sizeOf } from '../../../findings/replay/shrunk-run.ts';
import { companionsIn, withCompanions } from '../../../run/companions/plans.ts';
import type { RunRequest } from '../../../run/plan.ts';
import { crashChecker } from '../../../run/verdict/witnesses.ts';
import type { OtherFailure } from '../../../store/diagnosis.ts';
import type { Schedule } from '../../../store/schedule/schedule.ts';
import { endingAt } from '../../../store/schedule/times.ts';
import { defined } from '../../../support/defined.ts';
import { UsageError } from '../../../support/errors.ts';
import { type EarlyStop, shrink, shrinkQuickly } from '../shrinking/shrink.ts';
import { stages } from '../shrinking/stages.ts';
import { primaryChecker } from './catches.ts';
import { runsPrograms } from './one-run.ts';
import { inThisThread, type Trial, type TrialJob, type TrialRunner } from './shrink-attempt.ts';

/** A failing run and the smallest run found that fails in the same way. */
export interface ShrunkFailure extends Omit<ShrunkRun, 'replay' | 'infrastructureError' | 'notReproduced'> {
  /** The checker that finds a violation in both runs. */
  readonly checker: string;
  readonly stoppedEarly?: EarlyStop;
  readonly schedule: Schedule;
  /** SHA-256 of the history of the smallest run, as `faultline replay` prints it. */
  readonly digest: string;
}

export interface ShrinkFailureOptions {
  /** Replaces both default limits. */
  readonly maxRuns?: number | undefined;
  /** A recorded run to start from, in place of the request's seed. */
  readonly recorded?: Schedule;
  readonly runner?: TrialRunner;
  readonly signal: AbortSignal;
  /** The smaller runs must also have the same kind of diagnosis, not only violate the same checker. */
  readonly keepsKind?: boolean;
  /** The smaller runs must show this kind, which need not be that of the headline. */
  readonly sought?: Sought | undefined;
  readonly onSmaller?: (size: ScheduleSize, runs: number) => void;
}

export const defaultShrinkLimits = { runs: 3000, runsOfProgramsWithoutProgress: 100 } as const;

/** Resolves to undefined if the run does not fail, or is interrupted before it fails. */
export async function shrinkFailure(
  request: RunRequest,
  options: ShrinkFailureOptions,
): Promise<ShrunkFailure | undefined> {
  const { signal, maxRuns, recorded, sought, runner = inThisThread } = options;
  const job: TrialJob = recorded === undefined ? { kind: 'trial', request } : jobOf(recorded);
  const first = await runner.trial(job, signal).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
  const original = recorded ?? first?.schedule;
  if (signal.aborted || first === undefined || original === undefined) return undefined;
  const failureIn = ({ diagnosis }: Trial): OtherFailure | undefined => {
    const failure = sought === undefined ? diagnosis : recurrenceIn({ diagnosis }, sought);
    return sought === undefined || failure?.kind === sought.kind ? failure : undefined;
  };
  const checkerIn = (trial: Trial): string | undefined =>
    sought === undefined ? primaryChecker(trial.violations) : failureIn(trial)?.checker;
  const checker = checkerIn(first);
  for (const alone of withoutCompanions(original)) {
    const shown = checkerIn(await runner.trial(jobOf(alone), new AbortController().signal));
    if (signal.aborted) return undefined;
    if (shown !== undefined && shown === (checker ?? shown))
      return shrinkFailure(alone.request, { ...options, recorded: alone });
  }
  if (checker === undefined || first.violations.length === 0) return undefined;
  const violationIn = ({ violations }: Trial, name = checker) => violations.find((one) => one.checker === name);
  const kind = options.keepsKind || sought ? failureIn(first)?.kind : undefined;
  const isProgram = runsPrograms(request);
  const stopsAtCrash = checker === crashChecker || (isProgram && violationIn(first, crashChecker) !== undefined);
  const whole: Schedule = { ...original, ...(stopsAtCrash && { stopsAtCrash }) };
  const cut = endingAt(whole, defined(violationIn(first), 'the primary checker has a violation').atMs);
  const { schedule, ...search } = await (isProgram ? shrinkQuickly : shrink)({
    starts: cut === undefined ? [whole] : [{ ...cut, final: checker !== crashChecker }, whole],
    stages,
    maxRuns: maxRuns ?? defaultShrinkLimits.runs,
    maxRunsWithoutProgress:
      isProgram && maxRuns === undefined ? defaultShrinkLimits.runsOfProgramsWithoutProgress : undefined,
    parallelRuns: runner.threads,
    signal,
    async fails(candidate) {
      try {
        const trial = await runner.trial(
          { ...jobOf(candidate), ...(kind === undefined && { verdictOnly: true }) },
          signal,
        );
        return violationIn(trial) !== undefined && (kind === undefined || failureIn(trial)?.kind === kind);
      } catch (error) {
        // A smaller run may lead a program to something that the runtime refuses.
        if (error instanceof UsageError || signal.aborted) return false;
        throw error;
      }
    },
    onSmaller: (smaller, runs) => options.onSmaller?.(sizeOf(smaller), runs),
  });
  // If the failure does not reproduce from its schedule, report the original run.
  const again = schedule && (await runner.trial(jobOf(schedule), new AbortController().signal));
  const [last, smallest] = again && violationIn(again) ? [again, schedule] : [first, whole];
  const { why } = defined(violationIn(last), 'the reported trial has the violation');
  const { headline = why, story = [] } = failureIn(last) ?? {};
  const sentence = (failureIn(last) === last.diagnosis && last.diagnosis?.sentence) || '';
  const cause =
    last === again
      ? await causeOf(smallest, (candidate) => runner.trial({ ...jobOf(candidate), verdictOnly: true }, signal), signal)
      : undefined;
  return {
    ...(cause !== undefined && { cause }),
    checker,
    why,
    headline,
    sentence,
    from: sizeOf(whole),
    to: sizeOf(smallest),
    ...search,
    schedule: smallest,
    story: formatStory(story),
    digest: last.digest,
  };
}

const seedsWithoutCompanions = 8;

/** Empty for a run without any. Their absence changes the timing, so several seeds are tried. */
function withoutCompanions(schedule: Schedule): Schedule[] {
  if (companionsIn(schedule.request).length === 0) return [];
  return Array.from({ length: seedsWithoutCompanions }, (_, replay) => variantOf(withCompanions(schedule), replay));
}

/** Replays the schedule without each kind of fault in turn. */
async function causeOf(
  schedule: Schedule,
  replay: (candidate: Schedule) => Promise<Trial>,
  signal: AbortSignal,
): Promise<string | undefined> {
  // The progress test injects faults of its own.
  if (schedule.progressTest) return undefined;
  if (schedule.actions.length === 0) return 'It needs no fault.';
  const needed: string[] = [];
  for (const [fault, own] of Map.groupBy(schedule.actions, basicFaultOf)) {
    if (signal.aborted) return undefined;
    const actions = schedule.actions.filter((action) => !own.includes(action));
    const trial = await replay({ ...schedule, actions }).catch((error: unknown) => {
      if (!(error instanceof UsageError || signal.aborted)) throw error;
    });
    if (trial?.violations.length === 0) needed.push(fault);
  }
  if (needed.length === 0 || signal.aborted) return undefined;
  return `Cause: ${formatList(needed)}. A replay without ${needed.length === 1 ? 'it' : 'any one of them'} has no violation.`;
}

const jobOf = (schedule: Schedule): TrialJob => ({ kind: 'trial', request: schedule.request, schedule });
