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
import { intBetween, pick, shuffled, stream } from '../random.ts';
import { scenarios } from '../scenarios/catalogue.ts';
import { ScenarioMissed } from '../scenarios/context.ts';
import { faultOf, type Scenario } from '../scenarios/scenario.ts';
import { canDepose, measureFailover } from './failover.ts';
import { type Step, slowDown, steps } from './steps.ts';
import { Walker } from './walker.ts';

export const walkSummary =
  "moves among the other listed faults without healing, timed by the system's failovers; with :scenarios, runs those that apply";

type FaultsByCapability = Readonly<Partial<Record<CapabilityName, readonly string[]>>>;

const ofSteps: FaultsByCapability = {
  partitioning: ['partition'],
  processes: ['kill', 'pause'],
  power: ['power'],
  linkQualities: ['link'],
  disks: ['slow-disk'],
  administration: ['admin'],
};
/** Without clocks: the one scenario that uses them slows a clock by more than any lease allows. */
const ofScenarios: FaultsByCapability = { ...ofSteps, membership: ['membership'], dataLoss: ['data-loss'] };

/** The unit of a system without a leader, and the failover for which the scenarios were written. */
const usualUnitMs = 500;
const minUnitMs = 150;
/** The walk waits for a failover for a third of its time, within these limits, or longer for one that is promised. */
const minFailoverWaitMs = 5000;
const maxFailoverWaitMs = 30_000;
const stepsPerEpisode = 6;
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
  const driven = others.filter(({ name }) => Object.values(table).flat().includes(name));
  const log: WalkLog = { steps: {}, errors: [] };
  const hasStepped = (): boolean => Object.keys(log.steps).length > 0;
  let unitMs = expectedMs ?? usualUnitMs;
  const walkerOn = (stage: Stage, seed: number): Walker => {
    const possible = driven
      .filter((fault) => fault.possible(stage.cluster) === true && !isExcluded?.(fault.name))
      .map(({ name }) => name);
    return new Walker(stage, stream(seed, walkName), possible, unitMs);
  };
  return {
    name: walkName,
    summary: walkSummary,
    rhythm: defaultRhythm,
    drives: driven.map(({ name }) => name),
    goal: { isReached: (stage, { seed }) => hasStepped() || possibleSteps(walkerOn(stage, seed)).length === 0 },
    possible: () => true,
    aim: ({ random }) => ({ seed: intBetween(random, 0, 2 ** 31) }),

    async inject(stage, { seed }) {
      const { turnMs = 0, overtimeMs = 0 } = stage;
      const walker = walkerOn(stage, seed);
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
      const walker = walkerOn(stage, seed);
      const applicable = usesScenarios
        ? scenarios.filter((one) => applies(one, walker) && !isExcluded?.(one.name))
        : [];
      const maxOutageMs = Math.min(maxOutage * unitMs, progressMs / 4);
      let used = capabilitiesOf(walker, ofSteps);
      const halfTimeMs = stage.time.nowMs() + (stage.turnMs ?? Infinity) / 2;
      for (let episode = firstScenario ?? 0; !stage.signal.aborted; episode++) {
        await recover(walker, used);
        // Some systems follow none of the scenarios.
        const isFruitless = !hasStepped() && stage.time.nowMs() > halfTimeMs;
        const scenario =
          (await walker.findLeader()) && !isFruitless ? applicable[episode % applicable.length] : undefined;
        used = scenario?.needs ?? capabilitiesOf(walker, ofSteps);
        if (scenario === undefined) await takeSteps(walker, maxOutageMs, log);
        else await attempt(log, scenario.name, () => play(scenario, walker));
      }
    },

    async heal(stage, { seed }) {
      const failures = await repair(stage.cluster, capabilitiesOf(walkerOn(stage, seed), table));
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

const possibleSteps = (walker: Walker, all = steps): readonly Step[] => all.filter(({ needs }) => walker.has(needs));

/** Waits as long as it takes, so that the next restart does not cure a cluster that is stuck. */
async function recover(walker: Walker, used: readonly CapabilityName[]): Promise<void> {
  await repair(walker.stage.cluster, used);
  await walker.until(walker.stage.watchLoad?.() ?? (() => true), Infinity);
  await walker.sleep(0.05, 0.5);
}

/** Each episode has its own subset of the steps, because one kind of step can undo what another prepares. */
async function takeSteps(walker: Walker, maxOutageMs: number, log: WalkLog): Promise<void> {
  const { time, signal, watchLoad } = walker.stage;
  const possible = possibleSteps(walker, shuffled(walker.random, steps));
  const chosen = possible.filter(({ isFrequent }, at) => at === 0 || walker.chance(isFrequent ? 0.8 : 0.45));
  await attempt({ ...log, steps: {} }, 'slow down', () => slowDown(walker));
  if (chosen.length === 0) return walker.sleep(2, 5);
  let isServed = watchLoad?.();
  let servedMs = time.nowMs();
  for (let count = 0; count < stepsPerEpisode && !signal.aborted && time.nowMs() - servedMs < maxOutageMs; count++) {
    const { name, take } = pick(walker.random, chosen);
    await walker.findLeader();
    if (!(await attempt(log, name, () => take(walker)))) return;
    if (isServed?.() === false) continue;
    isServed = watchLoad?.();
    servedMs = time.nowMs();
  }
}

async function play(scenario: Scenario, walker: Walker): Promise<void> {
  const context = walker.context([walker.leader, ...walker.followers()], Math.max(0.6, walker.unitMs / usualUnitMs));
  await scenario.steps(context);
  await context.sleep(scenario.observeMs);
}

interface WalkLog {
  /** How often each step was completed. */
  readonly steps: Record<string, number>;
  readonly errors: string[];
  /** The system promises a failover, but had none at the start of the walk. */
  missedFailover?: true;
}

const maxErrors = 10;

/** A step may fail because another fault has taken its node down. */
async function attempt(log: WalkLog, name: string, step: () => Promise<void>): Promise<boolean> {
  try {
    await step();
    log.steps[name] = (log.steps[name] ?? 0) + 1;
    return true;
  } catch (error) {
    if (!(error instanceof ScenarioMissed) && log.errors.length < maxErrors)
      log.errors.push(`${name}: ${(error as Error).message}`);
    return false;
  }
}
