/**
 * Decides whether the violations of a run are accepted findings. A message identifies its finding. Any other violation
 * must have a kind that the finding has shown, recur with only that finding's faults, and not recur without them. In doubt, it is new.
 */

import { join } from 'node:path';
import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import { isOwnFault } from '../../../nemesis/parse-nemesis.ts';
import { healStep } from '../../../nemesis/walk/recipe-steps.ts';
import { formatList } from '../../diagnosis/grammar.ts';
import { plan } from '../../run/plan.ts';
import { type Recipe, stepsOf, stepsUntil } from '../../run/recipe.ts';
import { failuresIn, type OtherFailure } from '../../store/diagnosis.ts';
import type { Doubt } from '../../store/doubts.ts';
import { readRunRecord } from '../../store/layout.ts';
import { files } from '../../store/names.ts';
import { readActions } from '../../store/read-actions.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { readSchedule } from '../../store/schedule-file.ts';
import { UsageError } from '../../support/errors.ts';
import { type CheckedRun, type Replayer, variantOf } from '../replay/attempts.ts';
import { isEvidenceOfAbsence } from '../replay/judge-replays.ts';
import { momentsOf } from '../replay/moments.ts';
import { RunParts } from '../replay/parts.ts';
import { windowsOf } from '../replay/removals.ts';
import { isKeptSuspect, isKnownByMessage, resembles, unexplainedBy, unknownMessage } from './accepted.ts';
import { doubtsAfterAccepting } from './accepted-doubts.ts';
import { faultsIn, withOnly, without } from './fault-subsets.ts';
import type { KeptFinding } from './kept-file.ts';
import { faultsOfTest, requiredFaults } from './test-faults.ts';

export interface NewFinding {
  /** The run itself, or a replay of it that shows the finding more clearly, and has no report yet. */
  readonly directory: string;
  /** At least one. */
  readonly failures: readonly OtherFailure[];
  readonly why: string;
  /** For a new kind or message: an accepted finding that could be the same bug. Only the user can decide that. */
  readonly mayBe?: string;
}

export interface Triage {
  /** The names of the accepted findings that the run shows. */
  readonly accepted: readonly string[];
  readonly newFinding?: NewFinding;
  /** Those that the accepted findings leave. Empty if there is a new finding. */
  readonly doubts: readonly Doubt[];
}

export interface TriageOptions {
  readonly replayer: Replayer;
  readonly signal: AbortSignal;
  /** The run is a replay of this finding, so only another kind or message shows another bug. */
  readonly own?: KeptFinding | undefined;
}

export async function triage(
  run: CheckedRun,
  accepted: readonly KeptFinding[],
  options: TriageOptions,
): Promise<Triage> {
  const { directory, verdict } = run;
  const faults = await faultsOfRun(directory);
  const failures = failuresIn(verdict.diagnosis);
  const shown = accepted.filter((finding) =>
    failures.some((failure) => failure.messages !== undefined && resembles(failure, finding)),
  );
  const names = (): string[] => shown.map(({ name }) => name);
  const result = (newFinding: NewFinding): Triage => ({ accepted: names(), newFinding, doubts: [] });
  const [unknown, ...more] = unexplainedBy(accepted, verdict.diagnosis);
  if (unknown !== undefined) {
    const what = unknownMessage(unknown, accepted) === undefined ? 'kind of violation' : 'message';
    const why = `no accepted finding has this ${what}`;
    const mayBe = closestOf(accepted, failures, faults)?.name;
    return result({ directory, failures: [unknown, ...more], why, ...(mayBe !== undefined && { mayBe }) });
  }
  for (;;) {
    const open = unexplainedBy(shown, verdict.diagnosis);
    const failure = open.find((one) => accepted.some((finding) => resembles(one, finding))) ?? open[0];
    if (failure === undefined) break;
    const others = open.filter((one) => one !== failure);
    const found = await new Attribution(run, failure, accepted, options).find();
    if ('name' in found) shown.push(found);
    else return result({ directory, failures: [failure, ...others], ...found });
  }
  const rest = doubtsAfterAccepting(verdict, accepted, faults);
  return { accepted: [...names(), ...rest.accepted], doubts: rest.doubts };
}

/** Of the findings whose faults the run has, one that the run also shows, or else the one that needs the most. */
function closestOf(
  accepted: readonly KeptFinding[],
  failures: readonly OtherFailure[],
  faults: readonly string[],
): KeptFinding | undefined {
  const possible = accepted
    .filter((finding) => !isKeptSuspect(finding) && hasFaultsOf(finding, faults))
    .sort((a, b) => requiredFaults(b).length - requiredFaults(a).length);
  return possible.find((finding) => failures.some((failure) => resembles(failure, finding))) ?? possible[0];
}

const hasFaultsOf = (finding: KeptFinding, faults: readonly string[]): boolean =>
  requiredFaults(finding).every((fault) => faults.includes(fault));

function scheduleIn(directory: string): Schedule | Mismatch {
  try {
    return readSchedule(join(directory, files.schedule));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return { why: `it cannot be replayed: ${error.message}` };
  }
}

async function faultsOfRun(directory: string): Promise<string[]> {
  const schedule = await readActions(directory);
  return schedule === undefined ? [] : faultsIn(schedule);
}

async function ownFaultsOfRun(directory: string): Promise<string[]> {
  const read = await readRunRecord(directory);
  return read.ok ? read.record.faults.flatMap(({ name, proven }) => (proven > 0 && isOwnFault(name) ? name : [])) : [];
}

type Mismatch = Pick<NewFinding, 'why'> & Partial<NewFinding>;

/** The indexes of the windows around a violation that are replayed, until one shows it. See `windowsOf`. */
const triedWindows = [0, 1, 2, 3, 1, 3];
/** For each fault that a finding needs. */
const replaysWithoutFault = 2;
/** The steps of an episode. */
const minComparedSteps = 6;

/** Finds the accepted finding behind one failure, by replaying its run with fewer faults. */
class Attribution {
  readonly #run: CheckedRun;
  readonly #failure: OtherFailure;
  readonly #accepted: readonly KeptFinding[];
  readonly #options: TriageOptions;

  constructor(run: CheckedRun, failure: OtherFailure, accepted: readonly KeptFinding[], options: TriageOptions) {
    this.#run = run;
    this.#failure = failure;
    this.#accepted = accepted;
    this.#options = options;
  }

  async find(): Promise<KeptFinding | Mismatch> {
    const schedule = scheduleIn(this.#run.directory);
    if ('why' in schedule) return schedule;
    let mismatch: Mismatch = { why: 'no accepted finding has this kind of violation' };
    for (const finding of this.#accepted.filter((one) => resembles(this.#failure, one))) {
      const found = await this.#mismatchWith(finding, schedule);
      if (found === undefined) return finding;
      mismatch = found;
      if (mismatch.directory !== undefined) break;
    }
    return mismatch;
  }

  async #mismatchWith(finding: KeptFinding, schedule: Schedule): Promise<Mismatch | undefined> {
    const failures = failuresIn(this.#run.verdict.diagnosis);
    const hasOnlyItsKinds = failures.every(({ kind }) => finding.kinds.includes(kind));
    if (finding.name === this.#options.own?.name && hasOnlyItsKinds) return undefined;
    // A recipe without faults has nothing to compare, so replays must show that the run needs no fault either.
    if (finding.recipe !== undefined && requiredFaults(finding).length > 0)
      return this.#mismatchWithRecipe(finding, finding.recipe, schedule);
    const lacking = requiredFaults(finding).filter((fault) => !faultsIn(schedule).includes(fault));
    const relation = finding.needs.length > 0 ? 'needs' : 'is known only with';
    if (lacking.length > 0) return { why: `${finding.name} ${relation} ${formatList(lacking)}, which this run lacks` };
    const hasOtherFaults = schedule.actions.some((action) => !faultsOfTest(finding).includes(basicFaultOf(action)));
    return (hasOtherFaults ? await this.#withOnly(finding, schedule) : undefined) ?? this.#without(finding, schedule);
  }

  /** Replays rarely show such a finding. So the run must have taken the same steps, and must not fail without faults. */
  async #mismatchWithRecipe(finding: KeptFinding, recipe: Recipe, schedule: Schedule): Promise<Mismatch | undefined> {
    const { name } = finding;
    if (requiredFaults(finding).includes('all'))
      return { why: `it is not known which faults ${name} needs, so it explains no other run` };
    const lastMs = Math.max(...(await this.#moments(schedule)));
    const wanted = stepsOf(recipe).map((step) => step.name);
    const taken = stepsUntil(lastMs, schedule, Math.max(minComparedSteps, wanted.length)).map((step) => step.name);
    const actions = schedule.actions.filter(({ atMs }) => atMs <= lastMs);
    const faults = [
      ...faultsIn({ actions }),
      // A scenario acts through other faults than it names.
      ...actions.flatMap(({ fault }) => fault ?? []),
      ...(await ownFaultsOfRun(this.#run.directory)),
    ];
    const lacking =
      wanted.length > 0
        ? wanted.filter((step) => step !== healStep && !taken.includes(step))
        : requiredFaults(finding).filter((fault) => !faults.includes(fault));
    if (lacking.length > 0)
      return { why: `the recipe of ${name} has ${formatList(lacking)}, which did not precede this violation` };
    return this.#withoutFaults(finding, schedule);
  }

  async #withoutFaults(finding: KeptFinding, schedule: Schedule): Promise<Mismatch | undefined> {
    if (requiredFaults(finding).length === 0) return undefined;
    const replayed = await this.#replay(withOnly([], new RunParts(schedule).whole), 'without faults');
    if ('why' in replayed) return replayed;
    const isClean = replayed.shown.verdict === 'violation' || isEvidenceOfAbsence(replayed.shown);
    return isClean ? undefined : { why: `a replay without faults proved nothing: ${replayed.shown.why}` };
  }

  /** The finding's faults must be enough. */
  async #withOnly(finding: KeptFinding, schedule: Schedule): Promise<Mismatch | undefined> {
    const { name } = finding;
    const faults = faultsOfTest(finding);
    const description = faults.length === 0 ? 'without faults' : `with only ${formatList(faults)}`;
    const windows = await this.#windows(schedule);
    for (const [at, index] of triedWindows.entries()) {
      const window = windows[index] ?? schedule;
      const replayed = await this.#replay(variantOf(withOnly(faults, window), at), description);
      if ('why' in replayed) return replayed;
      if (failuresIn(replayed.shown.diagnosis).some((failure) => resembles(failure, finding))) return undefined;
    }
    return { why: `unlike ${name}, it did not recur in ${triedWindows.length} replays ${description}` };
  }

  /** The run must not fail without one of the finding's faults. */
  async #without(finding: KeptFinding, schedule: Schedule): Promise<Mismatch | undefined> {
    const { whole } = new RunParts(schedule);
    for (const fault of requiredFaults(finding)) {
      for (let at = 0; at < replaysWithoutFault; at++) {
        const replayed = await this.#replay(variantOf(without(fault, whole), at), `without ${fault}`);
        if ('why' in replayed) return replayed;
        if (replayed.shown.verdict !== 'violation' && !isEvidenceOfAbsence(replayed.shown))
          return { why: `a replay without ${fault} proved nothing: ${replayed.shown.why}` };
      }
    }
    return undefined;
  }

  async #moments(schedule: Schedule): Promise<number[]> {
    const read = await readRunRecord(this.#run.directory);
    const loadNs = (read.ok && read.record.phases.find(({ name }) => name === 'load')?.startNs) || 0;
    return momentsOf(this.#failure, schedule, loadNs);
  }

  async #windows(schedule: Schedule): Promise<(Schedule | undefined)[]> {
    const run = new RunParts(schedule);
    const rest = { run, removed: new Set([]), momentsMs: await this.#moments(schedule) };
    return windowsOf(rest, plan(run.whole.request).failoverMs).map(({ parts }) => run.without(new Set(parts)));
  }

  /** A replay is kept if it shows a violation that no accepted finding can have caused with its faults. */
  async #replay(schedule: Schedule, description: string): Promise<{ readonly shown: VerdictRecord } | Mismatch> {
    const { replayer, signal } = this.#options;
    const attempt = await replayer.replay(schedule, signal);
    if (attempt.outcome === 'interrupted')
      return { why: 'the command stopped before replays compared it with the accepted findings' };
    if (attempt.outcome === 'error') return { why: `a replay could not be run: ${attempt.why}` };
    const { directory, verdict } = attempt.run;
    const faults = faultsIn(schedule);
    const possible = this.#accepted.filter((finding) => isKnownByMessage(finding) || hasFaultsOf(finding, faults));
    const failures = unexplainedBy(possible, verdict.diagnosis);
    if (failures.length === 0) {
      await replayer.discard(attempt.run);
      return { shown: verdict };
    }
    const why = `it shows in a replay ${description}, where no accepted finding explains it`;
    const mayBe = closestOf(possible, failuresIn(verdict.diagnosis), faults)?.name;
    return { directory, failures, why, ...(mayBe !== undefined && { mayBe }) };
  }
}
