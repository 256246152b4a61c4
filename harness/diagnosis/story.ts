import type { History } from '../../checkers/history/history.ts';
import type { Leadership } from '../schedule/schedule.ts';
import type { StoryLine } from '../store/diagnosis.ts';
import { nsPerMs } from '../support/time.ts';
import { describeFault, describeFaultEnd } from './describe-fault.ts';
import { describeOperation } from './describe-operation.ts';
import { triggerSuffix } from './describe-trigger.ts';
import type { Failure } from './failure.ts';
import type { FaultEpisode } from './fault-episodes.ts';
import { formatTime } from './grammar.ts';
import { momentOf, opAt } from './operation-index.ts';
import type { RunFacts } from './run-facts.ts';

const maxLines = 10;
const maxOperations = 6;

/** `4.870 s  all 5 nodes are killed` */
export const formatStory = (story: readonly StoryLine[]): string[] =>
  story.map(({ atNs, text }) => `${formatTime(atNs)}  ${text}`);

export interface StoryInput {
  readonly failure: Pick<Failure, 'operations' | 'affected' | 'events' | 'background'>;
  /** The faults that the failure is associated with. */
  readonly episodes: readonly FaultEpisode[];
  /** All faults of the cluster. */
  readonly all: readonly FaultEpisode[];
}

/** Builds the story in time order: the counterexample and its faults, or everything if the run is small enough. */
export function storyOf(
  { failure, episodes, all }: StoryInput,
  history: History,
  facts: RunFacts,
): readonly StoryLine[] {
  const shown = [...operationLines(failure, history), ...(failure.events ?? [])];
  const others = othersOf(failure, history, maxLines - 1 - shown.length - 2 * all.length);
  const clientLines = [...shown, ...(others ?? [])];
  const related = [...new Set([...backgroundFaults(failure, all), ...episodes])];
  const faultLines = faultLinesOf(others === undefined ? related : all, facts, maxLines - 1 - clientLines.length);
  const lines = [...clientLines, ...faultLines].sort((a, b) => a.atNs - b.atNs);
  const leader = leaderAt(lines[0]?.atNs ?? failure.affected[0]?.atNs ?? 0, facts);
  // An assertion can fail before the cluster is ready.
  return leader === undefined ? lines : [leader, ...lines].sort((a, b) => a.atNs - b.atNs);
}

/**
 * Up to two faults that hit the workers while they may have been processing the counterexample. A worker that is killed
 * may leave no execution, so the kills and pauses of other nodes follow.
 */
function backgroundFaults({ background }: StoryInput['failure'], all: readonly FaultEpisode[]): FaultEpisode[] {
  if (background === undefined) return [];
  const { workers, fromNs, toNs } = background;
  const stops = ({ actions: [first] }: FaultEpisode): boolean => first?.kind === 'kill' || first?.kind === 'pause';
  const hitsWorker = ({ nodes }: FaultEpisode): boolean => nodes.some((node) => workers.includes(node));
  const active = all.filter(({ firstNs, lastNs }) => firstNs <= toNs && lastNs >= fromNs);
  const interruptions = active.filter((episode) => stops(episode) && episode.fromNs >= fromNs);
  const ranked = [...interruptions.filter(hitsWorker), ...active.filter(hitsWorker), ...interruptions];
  return [...new Set(ranked)].slice(0, 2);
}

/** The remaining client operations of the load phase; undefined if there are more than `maxCount`. */
function othersOf({ operations }: StoryInput['failure'], history: History, maxCount: number): StoryLine[] | undefined {
  const cited = new Set(operations.map(({ operation }) => operation));
  const others: StoryLine[] = [];
  for (let op = 0; op < history.length; op++) {
    if (history.phase(op) !== 'load' || cited.has(history.index(op))) continue;
    if (others.length >= maxCount) return undefined;
    const text = describeOperation(history.operation(op));
    others.push({ atNs: momentOf(op, history), text, operation: history.index(op) });
  }
  return maxCount < 0 ? undefined : others;
}

/** Always includes the culprit. If the other operations do not all fit, keeps the last ones. */
function operationLines({ operations }: StoryInput['failure'], history: History): StoryLine[] {
  const culprits = operations.filter(({ role }) => role === 'culprit').slice(0, maxOperations);
  const others = operations.filter(({ role }) => role !== 'culprit');
  const left = maxOperations - culprits.length;
  return [...culprits, ...(left === 0 ? [] : others.slice(-left))].flatMap(({ operation, role, answer }) => {
    const op = opAt(history, operation);
    if (op < 0) return [];
    return [
      { atNs: momentOf(op, history), text: describeOperation(history.operation(op), { answer }), operation, role },
    ];
  });
}

function faultLinesOf(episodes: readonly FaultEpisode[], facts: RunFacts, maxCount: number): StoryLine[] {
  const { nodes, endNs } = facts;
  return episodes
    .flatMap((episode): StoryLine[] => {
      const ended = episode.lastNs < endNs ? describeFaultEnd(episode, nodes) : undefined;
      const begun = { atNs: episode.fromNs, text: describeFault(episode, nodes) + triggerSuffix(episode, facts) };
      return ended === undefined ? [begun] : [begun, { atNs: episode.lastNs, text: ended }];
    })
    .slice(0, Math.max(0, maxCount));
}

/** The opening line: the last observed leader or, in a leaderless system, the number of nodes. */
function leaderAt(atNs: number, { schedule, beganNs, nodes }: RunFacts): StoryLine | undefined {
  const since = ({ atMs }: Leadership): number => Math.round(beganNs + atMs * nsPerMs);
  const leadership = schedule?.leaders.findLast((leadership) => since(leadership) <= atNs);
  if (schedule !== undefined && schedule.leaders.length === 0)
    return { atNs: beganNs, text: nodes.length === 1 ? 'one node is ready' : `${nodes.length} nodes are ready` };
  if (leadership === undefined) return undefined;
  return {
    atNs: since(leadership),
    text: `${leadership.node} leads ${nodes.length === 1 ? 'alone' : `${nodes.length} nodes`}`,
  };
}
