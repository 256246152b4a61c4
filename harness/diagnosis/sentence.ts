import type { Note } from '../schedule/notes.ts';
import { count } from '../support/format.ts';
import type { Pattern } from './association.ts';
import {
  describeActiveFault,
  describeFaultEnd,
  describeFaultStart,
  describeNodeState,
  pluralPhrasesOf,
  scenarioSuffix,
} from './describe-fault.ts';
import { type Failure, inProgress } from './failure.ts';
import { type FaultEpisode, unrecordedOf } from './fault-episodes.ts';
import { isInstant } from './fault-intervals.ts';
import { formatList, formatTime } from './grammar.ts';

export interface SentenceInput {
  readonly failure: Failure;
  readonly pattern: Pattern | undefined;
  /** All faults of the cluster. */
  readonly episodes: readonly FaultEpisode[];
  readonly nodes: readonly string[];
  readonly notes?: readonly Note[];
  /** See `RunFacts`. */
  readonly faultsUnknown?: true | undefined;
}

const maxTimesListed = 3;

/** Describes when the affected operations happened, at which nodes, and how they relate to faults, if at all. */
export function sentenceOf(input: SentenceInput): string {
  const { failure, pattern } = input;
  if (pattern === undefined) return `${describeTimeAndPlace(input)}.`;
  const how = describePattern(pattern, input);
  if (pattern.basis === 'onset') return `The first was${happened(failure, pattern)} ${how}; none before.`;
  if (pattern.basis === 'end') return `The last was${happened(failure, pattern)} ${how}; none after.`;
  const isCompared = pattern.basis === 'usual' && pattern.shifts >= minShiftsForBaseRate;
  const when = pattern.hypothesis.relation === 'before' ? 'shortly before' : 'during';
  const usual = ` (${percentOf(pattern.baseRate)} of all operations of this kind completed ${when} such a fault.)`;
  return `${subjectOf(failure, pattern)} ${how}.${isCompared ? usual : ''}`;
}

/** Fewer operations, as in a shrunk run, do not give a meaningful base rate. */
const minShiftsForBaseRate = 20;

const percentOf = (share: number): string => `${Math.max(1, Math.min(99, Math.round(100 * share)))}%`;

/** `183 of 184 were acknowledged`. */
function subjectOf(failure: Failure, pattern: Pattern | undefined): string {
  const all = failure.affected.length;
  const was = happened(failure, pattern);
  const fitting = pattern?.fitting ?? all;
  if (all === 1) return `The ${failure.affected[0]!.operation === undefined ? 'failure' : 'operation'} was${was}`;
  const them = failure.noun === undefined ? '' : ` ${failure.noun}`;
  if (fitting < all) return `${count(fitting)} of ${count(all)}${them} were${was}`;
  return `${all === 2 ? 'Both' : `All ${count(all)}`}${them} were${was}`;
}

const happened = ({ moment }: Failure, pattern: Pattern | undefined): string =>
  pattern?.hypothesis.relation === 'across' ? '' : ` ${moment}`;

const prepositions: Readonly<Record<string, string>> = { [inProgress]: 'at', submitted: 'to', 'first sent': 'to' };

const prepositionOf = ({ moment }: Failure): string => prepositions[moment] ?? 'by';

function describePattern(
  { hypothesis, episodes, withinNs, affected }: Pattern,
  { nodes, failure }: SentenceInput,
): string {
  const by = prepositionOf(failure);
  if (hypothesis.relation === 'node') return `${by} ${hypothesis.node}; no fault stands out`;
  const [episode, ...more] = episodes as [FaultEpisode, ...FaultEpisode[]];
  const within = `within ${formatDuration(withinNs)}`;
  const scenario = scenarioSuffix(episode);
  const words = pluralPhrasesOf(episodes);
  const isOfClients = episode.clients.length > 0;
  const targets = isOfClients ? 'clients' : episode.nodes.length === 0 ? 'admin commands' : 'nodes';
  const begun = [...new Set(episodes.map((episode) => describeFaultStart(episode, nodes)))];
  const began = `${begun.length === 1 ? begun[0] : `${targets} were ${words.started}`}${scenario}`;
  const times =
    episodes.length > maxTimesListed
      ? `, on ${episodes.length} occasions`
      : ` at ${formatList(episodes.map(({ fromNs }) => formatTime(fromNs)))}`;
  const alone = more.length === 0;
  const [node] = episode.nodes;
  const one = alone && episode.nodes.length === 1 ? node : undefined;
  const theirs = affected === 1 ? 'its client was' : 'their clients were';
  switch (hypothesis.relation) {
    case 'across':
      return `in progress when ${began}${times}`;
    case 'at':
      if (isOfClients) return `while ${theirs} ${words.active}${scenario}`;
      if (one !== undefined) return `${by} ${one} while it was ${describeNodeState(episode, one)}${scenario}`;
      return alone
        ? `while ${describeActiveFault(episode, nodes)}${scenario}`
        : `${by} nodes that were ${words.active}${scenario}`;
    case 'during':
      return alone
        ? `while ${describeActiveFault(episode, nodes)}${scenario}`
        : `while ${targets} were ${words.active}${scenario}`;
    case 'before':
      return `${within} before ${began}${times}`;
    case 'soon':
      return `${within} after ${began}${times}`;
    case 'back':
      if (isOfClients) return `${within} after ${theirs} ${words.ended}${scenario}`;
      if (one !== undefined) return `${by} ${one} ${within} after it was ${words.ended}${scenario}`;
      return `${by} nodes ${within} after they were ${words.ended}${scenario}`;
    case 'after':
      return alone
        ? `${within} after ${describeFaultEnd(episode, nodes, 'then') ?? begun[0]} at ${formatTime(episode.lastNs)}${scenario}`
        : `${within} after ${targets} were ${words.ended}${scenario}`;
    default:
      return hypothesis satisfies never;
  }
}

/** Describes the times and nodes of the affected operations when there is no pattern. */
function describeTimeAndPlace({ failure, episodes, nodes, notes = [], faultsUnknown }: SentenceInput): string {
  const { affected } = failure;
  const first = affected[0]!;
  const last = affected.at(-1)!;
  const when =
    formatTime(first.atNs) === formatTime(last.atNs)
      ? `at ${formatTime(first.atNs)}`
      : `between ${formatTime(first.atNs)} and ${formatTime(last.atNs)}`;
  const where = [...new Set(affected.flatMap(({ node }) => node ?? []))].sort();
  const at = where.length === 0 || where.length > 3 ? '' : ` ${prepositionOf(failure)} ${formatList(where)}`;
  const base = `${subjectOf(failure, undefined)}${at} ${when}`;
  if (faultsUnknown) return base;
  const unrecorded = unrecordedOf({ notes }, episodes).map(({ fromNs, toNs = Number.POSITIVE_INFINITY }) => ({
    firstNs: fromNs,
    lastNs: toNs,
  }));
  const faults = [...episodes, ...unrecorded];
  if (faults.length === 0) return `${base}; no fault was active`;
  const earlier = faults.filter(({ firstNs }) => firstNs <= last.atNs);
  if (earlier.some(({ lastNs }) => lastNs >= first.atNs)) return `${base}; no fault stands out`;
  const mayBeOlder = earlier.length > 0 && lastingKinds.includes(failure.kind);
  const lead = mayBeOlder
    ? `${base}. A wrong total persists, so an earlier fault may be the cause`
    : `${base}, when no fault was active`;
  // The liveness test precedes all final reads, so it is named only if there is no other fault to name.
  const requested = [...episodes.filter(({ isLivenessTest }) => !isLivenessTest), ...unrecorded];
  const [over] = (mayBeOlder && requested.length === 0 ? faults : requested)
    .filter(({ lastNs }) => lastNs < first.atNs)
    .sort((a, b) => b.lastNs - a.lastNs);
  if (over === undefined) return lead;
  return `${lead}; the last ended at ${formatTime(over.lastNs)}${'actions' in over ? describeEnding(over, nodes) : ''}`;
}

/** Failures that corrupt a sum. The corruption may be much older than the operation that reveals it. */
const lastingKinds = ['wrong counter', 'wrong total', 'addition counted twice'];

/** `, when n3 was reconnected`; empty if nothing was healed. */
function describeEnding(episode: FaultEpisode, nodes: readonly string[]): string {
  const instant = isInstant(episode.actions[0]!) ? describeFaultStart(episode, nodes) : undefined;
  const ended = instant ?? describeFaultEnd(episode, nodes, 'then');
  return ended === undefined ? '' : `, when ${ended}${scenarioSuffix(episode)}`;
}

const formatDuration = (ns: number): string =>
  ns < 10e6 ? '10 ms' : ns < 100e6 ? `${Math.ceil(ns / 1e6)} ms` : `${(Math.ceil(ns / 1e8) / 10).toFixed(1)} s`;
