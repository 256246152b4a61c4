import {
  type Action,
  type ActionKind,
  actionKinds,
  type DirectedLink,
  definitionOf,
  linkName,
} from '../../nemesis/actions/action.ts';
import { basicFaultOf, faultOf } from '../../nemesis/actions/basic-fault.ts';
import { failedStart } from '../../nemesis/actions/kinds/processes.ts';
import { kindsOf } from '../../nemesis/faults/catalogue.ts';
import { smallestMajority } from '../../nemesis/faults/targets.ts';
import { progressTestFault } from '../../nemesis/minority.ts';
import { type Injection, injectionsOf } from '../store/schedule/notes.ts';
import { defined } from '../support/defined.ts';
import { nsPerMs } from '../support/time.ts';
import { actionsOfNotes } from './actions-of-notes.ts';
import { type FaultInterval, intervalsOf, intervalsOfCuts, isInstant, simultaneousMs } from './fault-intervals.ts';
import type { RunFacts } from './run-facts.ts';

/** A fault that was applied to one or more nodes, clients or links at once and later healed at once. */
export interface FaultEpisode {
  /** The fault's name in the history: `kill`, `partition`, `figure-8`. */
  readonly fault: string;
  /** The fault is a scenario, and this episode is one of its steps. */
  readonly isScenario: boolean;
  /**
   * Applied to a minority after all faults have healed, to test that the majority makes progress
   * (`nemesis/minority.ts`).
   */
  readonly isProgressTest: boolean;
  /** The schedule has a kill, but the nodes were down after a crash. A start that fails is recorded in this way. */
  readonly followsCrash: boolean;
  /** All of one kind. */
  readonly actions: readonly Action[];
  /** The target nodes; for a partition, the isolated ones. */
  readonly nodes: readonly string[];
  /** The target clients, by worker number. */
  readonly clients: readonly number[];
  /** All of its actions were in effect from `fromNs` to `toNs`. */
  readonly fromNs: number;
  readonly toNs: number;
  /**
   * When the first action started and the last one ended. On real processes, these lie milliseconds outside `fromNs` to
   * `toNs`.
   */
  readonly firstNs: number;
  readonly lastNs: number;
  /** What was healthy again at `lastNs`. The next step of a fault may continue it, and a kill also ends a pause. */
  readonly healed: Healed;
}

export interface Healed {
  /** For a cut: the links that were restored. */
  readonly links: readonly DirectedLink[];
  /** The targets, or link endpoints, that no action of this kind still affected. */
  readonly nodes: readonly string[];
  readonly clients: readonly number[];
}

const isSimple = (fault: string): boolean => kindsOf(fault).length > 0;

export const actionKindOf = ({ actions }: FaultEpisode): ActionKind =>
  defined(actions[0], 'an episode has an action').kind;

/** `kill` or `partition`, also for a step of a scenario. */
export function faultKindOf(episode: FaultEpisode): string {
  return episode.isScenario ? basicFaultOf(defined(episode.actions[0], 'an episode has an action')) : episode.fault;
}

export const isPowerLoss = ({ fault, actions, followsCrash }: FaultEpisode): boolean =>
  (fault === 'power' && !followsCrash) || actions.some((action) => 'power' in action);

/** Killing a node that has crashed changes nothing, but a power loss still discards its unsynced writes. */
export const hasEffect = (episode: FaultEpisode): boolean => !episode.followsCrash || isPowerLoss(episode);

/** All fault episodes of a run, in order of their start. */
export function faultEpisodesOf(facts: RunFacts): FaultEpisode[] {
  const { notes, nodes, beganNs, endNs, schedule } = facts;
  const performed = schedule?.actions ?? actionsOfNotes(injectionsOf(notes), nodes, { beganNs, endNs });
  const at = (ms: number): number => Math.max(0, Math.min(endNs, Math.round(beganNs + ms * nsPerMs)));
  // Healing re-adds every member, including those that were never removed.
  const actions = mergeCrashLoops(performed.filter(({ kind }) => kind !== 'add'));
  const followsCrash = (action: Action): boolean =>
    action.kind === 'kill' && isDownAfterCrash(action.node, at(action.atMs), facts);
  const others = actions.filter(({ kind }) => kind !== 'cut');
  const intervals = [
    ...[...Map.groupBy(others, (action) => `${faultOf(action)} ${followsCrash(action)}`).values()].flatMap(intervalsOf),
    ...intervalsOfCuts(actions.filter((action) => action.kind === 'cut')),
  ];
  const episodes = intervals.map((interval): FaultEpisode => {
    const action = defined(interval.actions[0], 'an episode has an action');
    const fault = faultOf(action);
    const isProgressTest = fault === progressTestFault;
    const victims = victimsOf(joined(interval.actions), nodes);
    return {
      fault: isProgressTest ? basicFaultOf(action) : fault,
      isScenario: !isSimple(fault) && !isProgressTest,
      isProgressTest,
      followsCrash: followsCrash(action),
      actions: interval.actions,
      nodes: nodes.filter((node) => victims.includes(node)),
      clients: interval.actions.flatMap(clientsOf),
      fromNs: at(interval.fromMs),
      toNs: at(interval.toMs),
      firstNs: at(interval.firstMs),
      lastNs: at(interval.lastMs),
      healed: healedAfter(interval, actions),
    };
  });
  return episodes.sort((a, b) => a.fromNs - b.fromNs);
}

/** False if the environment does not record when processes start. */
function isDownAfterCrash(node: string, atNs: number, { processes = [], crashes = [] }: RunFacts): boolean {
  const starts = processes.filter((one) => one.node === node && one.event === 'start').map((one) => one.atNs);
  const fromNs = starts.findLast((startNs) => startNs <= atNs) ?? Infinity;
  // A failed start may be noticed before its exit.
  const untilNs = Math.min(atNs + simultaneousMs * nsPerMs, starts.find((startNs) => startNs > atNs) ?? Infinity);
  return crashes.some((crash) => crash.node === node && crash.atNs >= fromNs && crash.atNs < untilNs);
}

/** Injections of faults that leave no action in the schedule, as the faults of a config file may. */
export const unrecordedOf = ({ notes }: Pick<RunFacts, 'notes'>, episodes: readonly FaultEpisode[]): Injection[] =>
  injectionsOf(notes).filter(
    ({ fault }) =>
      isScenario(fault) && fault !== progressTestFault && !episodes.some((episode) => episode.fault === fault),
  );

const isScenario = (fault: string): boolean => !isSimple(fault) && !Object.hasOwn(actionKinds, fault);

const linksOf = (action: Action): readonly DirectedLink[] => ('links' in action ? action.links : []);
const touchedBy = (action: Action): readonly string[] => ('node' in action ? [action.node] : endsOf(linksOf(action)));
const clientsOf = (action: Action): number[] =>
  action.kind === 'pause-client' ? [Number(action.client.slice(1)) - 1] : [];

/** Merges actions on individual links into one action. */
function joined(actions: readonly Action[]): readonly Action[] {
  const first = defined(actions[0], 'an episode has an action');
  return 'links' in first ? [{ ...first, links: actions.flatMap(linksOf) }] : actions;
}

function healedAfter({ actions, toMs, lastMs }: FaultInterval, all: readonly Action[]): Healed {
  const first = defined(actions[0], 'an episode has an action');
  const { endsWithProcess, wording } = definitionOf(first.kind);
  if (isInstant(first)) return { links: [], nodes: actions.flatMap(touchedBy), clients: [] };
  if (wording.one !== undefined && wording.one.ended === undefined) return { links: [], nodes: [], clients: [] };
  const soon = all.filter(({ atMs }) => atMs <= lastMs + simultaneousMs);
  const { state } = wording;
  const continuing = soon.filter(({ kind, untilMs }) =>
    kind === 'kill' && endsWithProcess
      ? untilMs > toMs
      : untilMs > lastMs &&
        (kind === first.kind || (state === 'wrong clock' && definitionOf(kind).wording.state === state)),
  );
  const links = new Set(continuing.flatMap(linksOf).map(linkName));
  const nodes = new Set(continuing.flatMap(touchedBy));
  const clients = new Set(continuing.flatMap(clientsOf));
  return {
    links: actions.flatMap(linksOf).filter((link) => !links.has(linkName(link))),
    nodes: [...new Set(actions.flatMap(touchedBy))].filter((node) => !nodes.has(node)),
    clients: actions.flatMap(clientsOf).filter((client) => !clients.has(client)),
  };
}

/** How long a node that fails to start is retried. */
const crashLoopMs = 1000;

/** Extends a kill by the failed starts that follow it, since the node was down throughout. A scenario shows each step. */
function mergeCrashLoops(actions: readonly Action[]): readonly Action[] {
  const merged: Action[] = [];
  for (const action of actions) {
    if (action.kind !== 'kill' || action.fault !== failedStart) {
      merged.push(action);
      continue;
    }
    const before = merged.findLastIndex((other) => other.kind === 'kill' && other.node === action.node);
    const previous = merged[before];
    const isRecent = previous !== undefined && action.atMs - previous.untilMs < crashLoopMs;
    const fault = isRecent ? faultOf(previous) : 'kill';
    if (isRecent && isSimple(fault) && !('graceMs' in previous))
      merged[before] = { ...previous, untilMs: action.untilMs };
    else merged.push({ ...action, fault });
  }
  return merged;
}

const victimsOf = (actions: readonly Action[], nodes: readonly string[]): readonly string[] =>
  actions.flatMap((action) => victimsOfAction(action, nodes));

/** For a partition, the nodes that cannot reach a majority, provided that others can. */
function victimsOfAction(action: Action, nodes: readonly string[]): readonly string[] {
  switch (action.kind) {
    case 'pause-client':
    case 'administer':
      return [];
    case 'cut': {
      const isolated = nodes.filter((node) => !reachesMajority(node, action.links, nodes));
      return isolated.length > 0 && isolated.length < nodes.length ? isolated : endsOf(action.links);
    }
    case 'shape': {
      const all = 2 * (nodes.length - 1);
      const whole = nodes.filter((node) => action.links.filter((link) => link.includes(node)).length === all);
      return whole.length > 0 ? whole : endsOf(action.links);
    }
    case 'lose-replies':
    case 'reset-connections':
      return endsOf(action.links);
    default:
      return [action.node];
  }
}

const endsOf = (links: readonly DirectedLink[]): readonly string[] => [...new Set(links.flat())];

/** True if the node has two-way links to a majority, counting itself. */
function reachesMajority(node: string, links: readonly DirectedLink[], nodes: readonly string[]): boolean {
  const unreachable = new Set(links.filter((link) => link.includes(node)).flat());
  unreachable.delete(node);
  return nodes.length - unreachable.size >= smallestMajority(nodes.length);
}
