/** Diagnoses a violated invariant in the user's terms: its query, the offending rows and the related HTTP requests. */

import type { History } from '../../checkers/history/history.ts';
import type { Value } from '../../checkers/history/operation.ts';
import type { Evaluation } from '../../checkers/properties/applications/invariants/evaluations.ts';
import type { RelatedRequest } from '../../checkers/properties/applications/invariants/related-requests.ts';
import { fieldsIn, requestOf } from '../../checkers/properties/applications/invariants/requests.ts';
import { describeViolated, firstViolation } from '../../checkers/properties/applications/invariants.ts';
import { type Diagnosis, diagnosisRevision, type StoryLine, type ViolatedInvariant } from '../store/diagnosis.ts';
import { defined } from '../support/defined.ts';
import { duration } from '../support/format.ts';
import { describeActiveFault } from './describe-fault.ts';
import { describeContents, requestLabel, valueText } from './describe-request.ts';
import { type FaultEpisode, faultEpisodesOf, unrecordedOf } from './fault-episodes.ts';
import { formatList, formatTime } from './grammar.ts';
import { cellOf } from './history-columns.ts';
import { LostReplies } from './lost-replies.ts';
import type { RunFacts } from './run-facts.ts';
import { describeStatements } from './statements.ts';
import { faultLines } from './story.ts';
import { histogramOf, windowOf } from './window.ts';

const maxFaults = 3;
const backgroundNs = 1e9;
const maxCellLength = 80;

interface Run {
  readonly history: History;
  readonly facts: RunFacts;
  readonly episodes: readonly FaultEpisode[];
}

interface Interval {
  readonly fromNs: number;
  readonly toNs: number;
}

/** Undefined if the history has no violated evaluation. */
export function diagnoseInvariant(history: History, facts: RunFacts): Diagnosis | undefined {
  const found = firstViolation(history);
  if (found === undefined) return undefined;
  const { violated, held, requests } = found;
  const run = { history, facts, episodes: faultEpisodesOf(facts) };
  const intervals = requests.map(({ op }) => intervalOf(op, run));
  const isMatched = requests.some(({ rows }) => rows.length > 0);
  const isTimely = violated.withinMs === undefined && held !== undefined;
  const faults = activeIn(
    [...intervals.map(withBackgroundWork), ...(isTimely ? [{ fromNs: held.ns, toNs: violated.ns }] : [])],
    run,
  );
  const lostReplies = new LostReplies(history);
  const story = [
    ...requests.map((request) => requestLine(request, (violated.rows?.length ?? 0) > 1, run)),
    ...requests.flatMap(({ op }) => lostReplies.during(op)),
    ...faults
      .filter(({ fromNs }) => fromNs <= violated.ns)
      .slice(-maxFaults)
      .flatMap((episode) => faultLines(episode, facts)),
  ].filter(({ atNs }) => atNs <= violated.ns);
  const last = violated.withinMs === undefined ? 'is violated' : 'still does not hold at its deadline';
  // A deadline passes long after the requests, when nothing happens any more.
  const anchorNs = isMatched ? defined(intervals.at(-1), 'a matched row has a request').fromNs : violated.ns;
  const ends = intervals.flatMap(({ fromNs, toNs }) => [fromNs, toNs]);
  const window = windowOf([anchorNs, ...ends, ...(isTimely ? [violated.ns] : [])], facts.endNs);
  return {
    revision: diagnosisRevision,
    kind: `violation of invariant "${violated.name}"`,
    headline: `Invariant ${describeViolated(violated)}`,
    sentence: sentenceOf(violated, held, run),
    invariant: {
      name: violated.name,
      ...(violated.source !== undefined && { source: violated.source }),
      ...tableOf(violated.rows ?? []),
      count: Math.max(violated.count ?? 0, violated.rows?.length ?? 0),
      matchedRows: [...new Set(requests.flatMap(({ rows }) => rows))].sort((a, b) => a - b),
    },
    story: [
      ...story.sort((a, b) => a.atNs - b.atNs),
      { atNs: violated.ns, text: `"${violated.name}" ${last}`, role: 'culprit' },
    ],
    operations: requests.map(({ op }) => ({ operation: history.index(op), role: isMatched ? 'cause' : 'witness' })),
    affected: { what: 'violated invariants', count: 1, histogram: histogramOf([violated.ns], window) },
    window,
  };
}

/** Until the response, or until the client gave up. */
function intervalOf(op: number, { history, facts }: Run): Interval {
  const { invokedNs, completedNs, givenUp } = history;
  return {
    fromNs: cellOf(invokedNs, op),
    toNs: givenUp.ns[givenUp.op.indexOf(op)] ?? Math.min(cellOf(completedNs, op), facts.endNs),
  };
}

/** A fault just after a response may interrupt the work that the request left to the background. */
const withBackgroundWork = ({ fromNs, toNs }: Interval): Interval => ({ fromNs, toNs: toNs + backgroundNs });

const activeIn = (intervals: readonly Interval[], { episodes }: Run): FaultEpisode[] =>
  episodes.filter(({ firstNs, lastNs }) => intervals.some(({ fromNs, toNs }) => firstNs <= toNs && lastNs >= fromNs));

function describeFaults(episodes: readonly FaultEpisode[], { nodes }: RunFacts): string {
  const all = [...new Set(episodes.map((episode) => describeActiveFault(episode, nodes)))];
  return formatList(all.length > maxFaults ? [...all.slice(0, maxFaults), 'other faults were active'] : all);
}

function requestLine({ op, rows }: RelatedRequest, namesRows: boolean, run: Run): StoryLine {
  const operation = run.history.operation(op);
  const request = requestOf(operation);
  const interval = intervalOf(op, run);
  const { f, index, process, processName, node, outcome } = operation;
  const faults = activeIn([interval], run);
  const { statements } = run.facts;
  const about = [
    `${f}${request.retry > 0 ? `, retry ${request.retry}` : ''}`,
    `client ${request.client ?? processName ?? process}${node === undefined ? '' : ` at ${node}`}`,
    duration(Math.round(interval.toNs - interval.fromNs)),
    ...(outcome === 'unknown' ? ['outcome unknown'] : []),
    ...(namesRows && rows.length > 0
      ? [`row${rows.length > 1 ? 's' : ''} ${formatList(rows.map((row) => String(row + 1)))}`]
      : []),
  ];
  return {
    atNs: interval.fromNs,
    text: requestLabel(operation),
    operation: index,
    role: rows.length > 0 ? 'cause' : 'witness',
    details: [
      about.join(' · '),
      ...describeContents(request),
      ...(faults.length === 0 ? [] : [`meanwhile, ${describeFaults(faults, run.facts)}`]),
      ...(statements ? describeStatements(op, run.history, statements, (other) => intervalOf(other, run)) : []),
    ],
  };
}

function sentenceOf({ ns, phase, withinMs, afterMs }: Evaluation, held: Evaluation | undefined, run: Run): string {
  const at = formatTime(ns);
  if (phase === 'ready') return `It did not hold at ${at}, before the load and the faults began.`;
  if (withinMs !== undefined) {
    const after = afterMs === undefined ? '' : `, ${duration(Math.round(afterMs * 1e6))} after recovery`;
    return `It still did not hold at ${at}${after}.`;
  }
  const when = `${at}${phase === 'final' ? ', after recovery' : ''}`;
  if (held === undefined) return `It did not hold at ${when}, the first time that it could be evaluated.`;
  const times = `It held at ${formatTime(held.ns)}, but not at ${when}.`;
  const { facts, episodes } = run;
  const faults = activeIn([{ fromNs: held.ns, toNs: ns }], run);
  if (faults.length > 0) return `${times} In between, ${describeFaults(faults, facts)}.`;
  const isUncertain = facts.faultsUnknown || unrecordedOf(facts, episodes).length > 0;
  return isUncertain ? times : `${times} No fault was active in between.`;
}

/** Rows that are not objects have the single column `value`. */
function tableOf(rows: readonly Value[]): Pick<ViolatedInvariant, 'columns' | 'rows'> {
  const records = rows.map((row) => new Map(Object.entries(fieldsIn(row))));
  for (const [at, record] of records.entries()) if (record.size === 0) record.set('value', rows[at]);
  const columns = [...new Set(records.flatMap((record) => [...record.keys()]))];
  const cell = (value: Value | undefined): string => (value === undefined ? '' : valueText(value, maxCellLength));
  return { columns, rows: records.map((record) => columns.map((column) => cell(record.get(column)))) };
}
