import type { History } from '../../checkers/history/history.ts';
import type { StoryLine } from '../store/diagnosis.ts';
import { describeFault, describeFaultEnd } from './describe-fault.ts';
import { describeOperation } from './describe-operation.ts';
import { triggerSuffix } from './describe-trigger.ts';
import type { Failure } from './failure.ts';
import type { FaultEpisode } from './fault-episodes.ts';
import { formatTime } from './grammar.ts';
import { withSimultaneous } from './nearby-faults.ts';
import { leaderSpans } from './node-spans.ts';
import { momentOf, opAt } from './operation-index.ts';
import type { RunFacts } from './run-facts.ts';

const maxLines = 12;
const maxOperations = 6;

/** `4.870 s  all 5 nodes are killed` */
export const formatStory = (story: readonly StoryLine[]): string[] =>
  story.map(({ atNs, text }) => `${formatTime(atNs)}  ${text}`);

export interface StoryInput {
  readonly failure: Pick<Failure, 'operations' | 'events' | 'proof'>;
  /** The faults to show, as far as they fit. */
  readonly episodes: readonly FaultEpisode[];
  /** All faults of the cluster. */
  readonly all: readonly FaultEpisode[];
}

export interface Story {
  readonly lines: StoryLine[];
  readonly faults: readonly FaultEpisode[];
}

/** Builds the story in time order: the counterexample and its faults, or everything if the run is small enough. */
export function storyOf({ failure, episodes, all }: StoryInput, history: History, facts: RunFacts): Story {
  const cited = [...operationLines(failure, history), ...(failure.events ?? [])];
  const others = othersOf(failure, history, maxLines - 1 - cited.length - 2 * all.length);
  const lines = [...cited, ...(others ?? [])];
  const untilNs = (others === undefined ? failure.proof?.toNs : undefined) ?? facts.endNs;
  const faults: FaultEpisode[] = [];
  for (const episode of others === undefined ? episodes : all) {
    if (faults.includes(episode)) continue;
    const group = withSimultaneous(episode, all).filter((one) => !faults.includes(one));
    const [start, ...ends] = groupLines(group, facts, untilNs);
    // The first fault is always shown, with as many of its ends as fit.
    const more = [start, ...(faults.length > 0 ? ends : ends.slice(0, Math.max(1, maxLines - 2 - lines.length)))];
    if (lines.length + more.length >= maxLines && faults.length > 0) continue;
    lines.push(...more);
    faults.push(...group);
  }
  const leader = leaderAt(lines.sort(byTime)[0]?.atNs ?? 0, facts);
  // An assertion can fail before the cluster is ready.
  return { lines: leader === undefined ? lines : [leader, ...lines].sort(byTime), faults };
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

/** The start of a fault, and its end if that was before `untilNs`. */
export function faultLines(episode: FaultEpisode, facts: RunFacts, untilNs = facts.endNs): StoryLine[] {
  const begun = { atNs: episode.fromNs, text: describeFault(episode, facts.nodes) + triggerSuffix(episode, facts) };
  const ended = episode.lastNs < untilNs ? describeFaultEnd(episode, facts.nodes) : undefined;
  return ended === undefined ? [begun] : [begun, { atNs: episode.lastNs, text: ended }];
}

const byTime = (a: StoryLine, b: StoryLine): number => a.atNs - b.atNs;

/** One line for the start of simultaneous faults, and one for the end of each. */
function groupLines(group: readonly FaultEpisode[], facts: RunFacts, untilNs: number): [StoryLine, ...StoryLine[]] {
  const last = group.reduce((a, b) => (b.fromNs > a.fromNs ? b : a));
  const nodes = facts.nodes.filter((node) => group.some((one) => one.nodes.includes(node)));
  const [start] = faultLines({ ...last, nodes }, facts);
  return [start!, ...group.flatMap((one) => faultLines(one, facts, untilNs).slice(1)).sort(byTime)];
}

/** The opening line: the last observed leader or, in a leaderless system, the number of nodes. */
function leaderAt(atNs: number, facts: RunFacts): StoryLine | undefined {
  const { schedule, beganNs, nodes } = facts;
  if (schedule?.leaders.length === 0)
    return { atNs: beganNs, text: nodes.length === 1 ? 'one node is ready' : `${nodes.length} nodes are ready` };
  const leader = leaderSpans(facts).findLast(({ fromNs }) => fromNs <= atNs);
  return (
    leader && {
      atNs: leader.fromNs,
      text: `${leader.node} leads ${nodes.length === 1 ? 'alone' : `${nodes.length} nodes`}`,
    }
  );
}
