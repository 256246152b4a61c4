import { FAILED, type History, OK } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import { isFinal } from '../../../checkers/properties/common/final-reads.ts';
import { nounOf } from '../../../checkers/properties/sets/set-history.ts';
import { shortened } from '../describe-value.ts';
import type { Failure } from '../failure.ts';
import { formatList } from '../grammar.ts';
import { inputOf } from '../history-columns.ts';
import { buildFailure, counted } from './build-failure.ts';
import type { Evidence } from './evidence.ts';
import { elementsOf, isRead } from './last-reads.ts';

const maxNamedNodes = 3;
const maxListedElements = 5;

/**
 * The checker also counts an element as lost if it should never have appeared. It then names the read that saw the
 * element, or its failed addition.
 */
export function lostAdditions(evidence: Evidence): number[] {
  const { history } = evidence;
  return evidence.affected('lost').filter((op) => !isRead(history, op) && history.outcome[op] !== FAILED);
}

/** Explains elements that did not reach every node, by the nodes whose last reads miss them. */
export function undelivered(evidence: Evidence): Failure | undefined {
  const { history, cited } = evidence;
  const adds = lostAdditions(evidence);
  const [firstAdd] = adds;
  if (firstAdd === undefined) return undefined;
  const gaps = gapsOf(history, adds);
  const add = cited.find((op) => adds.includes(op)) ?? firstAdd;
  const gap = gaps.find((one) => one.adds.includes(add));
  if (gap === undefined) return undefined;
  const nodes = [...new Set(gaps.map(({ read }) => history.node(read) ?? 'a node'))];
  nodes.sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const named = nodes.length <= maxNamedNodes ? nodes : [...nodes.slice(0, 2), `${nodes.length - 2} other nodes`];
  const noun = nounOf(history);
  const values = [add, ...gap.adds.filter((op) => op !== add)].map((op) => inputOf(history, op));
  const answer = `${counted(elementsOf(history, gap.read).length, noun)}; ${values.length} missing: ${listElements(values)}`;
  return buildFailure(history, {
    kind: 'undelivered message',
    headline: `${counted(adds.length, noun)} ${adds.length === 1 ? 'is' : 'are'} missing from ${formatList(named)}`,
    what: `${noun}s that a final read misses`,
    affected: adds,
    culprit: { op: gap.read, answer },
    causes: [add, history.outcome[add] === OK ? undefined : firstReadOf(history, add)],
  });
}

const addedBy = (history: History, add: number): string => canonical(inputOf(history, add));

const readsOf = (history: History): number[] =>
  [...history.f.keys()].filter((op) => isRead(history, op) && history.outcome[op] === OK);

/** The final reads, or else the last read, that miss the elements of some of these adds. */
function gapsOf(history: History, adds: readonly number[]): { read: number; adds: number[] }[] {
  const reads = readsOf(history);
  const finals = reads.filter((read) => isFinal(history, read));
  return (finals.length > 0 ? finals : reads.slice(-1))
    .map((read) => {
      const present = new Set(elementsOf(history, read).map(canonical));
      const lacks = (add: number): boolean =>
        history.key[add] === history.key[read] && !present.has(addedBy(history, add));
      return { read, adds: adds.filter(lacks) };
    })
    .filter((gap) => gap.adds.length > 0);
}

function firstReadOf(history: History, add: number) {
  const element = addedBy(history, add);
  const op = readsOf(history).find(
    (read) => !history.precedes(read, add) && elementsOf(history, read).some((value) => canonical(value) === element),
  );
  return op === undefined ? undefined : { op, answer: `contains ${element}` };
}

/** `4, 7, 9, 11, 12, …` */
function listElements(values: readonly Value[]): string {
  const listed = values.slice(0, maxListedElements).map((value) => shortened(canonical(value), 40));
  return `${listed.join(', ')}${values.length > maxListedElements ? ', …' : ''}`;
}
