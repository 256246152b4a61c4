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
/** How often a workload may be the main one of a run that lacks evidence, before the search gives up on it. */
const maxThinRuns = 2;

/** A run of the search, fitted to its pace. */
export interface SearchRun {
  readonly drawn: DefaultRun;
  readonly plan: RunPlan;
}

export class Steering {
  readonly #overrides: CampaignOverrides;
  readonly #pace: Pace | undefined;
  readonly #exploration: Exploration;
  /** The workloads that had too few operations under the basic faults. */
  #lacking: string[] = [];
  readonly #thinMains: string[] = [];
  #calmMs = 0;

  constructor(overrides: CampaignOverrides, seed: number, pace: Pace | undefined) {
    this.#overrides = overrides;
    this.#pace = pace;
    this.#exploration = new Exploration(seed);
  }

  learn(drawn: DefaultRun, entry: CampaignRun): void {
    if (entry.reached !== undefined) this.#exploration.add(entry.reached);
    if (drawn.purpose !== 'basic') return;
    for (const { workload, verdict, doubts = [], isCompanion } of judgedWorkloads({ runs: [entry] })) {
      if (verdict !== 'undecided' || worstClassOf(doubts) !== 'thin') continue;
      if (!isCompanion) this.#thinMains.push(workload);
      if (this.#thinMains.filter((name) => name === workload).length < maxThinRuns) this.#lacking.push(workload);
    }
  }

  /** Whether the run is worth its start, and can end in time. */
  fits({ drawn, plan }: SearchRun, leftMs: number): boolean {
    if (drawn.purpose === 'calm') return this.#calmMs + this.#lengthMsOf(plan) <= calmShare * leftMs;
    return this.#lengthMsOf(plan, this.#isElastic(drawn) ? shortestMs(this.#overheadsOf(plan)) : undefined) <= leftMs;
  }

  /** How long after its start the load of the run must be over. */
  loadWithinMs(plan: RunPlan, leftMs: number): number {
    return Math.max(0, Math.round(leftMs - this.#overheadsOf(plan).afterLoadMs));
  }

  /** The run that starts now in the place of this one. */
  steer(run: SearchRun, leftMs: number): SearchRun {
    if (run.drawn.purpose === 'calm') this.#calmMs += this.#lengthMsOf(run.plan);
    if (!isWalk(run.drawn)) return run;
    const drawn = this.#repetition() ?? this.#fittedWalk(run.drawn, run.plan, leftMs);
    const [plan] = plansOf(matrixOf(drawn, this.#overrides), run.plan.seed, this.#overrides);
    return { drawn, plan: defined(plan, 'the matrix of a drawn run has one run') };
  }

  /** With fewer workloads in the cluster, each gets more of the load. */
  #repetition(): DefaultRun | undefined {
    const [run] = basicRuns(this.#overrides, this.#lacking);
    if (run === undefined) return undefined;
    this.#lacking = this.#lacking.filter((name) => name !== run.workload && !run.companions?.includes(name));
    return fitToPace(run, this.#pace, this.#overrides);
  }

  /** The last walks are shorter or longer than usual, so that they end with the campaign. */
  #fittedWalk(drawn: DefaultWalk, plan: RunPlan, leftMs: number): DefaultRun {
    const overheads = this.#overheadsOf(plan);
    const isElastic = this.#isElastic(drawn);
    const isLast = leftMs < this.#lengthMsOf(plan) + this.#lengthMsOf(plan, shortestMs(overheads));
    const limitMs = isLast && isElastic ? leftMs - this.#lengthMsOf(plan, 0) : plan.timeLimitMs;
    const faults = provable(drawn, plan.seed, overheads, isElastic ? limitMs / 2 : Infinity);
    const variant = (): string | undefined => this.#exploration.variantFor(drawn.purpose, plan.nodes.length);
    return {
      ...drawn,
      faults: faults.map((fault) => (fault.name === walkName ? { ...fault, variant: variant() } : fault)),
      load: { ...drawn.load, 'time-limit': `${Math.floor(limitMs / 1000)}s` },
    };
  }

  #isElastic(drawn: DefaultRun): boolean {
    return isWalk(drawn) && this.#overrides.settings?.['time-limit'] === undefined;
  }

  #lengthMsOf(plan: RunPlan, loadMs = plan.timeLimitMs): number {
    const { beforeLoadMs, afterLoadMs } = this.#overheadsOf(plan);
    return beforeLoadMs + loadMs + afterLoadMs;
  }

  #overheadsOf({ request }: RunPlan): Overheads {
    return overheadsAt(this.#pace, request.speed !== undefined);
  }
}

const proofsMs = (faults: readonly string[], { proofMsOf }: Overheads): number =>
  faults.reduce((sum, fault) => sum + proofMsOf(fault), 0);

const shortestMs = (overheads: Overheads): number => proofsMs(walkBaseFaults, overheads) + overheads.minWalkMs;

/** The faults that can be proven within `ms`. The basic ones always stay, and the seed chooses among the others. */
function provable({ faults }: DefaultRun, seed: number, overheads: Overheads, ms: number): FaultSpec[] {
  const others = faults.filter(({ name }) => name !== walkName && !walkBaseFaults.includes(name));
  const dropped = new Set<FaultSpec>();
  let leftMs = ms - proofsMs(walkBaseFaults, overheads);
  for (const fault of shuffled(stream(seed, 'provable faults'), others)) {
    const proofMs = overheads.proofMsOf(fault.name);
    if (proofMs > leftMs) dropped.add(fault);
    else leftMs -= proofMs;
  }
  return faults.filter((fault) => !dropped.has(fault));
}
