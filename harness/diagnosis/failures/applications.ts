import { FAILED, type History, OK } from '../../../checkers/history/history.ts';
import { defined } from '../../support/defined.ts';
import { formatValue } from '../describe-value.ts';
import type { Failure } from '../failure.ts';
import { cellOf } from '../history-columns.ts';
import { LostReplies } from '../lost-replies.ts';
import { buildFailure, inFigures } from './build-failure.ts';
import type { Evidence } from './evidence.ts';
import { type Fields, fieldsOf, recordsIn } from './fields.ts';
import { fill } from './properties.ts';

const times = (count: number): string => (count === 2 ? 'twice' : `${inFigures(count)} times`);

const requests = 'idempotent-request';
const jobs = 'job-submit';

export const idempotencyFailure = (evidence: Evidence): Failure | undefined => keyFailure(requests, evidence);

export const jobQueueFailure = (evidence: Evidence): Failure | undefined => keyFailure(jobs, evidence);

const maxRequestsShown = 4;
const maxLostRepliesShown = 3;

/** One key's violation: the operation that exposes it, the requests before it, and the checker's other evidence. */
interface Case {
  readonly exposing: number;
  readonly sent: readonly number[];
  readonly cited: readonly number[] | undefined;
  readonly fields: Fields | undefined;
}

function keyFailure(request: string, evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const [found] = evidence.found();
  if (found === undefined) return undefined;
  const { name, declared } = found;
  const { kind, what, moment } = declared;
  const cases = casesOf(evidence, name, request);
  const lost = new LostReplies(history);
  const examples = cases.filter(({ cited }) => cited !== undefined);
  const isInterrupted = (op: number): boolean => history.outcome[op] !== OK && lost.during(op).length > 0;
  const chosen = examples.find((one) => one.sent.some(isInterrupted)) ?? examples[0] ?? cases[0];
  const { exposing, sent, cited = [], fields } = defined(chosen, 'a violation affects a key');
  const shown = sent
    .toSorted((a, b) => relevance(history, b, lost) - relevance(history, a, lost))
    .slice(0, maxRequestsShown);
  const { key = null, output } = history.operation(exposing);
  const effects = Array.isArray(output) ? output.length : Number(fieldsOf(output).effects);
  const headline = fill(declared.headline, { ...fields, key: formatValue(key), times: times(effects) });
  const others = cases.length - 1;
  const failure = buildFailure(history, {
    kind,
    headline: `${headline}${others === 0 ? '' : ` (and ${inFigures(others)} more)`}`,
    what,
    affected: cases.map((one) => datingOperation(history, one, moment)),
    culprit: exposing,
    causes: [...shown, ...cited.filter((op) => !sent.includes(op))],
  });
  const lines = new Map(shown.flatMap((op) => lost.during(op)).map((line) => [`${line.atNs} ${line.text}`, line]));
  const events = [...lines.values()].slice(0, maxLostRepliesShown);
  if (request !== jobs) return { ...failure, events };
  const workers = recordsIn(fieldsOf(output).executions).map(({ worker }) => String(worker));
  return {
    ...failure,
    events,
    proof: failure.proof && { ...failure.proof, nodes: [...workers, ...failure.proof.nodes] },
  };
}

function casesOf(evidence: Evidence, kind: string, request: string): readonly Case[] {
  const { history } = evidence;
  const byKey = new Map<number, { exposing: number; sent: number[] }>();
  for (const exposing of evidence.affected(kind)) byKey.set(cellOf(history.key, exposing), { exposing, sent: [] });
  const f = history.names.find(request);
  for (let op = 0; op < history.length; op++) {
    const ofKey = history.f[op] === f ? byKey.get(cellOf(history.key, op)) : undefined;
    if (ofKey !== undefined && !history.precedes(ofKey.exposing, op)) ofKey.sent.push(op);
  }
  const examples = evidence.examples(kind);
  return [...byKey.values()].map(({ exposing, sent }) => {
    const example = examples.find(({ operations }) => operations.includes(exposing));
    return { exposing, sent, cited: example?.operations, fields: example?.fields };
  });
}

const isAcknowledged = (history: History, op: number): boolean =>
  history.outcome[op] === OK && fieldsOf(history.operation(op).result).inProgress !== true;

/** The read that exposes a failure may come much later than its cause, so a request dates it. */
function datingOperation(history: History, { sent, exposing }: Case, moment: string | undefined): number {
  const acknowledged = moment === 'acknowledged' ? sent.find((op) => isAcknowledged(history, op)) : undefined;
  return acknowledged ?? sent.find((op) => history.outcome[op] !== FAILED) ?? sent[0] ?? exposing;
}

/** Ranks the requests of a key for a story that has no room for all of them. */
function relevance(history: History, op: number, lost: LostReplies): number {
  if (history.outcome[op] === FAILED) return 0;
  if (history.outcome[op] === OK) return isAcknowledged(history, op) ? 3 : 1;
  return lost.during(op).length > 0 ? 4 : 2;
}
