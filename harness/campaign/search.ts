/**
 * The default campaign: a search that varies the workload, the cluster size, the options and the faults. Each is dealt
 * from a shuffled deck, so that a few runs cover every choice, and more runs cover more combinations.
 */

import { walkName } from '../../nemesis/fault-list.ts';
import { faultKindNamed } from '../../nemesis/faults/catalogue.ts';
import { stream } from '../../nemesis/random.ts';
import { type Draw, shuffledChoices } from '../../nemesis/shuffled-choices.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { systemNamed } from '../config/systems.ts';
import { outlivesRun } from '../environments/catalogue.ts';
import { isSimulated } from '../environments/simulated/is-simulated.ts';
import { defaults } from '../run/plan.ts';
import { durationMs } from '../support/units.ts';
import { workloadNamed, workloadNamesWith, workloadsFor } from '../workloads/catalogue.ts';
import { exceededLimit, withinLimits } from '../workloads/known-limits.ts';
import {
  type CampaignOverrides,
  defaultWorkloads,
  hasLinksToCut,
  type Matrix,
  withRunSettings,
} from './campaign-file.ts';
import { defaultMatrix, hasLeaderAndFollowers } from './default-matrix.ts';

const runSeconds = 30;
/** One node has no elections to wait for. */
const singleNodeSeconds = 16;
const scenariosPerRun = 7;
/** To start a cluster, wait for its recovery and check the history. */
const overheadMs = 4000;

/** Otherwise the user has chosen the faults, has not lent us the cluster for new ones, or tests an application. */
export function isSearchable({ system: name = defaults.system, environment, settings }: CampaignOverrides): boolean {
  if (settings?.nemeses !== undefined || outlivesRun(environment)) return false;
  const { application, maelstrom } = systemNamed(name);
  return (application ?? maelstrom) === undefined && (settings?.workloads ?? defaultWorkloads(name)).length > 0;
}

/** The harness and its clients take about as much CPU time as three nodes. */
function costOf({ workloads = [], nemeses = [], systems = [], ...matrix }: Matrix): number {
  const { topology, processes } = systemNamed(systems[0] ?? defaults.system);
  const nodes = topology === undefined ? Math.min(matrix.nodes ?? defaults.nodes, processes?.maxNodes ?? Infinity) : 1;
  const runMs = durationMs(matrix['time-limit'] ?? defaults.timeLimit, '--time-limit') + overheadMs;
  return workloads.length * nemeses.length * runMs * (nodes + 3);
}

/** The first runs of the search, which take as long as `budget` matrices, but at least cover every workload. */
export function defaultSearch(overrides: CampaignOverrides, seed: number, budget = 1): Matrix[] {
  let left = budget * defaultMatrix(overrides).reduce((sum, matrix) => sum + costOf(matrix), 0);
  const runs: Matrix[] = [];
  const uncovered = new Set(searchedWorkloads(overrides));
  for (const run of searchRuns(overrides, seed)) {
    left -= costOf(run);
    if (left < 0 && uncovered.size === 0) break;
    uncovered.delete(String(run.workloads));
    runs.push(run);
  }
  return runs;
}

/** Never ends. Each matrix has one run. */
export function* searchRuns(overrides: CampaignOverrides, seed: number): Generator<Matrix, never> {
  const { system: name = defaults.system, environment } = overrides;
  const { workloads: _, ...settings } = overrides.settings ?? {};
  const system = systemNamed(name);
  const workloads = searchedWorkloads(overrides);
  const deal = decks(seed);
  const maxNodes = Math.min(settings.nodes ?? Infinity, system.processes?.maxNodes ?? Infinity);
  const hasScenarios = system.topology === undefined && hasLeaderAndFollowers({ system, nodes: maxNodes });
  const basic = workloads.filter((workload) => basicWorkloads.includes(workload));
  const fixed = leaderRuns({ ...overrides, settings: { nodes: Math.min(3, maxNodes), ...overrides.settings } });

  // Each cluster size has its own scenarios, and each run continues about where the previous one will end.
  const scenarioRuns = new Map<number, number>();
  function nextScenario(nodes: number): number {
    const earlier = scenarioRuns.get(nodes) ?? 0;
    scenarioRuns.set(nodes, earlier + 1);
    return (seed % 100) + earlier * scenariosPerRun;
  }

  function optionsFor(workload: string, nemesis = 'none'): Record<string, string> {
    const within = withinLimits(system, { workload, nemesis, options: drawOptions(system, deal, workload) });
    return { ...(within.nemesis === nemesis && within.options), ...settings.options };
  }

  function walk(workload: string, usesScenarios: boolean): Matrix {
    const kind = usesScenarios ? `${walkName}:scenarios` : walkName;
    const nodes = settings.nodes ?? Math.min(maxNodes, Number(deal(`nodes of ${kind}`, nodeCounts)));
    const options = optionsFor(workload);
    const applies = (fault: string): boolean => isWorthTrying(fault, system, { workload, environment, nodes, options });
    const faults = usesScenarios ? scenarioFaults.filter(applies) : drawFaults(deal, workload, applies);
    const canWalk = faults.some((fault) => baseFaults.includes(fault));
    const nemesis =
      (canWalk ? [usesScenarios ? `${kind}:${nextScenario(nodes)}` : kind, ...faults] : faults).join() || 'none';
    const matrix: Matrix = {
      systems: [name],
      workloads: [workload],
      nemeses: [nemesis],
      nodes,
      options,
      ...loadOf(workload, nodes, settings.rate),
      'time-limit': `${maxNodes === 1 && system.topology === undefined ? singleNodeSeconds : runSeconds}s`,
      jobs: 'auto',
      hasDrawnFaults: true,
    };
    return withRunSettings(matrix, settings);
  }

  for (let round = 0; ; round++) {
    yield walk(workloads[round % workloads.length]!, false);
    if (hasScenarios) yield walk(basic[(round + 1) % basic.length] ?? workloads[round % workloads.length]!, true);
    const matrix = fixed[round % fixedPeriod];
    if (matrix !== undefined)
      yield isFailover(matrix)
        ? matrix
        : { ...matrix, options: optionsFor(String(matrix.workloads), String(matrix.nemeses)) };
  }
}

const basicWorkloads = workloadNamesWith('isBasic');
const basicRate = 75;

/**
 * Requests hang during a failover, and a new leader gets none unless clients are still idle by then. So the basic workloads
 * have enough clients for one second without any response.
 */
function loadOf(workload: string, nodes: number, rate = basicRate): Pick<Matrix, 'concurrency' | 'rate'> {
  const clients = Math.min(basicRate, Math.max(2 * nodes, Math.ceil(rate)));
  if (basicWorkloads.includes(workload) && nodes >= 3) return { concurrency: String(clients), rate };
  return { concurrency: workloadNamed(workload).clients === 'processes' ? '4' : '6n', rate: 100 };
}

/** Three nodes are the cheapest, and each of them matters most. An even number has other majorities. */
const nodeCounts = ['3', '3', '3', '3', '3', '4', '5', '5'];
/** The runs for a leader recur after this many rounds. */
const fixedPeriod = 16;

/** Its duration follows from the options, so they must not change. */
const isFailover = ({ nemeses }: Matrix): boolean => String(nemeses).startsWith('kill:leader');

/** The runs of the matrix that keep a leader away for longer than a walk does. */
function leaderRuns(overrides: CampaignOverrides): Matrix[] {
  return defaultMatrix(overrides).flatMap((matrix) => {
    const [nemesis = ''] = matrix.nemeses ?? [];
    const limit = faultKindNamed(nemesis)?.searchTimeLimit;
    if (limit !== undefined) return { ...matrix, 'time-limit': overrides.settings?.['time-limit'] ?? limit };
    return isFailover(matrix) ? matrix : [];
  });
}

/** The usual workloads, and one of each other family. */
function searchedWorkloads({ system: name = defaults.system, settings }: CampaignOverrides): string[] {
  if (settings?.workloads !== undefined) return settings.workloads;
  const system = systemNamed(name);
  const offered = workloadsFor(system).map((workload) => workload.name);
  const transactions = ['multi-register', 'append', 'bank'].find((workload) => offered.includes(workload));
  const others = ['unfenced-lock', 'queue', 'log'].filter((workload) => offered.includes(workload));
  const hasFeed = ['feed-put', 'feed-watch'].every((operation) => Object.hasOwn(system.operations, operation));
  return [...new Set([...defaultWorkloads(name), transactions ?? [], hasFeed ? 'watch' : [], others].flat())];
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

const baseFaults = ['partition', 'kill', 'pause'];
const scenarioFaults = [...baseFaults, 'power', 'link', 'slow-disk', 'membership', 'admin', 'data-loss'];
/** These follow their own rhythm beside the walk. */
const sideFaults = ['membership', 'disk', 'lost-reply', 'connection-reset', 'stuck-disk'];

function drawFaults(deal: Deal, workload: string, applies: (fault: string) => boolean): string[] {
  const often = ['power', 'link', 'slow-disk', 'clock', 'admin'].filter(
    (fault) => deal(fault, ['yes', 'yes', 'no']) === 'yes',
  );
  const side = deal('side', [...sideFaults.filter(applies), 'none']);
  const ofClients = workloadNamed(workload).clients === 'processes' ? ['client-pause'] : [];
  return [...baseFaults, ...often, ...(side === 'none' ? [] : [side]), ...ofClients].filter(applies);
}

interface Setting {
  readonly workload: string;
  readonly environment: string | undefined;
  readonly nodes: number;
  readonly options: Readonly<Record<string, string>>;
}

/** A run skips the faults that turn out to be impossible on its host. */
function isWorthTrying(fault: string, system: System, setting: Setting): boolean {
  if (exceededLimit(system, { ...setting, faults: [fault] }) !== undefined) return false;
  const isReference = system.simulation !== undefined;
  switch (fault) {
    // The tracer can cut direct links, but cannot slow down UDP.
    case 'partition':
      return hasLinksToCut(system, setting) || (system.processes?.direct === true && setting.nodes > 1);
    case 'link':
      return hasLinksToCut(system, setting);
    // The kill of a reference system is a power loss already.
    case 'power':
    case 'stuck-disk':
      return !isReference;
    case 'lost-reply':
    case 'connection-reset':
      return !(isReference && isSimulated(setting.environment ?? defaults.environment));
    case 'membership':
      return system.members !== undefined && setting.nodes >= 3;
    case 'admin':
      return system.admin !== undefined;
    case 'data-loss':
      return system.hasRecovered !== undefined;
    default:
      return true;
  }
}
