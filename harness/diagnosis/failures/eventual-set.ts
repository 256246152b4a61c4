import { type History, OK } from '../../../checkers/history/history.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import { isFinal } from '../../../checkers/properties/common/final-reads.ts';
import { listElements, nounOf } from '../../../checkers/properties/sets/eventual-set.ts';
import type { Failure } from '../failure.ts';
import { formatList } from '../grammar.ts';
import { buildFailure, counted } from './build-failure.ts';
import type { Evidence } from './evidence.ts';
import { elementsOf } from './last-reads.ts';
import { failedWritesTookEffect } from './sets.ts';

/** Explains a finding of `eventual-set`. A wrong value comes first, because an altered element is also missing. */
export const eventualSetFailure = (evidence: Evidence): Failure | undefined =>
  unsent(evidence) ?? missing(evidence) ?? failedAdds(evidence);

function unsent(evidence: Evidence): Failure | undefined {
  const affected = evidence.affected('unexpected');
  if (affected.length === 0) return undefined;
  const { history } = evidence;
  const [example] = evidence.examples('unexpected');
  const [read = affected[0], add] = example?.operations ?? [];
  const value = example?.fields.element;
  const one = `A read returned ${nounOf(history)} ${value}, which no client had sent`;
  return buildFailure(history, {
    kind: 'phantom value',
    headline:
      affected.length === 1 && value !== undefined
        ? one
        : `${counted(affected.length, 'read')} returned ${nounOf(history)}s that no client had sent`,
    what: 'first reads of values that no client had sent',
    moment: 'answered',
    affected,
    culprit: value === undefined ? read : { op: read!, answer: `contains ${value}` },
    witnesses: [add],
  });
}

const maxNamedNodes = 3;

function missing(evidence: Evidence): Failure | undefined {
  const { history, focus, cited } = evidence;
  const adds = evidence.affected('missing');
  const gaps = gapsOf(history, adds);
  const add = adds.find((op) => op === focus) ?? cited.find((op) => adds.includes(op)) ?? adds[0]!;
  const gap = gaps.find((one) => one.adds.includes(add));
  if (gap === undefined) return undefined;
  const nodes = [...new Set(gaps.map(({ read }) => history.node(read) ?? 'a node'))];
  nodes.sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const named = nodes.length <= maxNamedNodes ? nodes : [...nodes.slice(0, 2), `${nodes.length - 2} other nodes`];
  const noun = nounOf(history);
  const values = [add, ...gap.adds.filter((op) => op !== add)].map((op) => history.values.get(history.input[op]!));
  const answer = `${counted(elementsOf(history, gap.read).length, noun)}; ${values.length} missing: ${listElements(values)}`;
  return buildFailure(history, {
    kind: 'undelivered message',
    headline: `${counted(adds.length, noun)} ${adds.length === 1 ? 'is' : 'are'} missing from ${formatList(named)}`,
    what: `${noun}s that a final read misses`,
    moment: 'sent',
    affected: adds,
    culprit: { op: gap.read, answer },
    causes: [add, history.outcome[add] === OK ? undefined : firstReadOf(history, add)],
  });
}

const addedBy = (history: History, add: number): string => canonical(history.values.get(history.input[add]!));

const readsOf = (history: History): number[] =>
  [...history.f.keys()].filter((op) => history.names.get(history.f[op]!) === 'read' && history.outcome[op] === OK);

/** The final reads that miss the elements of some of these adds. */
const gapsOf = (history: History, adds: readonly number[]): { read: number; adds: number[] }[] =>
  readsOf(history)
    .filter((read) => isFinal(history, read))
    .map((read) => {
      const present = new Set(elementsOf(history, read).map(canonical));
      return { read, adds: adds.filter((add) => !present.has(addedBy(history, add))) };
    })
    .filter((gap) => gap.adds.length > 0);

function firstReadOf(history: History, add: number) {
  const element = addedBy(history, add);
  const op = readsOf(history).find(
    (read) => !history.precedes(read, add) && elementsOf(history, read).some((value) => canonical(value) === element),
  );
  return op === undefined ? undefined : { op, answer: `contains ${element}` };
}

function failedAdds(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const affected = evidence.affected('phantom');
  const [add] = affected;
  if (add === undefined) return undefined;
  const culprit = firstReadOf(history, add);
  return buildFailure(history, { ...failedWritesTookEffect(affected.length), affected, culprit, causes: [add] });
}
