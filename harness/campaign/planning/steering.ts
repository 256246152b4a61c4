/** Adapts the next run of a search to the time that is left, and to what the earlier runs have reached. */
import { type FaultSpec, walkBaseFaults, walkName } from '../../../nemesis/fault-list.ts';
import { shuffled, stream } from '../../../nemesis/random.ts';
import type { RunPlan } from '../../run/plan.ts';
import type { Reached } from '../../store/reached.ts';
import { defined } from '../../support/defined.ts';
import { type Overheads, overheadsAt } from '../pace/estimate.ts';
import type { Pace } from '../pace/pace.ts';
import { type CampaignOverrides, plansOf } from './campaign-file.ts';
import { type DefaultRun, isWalk, matrixOf } from './default-matrix.ts';
import { Exploration } from './exploration.ts';

/** A cluster that takes longer gets no run without faults, since the next one would show the same bugs too much later. */
const maxStartForCalmMs = 10_000;

/** A run of the search, fitted to its pace. */
export interface SearchRun {
  readonly drawn: DefaultRun;
  readonly plan: RunPlan;
}

export class Steering {
  readonly #overrides: CampaignOverrides;
  readonly #pace: Pace | undefined;
  readonly #exploration: Exploration;

  constructor(overrides: CampaignOverrides, seed: number, pace: Pace | undefined) {
    this.#overrides = overrides;
    this.#pace = pace;
    this.#exploration = new Exploration(seed);
  }

  learn(reached: Reached): void {
    this.#exploration.add(reached);
  }

  /** Whether the run is worth its start, and can end in time. */
  fits({ drawn, plan }: SearchRun, leftMs: number): boolean {
    const overheads = this.#overheadsOf(plan);
    if (drawn.purpose === 'calm' && overheads.beforeLoadMs > maxStartForCalmMs) return false;
    const loadMs = this.#isElastic(drawn) ? shortestMs(overheads) : plan.timeLimitMs;
    return overheads.beforeLoadMs + loadMs + overheads.afterLoadMs <= leftMs;
  }

  /** How long after its start the load of the run must be over. */
  loadWithinMs(plan: RunPlan, leftMs: number): number {
    return Math.max(0, Math.round(leftMs - this.#overheadsOf(plan).afterLoadMs));
  }

  /** For a run that starts now. The last walks are shorter or longer than usual, so that they end with the campaign. */
  steer({ drawn, plan }: SearchRun, leftMs: number): RunPlan {
    if (!isWalk(drawn)) return plan;
    const overheads = this.#overheadsOf(plan);
    const aroundMs = overheads.beforeLoadMs + overheads.afterLoadMs;
    const isLast = leftMs < 2 * aroundMs + plan.timeLimitMs + shortestMs(overheads);
    const limitMs = isLast && this.#isElastic(drawn) ? leftMs - aroundMs : plan.timeLimitMs;
    const variant = this.#exploration.variantFor(drawn.purpose, plan.nodes.length);
    const faults = provable(drawn, plan.seed, overheads, this.#isElastic(drawn) ? limitMs / 2 : Infinity);
    const steered = {
      ...drawn,
      faults: faults.map((fault) => (fault.name === walkName ? { ...fault, variant } : fault)),
      load: { ...drawn.load, 'time-limit': `${Math.floor(limitMs / 1000)}s` },
    };
    const [result] = plansOf(matrixOf(steered, this.#overrides), plan.seed, this.#overrides);
    return defined(result, 'the matrix of a drawn run has one run');
  }

  #isElastic(drawn: DefaultRun): boolean {
    return isWalk(drawn) && this.#overrides.settings?.['time-limit'] === undefined;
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
