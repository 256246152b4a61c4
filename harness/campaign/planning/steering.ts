/** Adapts the next run of a search to the time that is left, and to what the earlier runs have reached. */
import { type FaultSpec, walkBaseFaults, walkName } from '../../../nemesis/fault-list.ts';
import { shuffled, stream } from '../../../nemesis/random.ts';
import type { RunPlan } from '../../run/plan.ts';
import { worstClassOf } from '../../store/doubts.ts';
import { defined } from '../../support/defined.ts';
import { type Overheads, overheadsAt } from '../pace/estimate.ts';
import { fitToPace } from '../pace/fit.ts';
import type { Pace } from '../pace/pace.ts';
import type { CampaignRun } from '../record/record.ts';
import { judgedWorkloads } from '../record/workloads.ts';
import { type CampaignOverrides, plansOf } from './campaign-file.ts';
import { type DefaultRun, type DefaultWalk, isWalk, matrixOf } from './default-matrix.ts';
import { Exploration } from './exploration.ts';
import { basicRuns } from './opening-runs.ts';

/** The share of the time for the runs without faults. The runs after them show the same bugs, only less clearly. */
const calmShare = 1 / 7;

/** A system that cannot start, or a broken machine, would otherwise fail in the same way until the time is over. */
const maxErrorsInARow = 3;

/** A run of the search, fitted to its pace. */
export interface SearchRun {
  readonly drawn: DefaultRun;
  readonly plan: RunPlan;
}

export class Steering {
  readonly #overrides: CampaignOverrides;
  readonly #pace: Pace | undefined;
  readonly #exploration: Exploration;
  /** They make up for thin runs, and take the places of the next walks. */
  readonly #repetitions: DefaultRun[] = [];
  #calmMs = 0;
  #errorsInARow = 0;

  constructor(overrides: CampaignOverrides, seed: number, pace: Pace | undefined) {
    this.#overrides = overrides;
    this.#pace = pace;
    this.#exploration = new Exploration(seed);
  }

  /** Once this is true, it stays true. */
  get hasGivenUp(): boolean {
    return this.#errorsInARow >= maxErrorsInARow;
  }

  /** A thin run is repeated once. Thin companions of the opening get a cluster in which they have more of the load. */
  learn(drawn: DefaultRun, entry: CampaignRun): void {
    if (!this.hasGivenUp) this.#errorsInARow = entry.verdict === 'error' ? this.#errorsInARow + 1 : 0;
    if (entry.reached !== undefined) this.#exploration.add(entry.reached);
    if (drawn.purpose === 'calm' || drawn.isHurried) return;
    const { companions = [], main = [] } = Object.groupBy(judgedWorkloads({ runs: [entry] }).filter(isThin), (one) =>
      one.isCompanion ? 'companions' : 'main',
    );
    if (main.length > 0 && !drawn.isRepetition)
      this.#repetitions.push({ ...drawn, companions: [], isRepetition: true });
    if (drawn.purpose !== 'basic') return;
    const workloads = companions.map(({ workload }) => workload);
    for (const run of basicRuns(this.#overrides, workloads))
      this.#repetitions.push(fitToPace(run, this.#pace, this.#overrides));
  }

  /** Whether the run, or a repetition in its place, is worth its start and can end in time. */
  fits(run: SearchRun, leftMs: number): boolean {
    if (this.hasGivenUp) return false;
    if (run.drawn.purpose === 'calm') return this.#calmMs + this.#lengthMsOf(run.plan) <= calmShare * leftMs;
    return this.#canEnd(run, leftMs) || this.#repetitionFor(run, leftMs) !== undefined;
  }

  /** How long after its start the load of the run must be over. */
  loadWithinMs(plan: RunPlan, leftMs: number): number {
    return Math.max(0, Math.round(leftMs - this.#overheadsOf(plan).afterLoadMs));
  }

  /** The run that starts now in the place of this one. */
  steer(planned: SearchRun, leftMs: number): SearchRun {
    const repetition = this.#repetitionFor(planned, leftMs);
    if (repetition !== undefined) this.#repetitions.shift();
    const { drawn, plan } = repetition ?? planned;
    if (drawn.purpose === 'calm') this.#calmMs += this.#lengthMsOf(plan);
    if (drawn.purpose === 'calm' || drawn.purpose === 'basic') return { drawn, plan };
    const isLast =
      leftMs < this.#expectedMsOf(drawn, plan) + this.#lengthMsOf(plan, shortestMs(this.#overheadsOf(plan)));
    // Late faults and missing evidence can take as long again as the limit.
    const isHurried = isLast || leftMs < this.#lengthMsOf(plan, 2 * plan.timeLimitMs);
    const fitted = isWalk(drawn) ? this.#fittedWalk(drawn, plan, isLast ? leftMs : undefined) : drawn;
    return this.#withPlan({ ...fitted, isHurried }, plan.seed);
  }

  #repetitionFor({ drawn, plan }: SearchRun, leftMs: number): SearchRun | undefined {
    const [next] = this.#repetitions;
    const run = next && isWalk(drawn) ? this.#withPlan(next, plan.seed) : undefined;
    return run && this.#canEnd(run, leftMs) ? run : undefined;
  }

  /** The last walks are shorter or longer than usual, so that they end after `lastMs`. */
  #fittedWalk(drawn: DefaultWalk, plan: RunPlan, lastMs: number | undefined): DefaultRun {
    const variant = (): string | undefined => this.#exploration.variantFor(drawn.purpose, plan.nodes.length);
    const faults = drawn.faults.map((fault) => (fault.name === walkName ? { ...fault, variant: variant() } : fault));
    if (lastMs === undefined || !this.#isElastic(drawn)) return { ...drawn, faults };
    const limitMs = lastMs - this.#lengthMsOf(plan, 0);
    return {
      ...drawn,
      faults: provable(faults, plan.seed, this.#overheadsOf(plan), limitMs / 2),
      load: { ...drawn.load, 'time-limit': `${Math.floor(limitMs / 1000)}s` },
    };
  }

  #withPlan(drawn: DefaultRun, seed: number): SearchRun {
    const [plan] = plansOf(matrixOf(drawn, this.#overrides), seed, this.#overrides);
    return { drawn, plan: defined(plan, 'the matrix of a drawn run has one run') };
  }

  #canEnd({ drawn, plan }: SearchRun, leftMs: number): boolean {
    return this.#lengthMsOf(plan, this.#isElastic(drawn) ? shortestMs(this.#overheadsOf(plan)) : undefined) <= leftMs;
  }

  #isElastic(drawn: DefaultRun): boolean {
    return isWalk(drawn) && this.#overrides.settings?.['time-limit'] === undefined;
  }

  /** The proofs of its faults postpone a walk. */
  #expectedMsOf(drawn: DefaultRun, plan: RunPlan): number {
    const faults = isWalk(drawn) ? drawn.faults.map(({ name }) => name) : [];
    return this.#lengthMsOf(plan) + proofsMs(faults, this.#overheadsOf(plan));
  }

  #lengthMsOf(plan: RunPlan, loadMs = plan.timeLimitMs): number {
    const { beforeLoadMs, afterLoadMs } = this.#overheadsOf(plan);
    return beforeLoadMs + loadMs + afterLoadMs;
  }

  #overheadsOf({ request }: RunPlan): Overheads {
    return overheadsAt(this.#pace, request.speed);
  }
}

const isThin = ({ verdict, doubts = [] }: CampaignRun): boolean =>
  verdict === 'undecided' && worstClassOf(doubts) === 'thin';

const proofsMs = (faults: readonly string[], { proofMsOf }: Overheads): number =>
  faults.reduce((sum, fault) => sum + proofMsOf(fault), 0);

const shortestMs = (overheads: Overheads): number => proofsMs(walkBaseFaults, overheads) + overheads.minWalkMs;

/** The faults that can be proven within `ms`. The basic ones always stay, and the seed chooses among the others. */
function provable(faults: readonly FaultSpec[], seed: number, overheads: Overheads, ms: number): FaultSpec[] {
  const others = faults.filter(({ name }) => name !== walkName && !walkBaseFaults.includes(name));
  const dropped = new Set<FaultSpec>();
  let leftMs = ms - proofsMs(walkBaseFaults, overheads);
  // A slow system may get only this walk, and no other fault shows a missing sync.
  const isPower = ({ name }: FaultSpec): number => Number(name === 'power');
  for (const fault of shuffled(stream(seed, 'provable faults'), others).sort((a, b) => isPower(b) - isPower(a))) {
    const proofMs = overheads.proofMsOf(fault.name);
    if (proofMs > leftMs) dropped.add(fault);
    else leftMs -= proofMs;
  }
  return faults.filter((fault) => !dropped.has(fault));
}
