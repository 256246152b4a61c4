/** The end of an attempt: its workloads are checked, control experiments doubt their findings, and the evidence is kept. */
import type { CompanionResult } from '../../store/run-record.ts';
import { describeDiskErrorOfRun } from '../../support/disk-errors.ts';
import { checkLimits, outcomeOf, type RunOutcome, type UncheckedRun } from '../check-run.ts';
import { companionResult, hasOwnProblem } from '../companions/results.ts';
import { writeCompanionVerdict } from '../companions/store.ts';
import type { Instrument, InstrumentedRun } from '../control/instruments.ts';
import { type Confirmation, confirmationOf } from '../control/normal-speed.ts';
import type { RunPlan } from '../plan.ts';
import { checkInterruptibly } from './interruptible-check.ts';

export interface Outcome extends RunOutcome {
  readonly confirmation?: Confirmation | undefined;
  /** The instrument that has caused the run's finding. */
  readonly blamed?: Instrument;
  /** The companions that have a problem of their own. Their directories still lack their records and the logs. */
  readonly ofCompanions?: readonly (Outcome & { readonly directory: string })[];
}

/** Resolves to the instrument that has caused the run's finding, if any. */
export type FindBlame = (run: InstrumentedRun) => Promise<{ instrument: Instrument; what: string } | undefined>;

interface Context extends Pick<InstrumentedRun, 'plan' | 'tracedCalls'> {
  readonly findBlame: FindBlame | undefined;
  readonly reportsEachCompanion: boolean;
  readonly newDirectory: (plan: RunPlan) => Promise<string>;
  /** Aborted by an interrupt, or by a full disk. */
  readonly signal: AbortSignal;
}

export async function conclude(unchecked: UncheckedRun, given: Context): Promise<Outcome> {
  const { runDirectory } = unchecked.state.options;
  const context = { ...given, findBlame: given.findBlame && oncePerKind(given.findBlame) };
  const main = await withEvidence(unchecked, await check(unchecked, context), runDirectory, context);
  if (unchecked.companions.length === 0) return main;

  const results: CompanionResult[] = [];
  const ofCompanions: (Outcome & { directory: string })[] = [];
  let { infrastructureError } = main;
  for (const companion of unchecked.companions) {
    const { plan } = companion.state.options;
    let outcome = await check(companion, context);
    const reported = context.reportsEachCompanion ? [] : [main, ...ofCompanions].map(({ verdict }) => verdict);
    const isOwn = hasOwnProblem(outcome.verdict, reported);
    try {
      if (isOwn) {
        const directory = await context.newDirectory(plan);
        outcome = await withEvidence(companion, outcome, directory, { ...context, plan });
        ofCompanions.push({ ...outcome, directory });
      }
      await writeCompanionVerdict(runDirectory, outcome);
    } catch (error) {
      infrastructureError ??= diskErrorOf(error, unchecked);
    }
    results.push(companionResult(outcome, isOwn));
  }
  const record = { ...main.record, companions: results };
  return { ...main, record, ofCompanions, ...(infrastructureError !== undefined && { infrastructureError }) };
}

async function check(run: UncheckedRun, { signal }: Context): Promise<RunOutcome> {
  using _ = run.state.options.waits?.block('the checkers', checkLimits.timeMs);
  return await checkInterruptibly(() => outcomeOf(run), signal);
}

/** One defect often shows alike in many workloads of a cluster, and each experiment takes several runs. */
function oncePerKind(findBlame: FindBlame): FindBlame {
  const results = new Map<string, ReturnType<FindBlame>>();
  return (run) => {
    const { diagnosis, doubts } = run.verdict;
    const kind = JSON.stringify([diagnosis?.kind ?? doubts[0]?.kind, diagnosis?.expected]);
    const result = results.get(kind) ?? findBlame(run);
    results.set(kind, result);
    return result;
  };
}

/** Keeps the evidence of a violation, unless an instrument has caused it. */
async function withEvidence(
  unchecked: UncheckedRun,
  outcome: RunOutcome,
  directory: string,
  context: Context,
): Promise<Outcome> {
  const { state, observations } = unchecked;
  const { driver, violationRecorder, plan: used } = state.options;
  const instrumented = { ...outcome, plan: context.plan, network: state.network, tracedCalls: context.tracedCalls };
  // A script's finding has a known cause.
  const blame = state.isVirtualTime || driver.isScripted ? undefined : await context.findBlame?.(instrumented);
  if (blame !== undefined) {
    const incidents = [...observations.incidents, { kind: 'distortion' as const, what: blame.what }];
    return {
      ...(await check({ ...unchecked, observations: { ...observations, incidents } }, context)),
      blamed: blame.instrument,
    };
  }
  try {
    if (outcome.verdict.verdict === 'violation')
      await violationRecorder?.store(directory, used.system, outcome.verdict, state.exchanges);
    return driver.replayed === undefined ? { ...outcome, confirmation: confirmationOf(unchecked, outcome) } : outcome;
  } catch (error) {
    return { ...outcome, infrastructureError: outcome.infrastructureError ?? diskErrorOf(error, unchecked) };
  }
}

/** A full disk must not hide a verdict. @throws any other error */
function diskErrorOf(error: unknown, { state }: UncheckedRun): string {
  const message = describeDiskErrorOfRun(error, state.options.storeDirectory);
  if (message === undefined) throw error;
  return message;
}
