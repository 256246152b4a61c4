import type { History } from '../../checkers/history/history.ts';
import type { StoryLine } from '../store/diagnosis.ts';
import { defined } from '../support/defined.ts';
import { counted } from '../support/format.ts';
import { describeCaughtError } from '../support/terminal.ts';
import { describeFault, describeFaultEnd } from './describe-fault.ts';
import { describeOperation } from './describe-operation.ts';
import { triggerSuffix } from './describe-trigger.ts';
import type { Failure } from './failure.ts';
import { type FaultEpisode, faultEpisodesOf, hasEffect } from './fault-episodes.ts';
import { formatTime } from './grammar.ts';
import { leaderLines } from './leader-lines.ts';
import { logEventLines } from './log-event-lines.ts';
import { withSameLine } from './nearby-faults.ts';
import { momentOf, opAt } from './operation-index.ts';
import { repairLines } from './repair-lines.ts';
import { repeatLines } from './repeat-lines.ts';
import type { RunFacts } from './run-facts.ts';

/** Without the lines about leaders, log events and repairs. */
const maxLines = 16;
/** The story of a run that fits into this many lines has all of its operations. */
const maxLinesOfWholeRun = 12;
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
  /** The lines other than those about leaders and log events. */
  readonly events: readonly StoryLine[];
  readonly faults: readonly FaultEpisode[];
  readonly omittedLeaders: number;
}

/** Builds the story in time order: the counterexample and its faults, or everything if the run is small enough. */
export function storyOf({ failure, episodes, all }: StoryInput, history: History, facts: RunFacts): Story {
  const cited = [
    ...operationLines(failure, history),
    ...(failure.events ?? []),
    ...repeatLines(failure, history, facts),
  ];
  const others = othersOf(failure, history, maxLinesOfWholeRun - 1 - cited.length - 2 * all.length);
  const lines = [...cited, ...(others ?? [])];
  const untilNs = (others === undefined ? failure.proof?.toNs : undefined) ?? facts.endNs;
  // In a run without requested faults, these would be a surprise.
  const origin = all.every(({ isProgressTest }) => isProgressTest) ? ' (progress test)' : '';
  const faults: FaultEpisode[] = [];
  const groups: FaultEpisode[][] = [];
  const linesOfFaults = (): StoryLine[] =>
    groups.flatMap((group, at) => {
      const [start, ...ends] = groupLines(group, faults, facts, untilNs);
      // The first fault is always shown, with as many of its ends as fit.
      return [
        { ...start, text: start.text + origin },
        ...(at > 0 ? ends : ends.slice(0, Math.max(1, maxLines - 2 - lines.length))),
      ];
    });
  for (const episode of others === undefined ? episodes : all) {
    if (faults.includes(episode)) continue;
    const group = withSameLine(episode, all).filter((one) => !faults.includes(one));
    groups.push(group);
    faults.push(...group);
    if (groups.length === 1 || lines.length + linesOfFaults().length < maxLines) continue;
    groups.pop();
    faults.splice(-group.length);
  }
  const shown = [...lines, ...linesOfFaults()].sort(byTime);
  const events = [...shown, ...repairLines(shown[0]?.atNs ?? 0, shown.at(-1)?.atNs ?? 0, facts)].sort(byTime);
  // An assertion can fail before the cluster is ready.
  const fromNs = events[0]?.atNs ?? 0;
  const anchorsNs = [...cited.map(({ atNs }) => atNs), untilNs];
  const leaders = leaderLines(fromNs, events.at(-1)?.atNs ?? fromNs, anchorsNs, facts);
  const { proof } = failure;
  const logged = proof ? logEventLines(proof.nodes, Math.min(fromNs, proof.fromNs), proof.toNs, facts) : [];
  return {
    lines: [...leaders.lines, ...logged, ...events].sort(byTime),
    events,
    faults,
    omittedLeaders: leaders.omitted,
  };
}

/** The story with every fault of the run, for a run that has only those that matter. */
export function withAllFaults(story: readonly StoryLine[], facts: RunFacts): StoryLine[] {
  try {
    return replaceFaults(story, facts);
  } catch (error) {
    return [...story, { atNs: facts.endNs, text: describeCaughtError('the other faults could not be shown', error) }];
  }
}

function replaceFaults(story: readonly StoryLine[], facts: RunFacts): StoryLine[] {
  const all = faultEpisodesOf(facts).filter(hasEffect);
  const isOfFault = ({ atNs, operation, role }: StoryLine): boolean =>
    (operation ?? role) === undefined && all.some(({ fromNs, lastNs }) => fromNs === atNs || lastNs === atNs);
  const groups: FaultEpisode[][] = [];
  for (const episode of all) {
    const taken = groups.flat();
    if (!taken.includes(episode)) groups.push(withSameLine(episode, all).filter((one) => !taken.includes(one)));
  }
  const faults = groups.flatMap((group) => groupLines(group, all, facts, facts.endNs));
  return [...story.filter((line) => !isOfFault(line)), ...faults].sort(byTime);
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
  const others = ['witness', 'cause'].flatMap((wanted) => operations.filter(({ role }) => role === wanted));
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

/** One line for the start of simultaneous faults, and one for the end of each, unless a `shown` partition replaces it. */
function groupLines(
  group: readonly FaultEpisode[],
  shown: readonly FaultEpisode[],
  facts: RunFacts,
  untilNs: number,
): [StoryLine, ...StoryLine[]] {
  const last = group.reduce((a, b) => (b.fromNs > a.fromNs ? b : a));
  const [first = last] = group;
  if (last.actions[0]?.kind === 'administer' && group.length > 1) {
    const repeated = `${counted(group.length - 1, 'more time')} until ${formatTime(last.fromNs)}`;
    const text = `${describeFault(first, facts.nodes)}; it runs ${repeated}`;
    return [{ atNs: first.fromNs, text }];
  }
  const nodes = facts.nodes.filter((node) => group.some((one) => one.nodes.includes(node)));
  const start = defined(faultLines({ ...last, nodes }, facts)[0], 'a fault has a start');
  const ends = group
    .filter((one) => !shown.some((next) => replaces(next, one)))
    .flatMap((one) => faultLines(one, facts, untilNs).slice(1));
  const text = shown.some((previous) => replaces(last, previous)) ? `instead, ${start.text}` : start.text;
  return [{ ...start, text }, ...ends.sort(byTime)];
}

const isCut = ({ actions }: FaultEpisode): boolean => actions[0]?.kind === 'cut';

/** A partition names all links that are cut, so the end of the previous one adds nothing. */
const replaces = (next: FaultEpisode, previous: FaultEpisode): boolean =>
  next !== previous && isCut(next) && isCut(previous) && next.firstNs === previous.lastNs;
