/**
 * The default campaign: a search that varies the workload, the cluster size, the options and the faults. Each is dealt
 * from a shuffled deck, so that a few runs cover every choice, and more runs cover more combinations.
 */

import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { type FaultSpec, walkBaseFaults, walkName } from '../../../nemesis/fault-list.ts';
import { faultKindNamed, mixedKinds } from '../../../nemesis/faults/catalogue.ts';
import { resizeName } from '../../../nemesis/faults/resize.ts';
import { isOwnFault } from '../../../nemesis/parse-nemesis.ts';
import { stream } from '../../../nemesis/random.ts';
import { lingeringLeader } from '../../../nemesis/scenarios/lingering-leader.ts';
import { type Draw, shuffledChoices } from '../../../nemesis/shuffled-choices.ts';
import { optInFaults } from '../../../system-under-test/contract/known-limit.ts';
import { clusterSizes } from '../../../system-under-test/contract/nodes.ts';
import { hasBuiltIn, type System } from '../../../system-under-test/contract/system.ts';
import { hasStockPorts } from '../../config/networks.ts';
import { declaredSystem } from '../../config/systems.ts';
import { hasVirtualTime, outlivesRun } from '../../environments/catalogue.ts';
import { hasElectingRole } from '../../run/availability/needs.ts';
import { defaults } from '../../run/plan.ts';
import { defined } from '../../support/defined.ts';
import { durationMs } from '../../support/units.ts';
import { requiredOperations, workloadNamed, workloadNamesWith, workloadsFor } from '../../workloads/catalogue.ts';
import { allowedOptions, allowsFault, exclusionOf } from '../../workloads/exclusions.ts';
import { hasLeaderAndFollowers } from '../../workloads/fault-obstacles.ts';
import type { Workload } from '../../workloads/workload.ts';
import { fitToPace } from '../pace/fit.ts';
import type { Pace } from '../pace/pace.ts';
import type { CampaignOverrides, Matrix } from './campaign-file.ts';
import { type DefaultRun, matrixOf, matrixRuns, matrixWorkloads, setupOf } from './default-matrix.ts';
import { contextOf, type RunSetup } from './drawn-run.ts';

const scenariosPerRun = 7;
/** To start a cluster, wait for its recovery and check the history. */
const overheadMs = 4000;

/** False if the user has chosen the faults, if the cluster already exists, and for an application. */
export function isSearchable(overrides: CampaignOverrides): boolean {
  const { system: name = defaults.system, environment, settings } = overrides;
  if (settings?.nemeses !== undefined || outlivesRun(environment)) return false;
  const { application, stdio } = declaredSystem(name);
  return (application ?? stdio) === undefined && matrixWorkloads(overrides).length > 0;
}

/** The harness and its clients take about as much CPU time as three nodes. */
function costOf(run: DefaultRun, overrides: CampaignOverrides): number {
  const nodes = run.system.topology === undefined ? run.nodes : 1;
  const runMs = durationMs(matrixOf(run, overrides)['time-limit'] ?? defaults.timeLimit, '--time-limit') + overheadMs;
  return runMs * (nodes + 3);
}

/** The pace changes the times and the load of each run and omits its blind faults, but never which runs there are. */
export function defaultSearch(overrides: CampaignOverrides, seed: number, budget = 1, pace?: Pace): Matrix[] {
  return firstRuns(overrides, seed, budget).map((run) => matrixOf(fitToPace(run, pace, overrides), overrides));
}

/** They take as long as `budget` matrices, but at least walk with every workload. One of them stays at normal speed. */
function firstRuns(overrides: CampaignOverrides, seed: number, budget: number): DefaultRun[] {
  let left = budget * matrixRuns(overrides).reduce((sum, run) => sum + costOf(run, overrides), 0);
  const runs: DefaultRun[] = [];
  const uncovered = new Set(searchedWorkloads(overrides));
  for (const run of drawRuns(overrides, seed)) {
    left -= costOf(run, overrides);
    if (left < 0 && uncovered.size === 0) break;
    if (run.coversWorkload) uncovered.delete(run.workload);
    runs.push(run);
  }
  if (runs.some(({ keepsSpeed }) => keepsSpeed)) return runs;
  return runs.map((run) => (run === runs.at(-1) ? { ...run, keepsSpeed: true } : run));
}

/** Never ends. Each matrix has one run. */
export function* searchRuns(overrides: CampaignOverrides, seed: number, pace?: Pace): Generator<Matrix, never> {
  const first = firstRuns(overrides, seed, 1);
  const runs = drawRuns(overrides, seed);
  for (let place = 0; ; place++) {
    const drawn = runs.next().value;
    yield matrixOf(fitToPace(first[place] ?? drawn, pace, overrides), overrides);
  }
}

interface SearchRun extends DefaultRun {
  /** It has every usual fault that is allowed. */
  readonly coversWorkload?: boolean;
}

function* drawRuns(overrides: CampaignOverrides, seed: number): Generator<SearchRun, never> {
  const { system: name = defaults.system, settings = {} } = overrides;
  const system = declaredSystem(name);
  const workloads = searchedWorkloads(overrides);
  const basic = workloads.filter((workload) => basicWorkloads.includes(workload));
  const deal = decks(seed);
  const sizes = sizesOf(system);
  const fixed = [...leaderRuns(overrides), ...slowClockRuns(overrides)];

  // Each cluster size has its own scenarios, and each run continues about where the previous one will end.
  const scenarioRuns = new Map<number, number>();
  function nextScenario(nodes: number): number {
    const earlier = scenarioRuns.get(nodes) ?? 0;
    scenarioRuns.set(nodes, earlier + 1);
    return (seed % 100) + earlier * scenariosPerRun;
  }

  function withDrawnOptions<Setup extends RunSetup>(setup: Setup, faults: readonly FaultSpec[] = []): Setup {
    const names = faults.map((fault) => fault.name);
    return { ...setup, options: allowedOptions(drawOptions(system, deal, setup.workload), contextOf(setup), names) };
  }

  function drawSetup(workload: string, deck: string): RunSetup {
    const wanted = Number(deal(`nodes of ${deck}`, sizes.map(String)));
    return withDrawnOptions({ ...setupOf(overrides, workload, wanted), canSkipFaults: true });
  }

  function walk(setup: RunSetup, drawn: readonly string[], variant?: string): DefaultRun {
    const context = contextOf(setup);
    const faults = drawn
      .filter((fault) => !isOwnFault(faultNameIn(fault)) && allowsFault(fault, context))
      .map((fault): FaultSpec => {
        const [name = fault, variant] = fault.split(':');
        return { name, variant };
      });
    const canWalk = allowsFault(walkName, context) && faults.some((fault) => walkBaseFaults.includes(fault.name));
    return {
      ...setup,
      faults: canWalk ? [{ name: walkName, variant }, ...faults] : faults,
      isWalk: true,
      clientsFor: (rate) => loadOf(setup.workload, setup.nodes, rate),
      load: { ...loadOf(setup.workload, setup.nodes, settings.rate), 'time-limit': `${secondsOf(setup)}s` },
    };
  }

  for (let round = 0; ; round++) {
    const workload = defined(workloads[round % workloads.length], 'a search has workloads');
    const setup = drawSetup(workload, walkName);
    const coversWorkload = round < workloads.length;
    if (round % fixedPeriod === (workloads.length - 1) % fixedPeriod)
      yield* resizeRuns(overrides, basic[0] ?? workload);
    yield { ...withDrawnData(walk(setup, drawFaults(deal, setup, coversWorkload)), deal), coversWorkload };
    // The scenarios were written for nodes that elect their leader themselves, which roles often do not.
    const hasScenarios =
      system.topology === undefined
        ? hasLeaderAndFollowers(system, setup.nodes)
        : hasElectingRole(system) && round % 3 === 2;
    if (hasScenarios) {
      const scripted = drawSetup(basic[(round + 1) % basic.length] ?? workload, `${walkName}:scenarios`);
      const faults = scenarioFaults.filter((fault) => !system.includedFaults?.some((one) => one === fault));
      yield walk(scripted, faults, `scenarios:${nextScenario(scripted.nodes)}`);
    }
    const run = fixed[round % fixedPeriod];
    if (run !== undefined) yield run.isFailover ? run : withDrawnOptions(run, run.faults);
  }
}

/** The options of the workload, unless the system has one of the same name. */
function withDrawnData(run: DefaultRun, deal: Deal): DefaultRun {
  const { system, workload } = run;
  const { options = {}, isOwn } = workloadNamed(workload);
  if (isOwn) return run;
  const own = Object.entries(options).filter(([name]) => !Object.hasOwn(system.options, name));
  const drawn = own.flatMap(([name, { default: usual, worthTrying = [] }]) => {
    const value = deal(`option ${name} of the workload ${workload}`, [usual, ...worthTrying]);
    return value === usual ? [] : [[name, value]];
  });
  const mayPad = own.some(([name]) => name === 'value-bytes');
  const padsValues = mayPad && (workload === manyKeys || deal('padded values', ['yes', 'no']) === 'yes');
  return { ...run, options: { ...Object.fromEntries(drawn), ...run.options }, padsValues };
}

function secondsOf({ system, nodes, environment = defaults.environment }: RunSetup): number {
  // One node has no elections to wait for.
  if (nodes === 1 && system.topology === undefined) return 16;
  // A real server needs 10 to 20 s to start and to have each fault proven, and the walk should get most of the run.
  const isRealServer = system.simulation === undefined && !hasVirtualTime(environment);
  return isRealServer && hasLeaderAndFollowers(system, nodes) ? 45 : 30;
}

const basicWorkloads = workloadNamesWith('isBasic');
const basicRate = 75;
const manyKeys = 'keyspace';

/**
 * Requests hang during a failover, and a new leader gets none unless clients are still idle by then. So the basic workloads
 * have enough clients for one second without any response.
 */
function loadOf(workload: string, nodes: number, given?: number): Pick<Matrix, 'concurrency' | 'rate'> {
  const rate = given ?? (workload === manyKeys ? 2 * basicRate : basicRate);
  const clients = Math.min(basicRate, Math.max(2 * nodes, Math.ceil(rate)));
  if ([...basicWorkloads, manyKeys].includes(workload) && nodes >= 3) return { concurrency: String(clients), rate };
  return { concurrency: workloadNamed(workload).clients === 'processes' ? '4' : '6n', rate: 100 };
}

/** Three nodes are the cheapest, and each of them matters most. An even number has other majorities. */
const usualSizes = [3, 3, 3, 3, 3, 4, 5, 5];

function sizesOf(system: System): number[] {
  const unusual = clusterSizes(system.processes)?.filter((size) => !usualSizes.includes(size)) ?? [];
  return [...usualSizes, ...unusual].filter((nodes) => exclusionOf({ kind: 'size', nodes }, { system }) === undefined);
}

/** Empty if the cluster cannot change its size. The run has the most nodes, so that it has the most sizes. */
function resizeRuns(overrides: CampaignOverrides, workload: string): DefaultRun[] {
  const largest = Math.max(...sizesOf(declaredSystem(overrides.system ?? defaults.system)));
  const setup = { ...setupOf(overrides, workload, largest), canSkipFaults: true };
  if (!allowsFault(resizeName, contextOf(setup))) return [];
  // In real time, it goes on until it has been through its sizes. A simulation ends at its limit.
  const limit = hasVirtualTime(setup.environment) ? '40s' : '15s';
  return [
    { ...setup, faults: [{ name: resizeName }], load: { concurrency: '3n', rate: basicRate, 'time-limit': limit } },
  ];
}

/** The runs for a leader, and the one that resizes, recur after this many rounds. */
const fixedPeriod = 16;

/** The runs of the matrix that keep a leader away for longer than a walk does. */
function leaderRuns(overrides: CampaignOverrides): DefaultRun[] {
  const sizes = sizesOf(declaredSystem(overrides.system ?? defaults.system));
  const exposing = searchedWorkloads(overrides).filter((name) => workloadNamed(name).traits?.exposesStaleLeader);
  const workloads = [...new Set([...matrixWorkloads(overrides), ...exposing])];
  const widened = { ...overrides, settings: { ...overrides.settings, workloads } };
  return matrixRuns(widened, Math.min(...sizes.filter((size) => size >= 3))).flatMap((run) => {
    const [limit] = run.faults.flatMap(({ name }) => faultKindNamed(name)?.searchTimeLimit ?? []);
    if (limit !== undefined) return { ...run, load: { ...run.load, 'time-limit': limit } };
    return run.isFailover ? run : [];
  });
}

/**
 * A slow clock voids a leader's lease, so this run reads only after its faults. It needs proxies, because in a namespace
 * no connection opens over a link that works in one direction.
 */
function slowClockRuns(overrides: CampaignOverrides): DefaultRun[] {
  if (!searchedWorkloads(overrides).includes('set') || workloadNamed('set').isOwn) return [];
  const setup = { ...setupOf(overrides, 'set', 3), canSkipFaults: true };
  const { system, nodes, options } = setup;
  const context = contextOf(setup);
  const hasProxies = context.cluster.hosting === 'processes' && !system.processes?.direct && !hasStockPorts(system);
  const isOwnCluster = system.simulation === undefined && system.topology === undefined;
  const isPossible = hasProxies && isOwnCluster && lingeringLeader.sizes.includes(nodes);
  if (!isPossible || !hasLeaderAndFollowers(system, nodes) || !allowsFault(lingeringLeader.name, context)) return [];
  if ((overrides.settings?.network ?? 'proxies') !== 'proxies') return [];
  return [
    {
      ...setup,
      options: { ...options, 'read-percent': '0' },
      faults: [{ name: lingeringLeader.name }],
      // Some clients must still be idle, and know only the old leader, when its successor is elected.
      load: { concurrency: String(basicRate), rate: 15, 'time-limit': '90s', network: 'proxies' },
    },
  ];
}

const aborts: Readonly<Record<string, string>> = {
  'multi-register': 'txn-abort',
  append: 'list-txn-abort',
  bank: 'counter-txn-abort',
};

/** These add little to a workload of the search that has the same operations, and each would cost two more runs. */
const variations = ['wr', 'write-skew', 'long-fork', 'sessions', 'pn-counter', 'archive', 'deletes'];

/** The workloads of the matrix, one with transactions, and every other that is not a variation. */
export function searchedWorkloads(overrides: CampaignOverrides): string[] {
  const { system: name = defaults.system, settings, isolation } = overrides;
  if (settings?.workloads !== undefined) return settings.workloads;
  const system = declaredSystem(name);
  const offered = workloadsFor(system, { options: settings?.options, isolation });
  const withTransactions = Object.keys(aborts).filter((name) => offered.some((workload) => workload.name === name));
  const transactions =
    withTransactions.find((workload) => hasBuiltIn(system, String(aborts[workload]))) ?? withTransactions[0];
  // A user's own operation, such as `lookup`, may mean anything. Only those of brokers have unmistakable names.
  const isKnown = (workload: Workload): boolean =>
    ['queue', 'log'].includes(workload.name) || requiredOperations(workload).every((f) => hasBuiltIn(system, f));
  const others = offered
    .filter(isKnown)
    .map((workload) => workload.name)
    .filter((name) => ![...variations, ...withTransactions, manyKeys].includes(name) && !workloadNamed(name).isOwn);
  // A config may replace either with a workload of its own.
  const hasManyKeys =
    !['register', manyKeys].some((workload) => workloadNamed(workload).isOwn) &&
    offered.includes(workloadNamed(manyKeys));
  const usual = matrixWorkloads(overrides).flatMap((workload) =>
    workload === 'register' && hasManyKeys ? [workload, manyKeys] : workload,
  );
  return [...new Set([...usual, transactions ?? [], others].flat())];
}

type Deal = (deck: string, cards: readonly string[]) => string;

function decks(seed: number): Deal {
  const draws = new Map<string, Draw>();
  return (deck, cards) => {
    const draw = draws.get(deck) ?? shuffledChoices(stream(seed, deck));
    draws.set(deck, draw);
    return draw(cards);
  };
}

function drawOptions({ options }: System, deal: Deal, workload: string): Record<string, string> {
  return Object.fromEntries(
    Object.entries(options).flatMap(([name, { default: usual, worthTrying = [] }]) => {
      const others = worthTrying.filter((value) => value !== usual);
      const value = deal(`option ${name} of ${workload}`, [usual, ...others, ...others]);
      return value === usual ? [] : [[name, value]];
    }),
  );
}

const scenarioFaults = [...walkBaseFaults, 'power', 'link', 'slow-disk', 'membership', 'admin', 'data-loss'];
/** The decks of the other faults that a walk drives. */
const drivenFaults: Readonly<Record<string, readonly ('yes' | 'no')[]>> = {
  power: ['yes', 'yes', 'no'],
  link: ['yes', 'yes', 'yes', 'no'],
  'slow-disk': ['yes', 'yes', 'no'],
  clock: ['yes', 'yes', 'no'],
  admin: ['yes', 'yes', 'yes', 'no'],
  'graceful-restart': ['yes', 'yes', 'no'],
  'lost-reply': ['yes', 'no'],
  membership: ['yes', 'no', 'no'],
};

/** `drawFaults` has its own rules for the first two. Most runs lack the containers or the second version for the others. */
const notSideFaults = ['client-pause', 'data-loss', 'slow-cpu', 'upgrade'];
/** Every other fault that needs no run of its own. These follow their own timing beside the walk. */
const sideFaults = mixedKinds({})
  .map(({ name }) => name)
  .filter((name) => ![...walkBaseFaults, ...Object.keys(drivenFaults), ...notSideFaults].includes(name));

/** The faults that a search of any length could combine with each workload. */
export const walkFaults = [...walkBaseFaults, ...Object.keys(drivenFaults), ...sideFaults, 'client-pause'];

function drawFaults(deal: Deal, setup: RunSetup, coversWorkload: boolean): string[] {
  const context = contextOf(setup);
  const isNeeded = (fault: string): boolean =>
    coversWorkload && ['clock', 'power', 'admin', 'lost-reply'].includes(fault);
  const driven = Object.entries(drivenFaults).flatMap(([fault, cards]) =>
    deal(fault, cards) === 'yes' || isNeeded(fault) ? fault : [],
  );
  const damaging = optInFaults.filter((fault) => allowsFault(fault, context));
  // Damage shows best in data that is not written again.
  if (damaging.length > 0 && (setup.workload === manyKeys || deal('damage', ['yes', 'no', 'no', 'no']) === 'yes')) {
    // A change of members also deletes data, so together they could take it from a majority.
    const others = driven.filter((fault) => fault !== 'membership' || setup.system.simulation !== undefined);
    return [...walkBaseFaults, ...others, deal('kind of damage', damaging), 'client-pause'];
  }
  const side = deal('side', [...sideFaults.filter((fault) => allowsFault(fault, context)), 'none']);
  return [...walkBaseFaults, ...driven, ...(side === 'none' ? [] : [side]), 'client-pause'];
}
