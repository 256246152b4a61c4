/**
 * A random walk over the states of a cluster. The faults that it uses have each been proven alone, so it measures
 * nothing, and moves from one fault to the next without healing. Its unit of time is a failover of the system.
 */

import type { CapabilityName } from '../actions/definition.ts';
import { defaultRhythm, type Fault, proven, type Stage, unproven } from '../fault.ts';
import { walkName } from '../fault-list.ts';
import type { FaultFactory, FaultSettings } from '../faults/kind.ts';
import { maxFailoverMs } from '../faults/succession.ts';
import { repair } from '../heal-all.ts';
import { intBetween, stream } from '../random.ts';
import { scenarios } from '../scenarios/catalogue.ts';
import { faultOf, type Scenario } from '../scenarios/scenario.ts';
import { canStep, Episodes, openingStep, type WalkLog } from './episodes.ts';
import { canDepose, measureFailover } from './failover.ts';
import { electingGroups } from './focus.ts';
import { Walker } from './walker.ts';

export const walkSummary =
  "moves among the other listed faults without healing, timed by the system's failovers; with :scenarios, runs those that apply";

type FaultsByCapability = Readonly<Partial<Record<CapabilityName, readonly string[]>>>;

const ofAnyWalk: FaultsByCapability = {
  partitioning: ['partition'],
  processes: ['kill', 'pause'],
  power: ['power'],
  linkQualities: ['link'],
  disks: ['slow-disk'],
  administration: ['admin'],
  membership: ['membership'],
};
const ofSteps: FaultsByCapability = {
  ...ofAnyWalk,
  processes: ['kill', 'pause', 'graceful-restart'],
  connections: ['lost-reply'],
  fileDamage: ['damage'],
};
/** Without clocks: the one scenario that uses them slows a clock by more than any lease allows. */
const ofScenarios: FaultsByCapability = { ...ofAnyWalk, dataLoss: ['data-loss'] };

/** The unit of a system without a leader, and the failover for which the scenarios were written. */
const usualUnitMs = 500;
const minUnitMs = 150;
/** The walk waits for a failover for a third of its time, within these limits, or longer for one that is promised. */
const minFailoverWaitMs = 5000;
const maxFailoverWaitMs = 30_000;
/** After this many units without service, the walk heals the cluster. */
const maxOutage = 6;

type WalkTarget = { readonly seed: number };

/** With `firstScenario`, it runs scenarios instead of steps. `others` are the faults that it may drive. For one run. */
export function randomWalk(
  firstScenario: number | undefined,
  others: readonly Fault[],
  settings: Partial<FaultSettings> = {},
): Fault<WalkTarget> {
  const { progressMs = Infinity, isExcluded, promisesFailover = false, failoverMs: expectedMs } = settings;
  const usesScenarios = firstScenario !== undefined;
  const table = usesScenarios ? ofScenarios : ofSteps;
  // A reference system has its own faults under the names of those that damage files.
  const damaging = usesScenarios || !settings.pluggedIn ? [] : others.filter(({ damage }) => damage !== undefined);
  const driven = others.filter((fault) => Object.values(table).flat().includes(fault.name) || damaging.includes(fault));
  const log: WalkLog = { steps: {}, errors: [] };
  let episodes: Episodes | undefined;
  const hasStepped = (): boolean => Object.keys(log.steps).some((name) => name !== openingStep);
  let unitMs = expectedMs ?? usualUnitMs;
  const walkerOn = (stage: Stage, seed: number): Walker => {
    const possible = driven.filter((fault) => fault.possible(stage.cluster) === true && !isExcluded?.(fault.name));
    const faults = possible.map(({ name }) => name);
    const damages = possible.flatMap((fault) => (damaging.includes(fault) ? (fault.damage ?? []) : []));
    return new Walker(stage, { random: stream(seed, walkName), faults, damages, unitMs });
  };
  return {
    name: walkName,
    summary: walkSummary,
    rhythm: defaultRhythm,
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
      const walker = walkerOn({ ...stage, cluster }, seed);
      episodes = new Episodes(walker, log, Math.min(maxOutage * unitMs, progressMs / 4));
      // A repair of the members would add each node again.
      const usual = capabilitiesOf(walker, table).filter((name) => name !== 'membership' && name !== 'dataLoss');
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
        const scenario =
          (await cast?.findLeader()) && !isFruitless ? applicable[episode % applicable.length] : undefined;
        used = scenario?.needs ?? usual;
        if (cast === undefined || scenario === undefined) await episodes.next(!usesScenarios, random);
        else await episodes.attempt(cast, scenario.name, () => play(scenario, cast));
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

/** `parseNemesis` gives it the other faults. */
export const walkFactory: FaultFactory = {
  name: walkName,
  variants: ['scenarios'],
  make: () => randomWalk(undefined, []),
  syntax: {
    examples: `${walkName}:scenarios:7 skips seven scenarios at first`,
    parse: (args) => (firstScenarioIn(args) === undefined ? undefined : randomWalk(undefined, [])),
  },
};

export function firstScenarioIn(args: readonly string[]): number | undefined {
  const match = /^scenarios(?::(\d{1,9}))?$/.exec(args.join(':'));
  return match === null ? undefined : Number(match[1] ?? 0);
}

const capabilitiesOf = (walker: Walker, table: FaultsByCapability): readonly CapabilityName[] =>
  (Object.keys(table) as CapabilityName[]).filter((name) => table[name]?.some((fault) => walker.has(fault)));

const applies = (scenario: Scenario, walker: Walker): boolean =>
  !scenario.leaderless &&
  scenario.needs.every((need) => ofScenarios[need]?.every((fault) => walker.has(fault))) &&
  faultOf(scenario).possible(walker.stage.cluster) === true;

async function play(scenario: Scenario, walker: Walker): Promise<void> {
  const { failoverMs } = scenario;
  const timeScale = failoverMs === undefined ? Math.max(0.6, walker.unitMs / usualUnitMs) : walker.unitMs / failoverMs;
  const context = walker.context([walker.leader, ...walker.followers()], timeScale);
  await scenario.steps(context);
  await context.sleep(scenario.observeMs);
}
