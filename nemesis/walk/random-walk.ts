/**
 * A random walk over the states of a cluster. The faults that it uses have each been proven alone, so it measures
 * nothing, and moves from one fault to the next without healing. Its unit of time is a failover of the system.
 */

import type { CapabilityName } from '../actions/definition.ts';
import { defaultTiming, type Fault, proven, type Stage, unproven } from '../fault.ts';
import { walkName } from '../fault-list.ts';
import type { FaultFactory, FaultSettings } from '../faults/kind.ts';
import { maxFailoverMs } from '../faults/succession.ts';
import { repair } from '../heal-all.ts';
import { intBetween, stream } from '../random.ts';
import { scenarios } from '../scenarios/catalogue.ts';
import type { StepRecorder } from '../step.ts';
import { canStep, Episodes, openingStep, type WalkLog } from './episodes.ts';
import { canDepose, measureFailover } from './failover.ts';
import { electingGroups } from './focus.ts';
import { scenariosIn, takeRound } from './recipe-rounds.ts';
import type { RecipeStep } from './recipe-steps.ts';
import { applies, type FaultsByCapability, ofScenarios, ofSteps, playScenario, usualUnitMs } from './scenario-steps.ts';
import { StepTally } from './step-tally.ts';
import { scenariosVariant, type WalkVariant, walkVariantIn } from './variant.ts';
import { Walker } from './walker.ts';

export const walkSummary =
  "moves among the other listed faults without healing, timed by the system's failovers; with :scenarios, runs those that apply; with :steps, repeats the given steps";

const minUnitMs = 150;
/** The walk waits for a failover for a third of its time, within these limits, or longer for one that is promised. */
const minFailoverWaitMs = 5000;
const maxFailoverWaitMs = 30_000;
/** After this many units without service, the walk heals the cluster. */
const maxOutage = 6;

type WalkTarget = { readonly seed: number };

/** `others` are the faults that it may drive. For one run. */
export function randomWalk(
  variant: WalkVariant | undefined,
  others: readonly Fault[],
  settings: Partial<FaultSettings> = {},
): Fault<WalkTarget> {
  const { progressMs = Infinity, isExcluded, promisesFailover = false, failoverMs: expectedMs } = settings;
  const { recipe, firstScenario, preferred = [] } = variant ?? {};
  const leaseMs = settings.hasLeases ? settings.leaseMs : undefined;
  const servers = settings.statelessNodes;
  const usesScenarios = firstScenario !== undefined || scenariosIn(recipe ?? []).length > 0;
  const table = usesScenarios ? ofScenarios : ofSteps;
  // A reference system has its own faults under the names of those that damage files.
  const damaging = usesScenarios || !settings.pluggedIn ? [] : others.filter(({ damage }) => damage !== undefined);
  const driven = others.filter((fault) => Object.values(table).flat().includes(fault.name) || damaging.includes(fault));
  const tally = new StepTally(preferred);
  const log: WalkLog = { steps: {}, tally: tally.counts, ...(preferred.length > 0 && { preferred }), errors: [] };
  let episodes: Episodes | undefined;
  const hasStepped = (): boolean => Object.keys(log.steps).some((name) => recipe !== undefined || name !== openingStep);
  let unitMs = expectedMs ?? usualUnitMs;
  const walkerOn = (stage: Stage, seed: number): Walker => {
    const possible = driven.filter((fault) => fault.possible(stage.cluster) === true && !isExcluded?.(fault.name));
    const faults = possible.map(({ name }) => name);
    const damages = possible.flatMap((fault) => (damaging.includes(fault) ? (fault.damage ?? []) : []));
    const random = stream(seed, walkName);
    return new Walker(stage, { random, faults, damages, unitMs, leaseMs, servers, maxQuietMs: progressMs / 8 });
  };
  return {
    name: walkName,
    summary: walkSummary,
    timing: defaultTiming,
    drives: driven.map(({ name }) => name),
    goal: { isReached: (stage, { seed }) => hasStepped() || !canStep(walkerOn(stage, seed)) },
    possible: () => true,
    aim: ({ random }) => ({ seed: intBetween(random, 0, 2 ** 31) }),

    async inject(stage, { seed }) {
      const { turnMs = 0, overtimeMs = 0 } = stage;
      const walker = walkerOn(stage, seed).forEpisode(electingGroups(stage.cluster)[0]);
      const isDue = promisesFailover && stage.hadLeader === true && canDepose(walker);
      const waitMs = Math.max(
        Math.min(maxFailoverWaitMs, Math.max(minFailoverWaitMs, turnMs / 3)),
        isDue ? Math.min(maxFailoverMs, overtimeMs / 3) : 0,
        Math.min(3 * (expectedMs ?? 0), (turnMs + overtimeMs) / 2),
      );
      const failoverMs = await measureFailover(walker, waitMs, isDue ? waitMs : 2 * usualUnitMs);
      if (isDue && failoverMs === undefined) log.missedFailover = true;
      // One unlucky election must not slow down the whole walk.
      const maxUnitMs = Math.min(waitMs, 1.5 * (expectedMs ?? Infinity));
      unitMs = Math.round(Math.max(minUnitMs, Math.min(maxUnitMs, failoverMs ?? unitMs)));
      const basis = failoverMs === undefined ? 'no failover was seen' : `a failover took ${Math.round(failoverMs)} ms`;
      return proven(`${basis}, so the unit of time is ${unitMs} ms`, { unitMs });
    },

    async hold(stage, { seed }) {
      const cluster = stage.steps?.inStep(() => episodes?.step) ?? stage.cluster;
      const steps = recipe && stage.steps ? countingElections(stage.steps, log) : stage.steps;
      const walker = walkerOn({ ...stage, cluster, steps }, seed);
      episodes = new Episodes(walker, log, tally, Math.min(maxOutage * unitMs, progressMs / 4));
      // A repair of the members would add each node again.
      const usual = capabilitiesOf(walker, table).filter((name) => name !== 'membership' && name !== 'dataLoss');
      if (recipe !== undefined) return repeat(recipe, { episodes, walker, seed, usual });
      let used: readonly CapabilityName[] = usual;
      const halfTimeMs = stage.time.nowMs() + (stage.turnMs ?? Infinity) / 2;
      for (let episode = firstScenario ?? 0; !stage.signal.aborted; episode++) {
        await episodes.recover(used);
        // Some systems follow none of the scenarios.
        const isFruitless = !hasStepped() && stage.time.nowMs() > halfTimeMs;
        const random = stream(seed, `episode ${episode}`);
        const groups = electingGroups(stage.cluster);
        const cast = usesScenarios ? walker.forEpisode(groups[episode % groups.length], 1, random) : undefined;
        const applicable = scenarios.filter((one) => cast && applies(one, cast) && !isExcluded?.(one.name));
        tally.offer(applicable.map(({ name }) => name));
        // Otherwise each walk of a search would go on with the same scenarios after its preferred ones.
        const inTurn = rotated(applicable, preferred.length > 0 ? seed : (firstScenario ?? 0));
        const scenario = (await cast?.findLeader()) && !isFruitless ? tally.nextScenario(inTurn) : undefined;
        used = scenario?.needs ?? usual;
        if (cast === undefined || scenario === undefined) await episodes.next(!usesScenarios, random);
        else await episodes.attempt(cast, scenario.name, () => playScenario(scenario, cast));
      }
    },

    async heal(stage, { seed }) {
      const walker = walkerOn(stage, seed);
      const used = capabilitiesOf(walker, table);
      await episodes?.end(walker, used);
      const failures = await repair(stage.cluster, used);
      const taken = Object.values(log.steps).reduce((sum, count) => sum + count, 0);
      return failures.length === 0
        ? proven(`healed after ${taken} steps`, { ...log })
        : unproven(failures.join('; '), { ...log });
    },
  };
}

const rotated = <Item>(items: readonly Item[], by: number): Item[] => [
  ...items.slice(by % items.length),
  ...items.slice(0, by % items.length),
];

const countingElections = (steps: StepRecorder, log: WalkLog): StepRecorder => ({
  inStep: (stepNow) => steps.inStep(stepNow),
  elected(election, waitedMs) {
    log.elections = (log.elections ?? 0) + 1;
    steps.elected(election, waitedMs);
  },
});

interface Repetition {
  readonly episodes: Episodes;
  readonly walker: Walker;
  readonly seed: number;
  /** The capabilities whose faults any recovery heals. */
  readonly usual: readonly CapabilityName[];
}

async function repeat(recipe: readonly RecipeStep[], { episodes, walker, seed, usual }: Repetition): Promise<void> {
  const used = [...new Set([...usual, ...scenariosIn(recipe).flatMap(({ needs }) => needs)])];
  const recover = (): Promise<void> => episodes.recover(used);
  for (let round = 0; !walker.stage.signal.aborted; round++)
    await takeRound(recipe, {
      episodes,
      walker,
      random: stream(seed, `round ${round}`),
      isFirst: round === 0,
      recover,
    });
}

/** `parseNemesis` gives it the other faults. */
export const walkFactory: FaultFactory = {
  name: walkName,
  variants: [scenariosVariant],
  make: () => randomWalk(undefined, []),
  syntax: {
    examples: `${walkName}:prefer:hold-messages favors a step, ${walkName}:scenarios:figure-8 begins with a scenario, and ${walkName}:steps:depose-leaders:restart repeats two steps`,
    parse: (args) => (walkVariantIn(args) === undefined ? undefined : randomWalk(undefined, [])),
  },
};

const capabilitiesOf = (walker: Walker, table: FaultsByCapability): readonly CapabilityName[] =>
  (Object.keys(table) as CapabilityName[]).filter((name) => table[name]?.some((fault) => walker.has(fault)));
