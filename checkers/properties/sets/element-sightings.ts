import type { Budget } from '../../framework/budget.ts';
import { ABSENT, FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { EMPTY } from '../../history/tables/list-index.ts';
import { malformed } from '../common/operation-fields.ts';
import { addOperationNames } from './set-history.ts';

/** The operations that concern one element of a grow-only set. Each is a row of the history, or `ABSENT`. */
export interface Sightings {
  readonly value: Value;
  /** The first add that may have taken effect, or else the first that failed. */
  add: number;
  /** The first add and the first read with the element to complete successfully. */
  acknowledged: number;
  firstPresent: number;
  /** The last reads to start with and without the element. Reads that completed before `add` started do not lack it. */
  lastPresent: number;
  lastAbsent: number;
}

/** A successful read, and the elements that it lacks although their add had started when it completed. */
export type ReadVisitor = (read: number, absent: readonly Sightings[], hasDuplicates: boolean) => void;

/**
 * Scans the adds and reads of a history with one set. Takes time proportional to reads times elements, which is also
 * the size of the reads of a set that works.
 *
 * @throws CannotCheck
 */
export function sightingsOf(history: History, budget: Budget, visit?: ReadVisitor): readonly Sightings[] {
  const { values, completedAt, invokedAt, outcome } = history;
  const { lists, parts } = values;
  const added = addedElements(history);
  const invented: Sightings[] = [];
  // Lists are walked in their stored form: decoding every read would take several times as long.
  const byPart = new Array<Sightings | undefined>(parts.size).fill(undefined);
  for (const element of added) {
    const part = parts.find(element.value);
    if (part !== ABSENT) byPart[part] = element;
  }
  const invent = (part: number): Sightings => {
    byPart[part] = unseen(parts.get(part), ABSENT);
    invented.push(byPart[part]);
    return byPart[part];
  };
  const f = history.names.find('read');
  for (let read = 0; read < history.length; read++) {
    if (history.f[read] !== f || outcome[read] !== OK) continue;
    const end = completedAt[read]!;
    let hasDuplicates = false;
    for (let list = listOf(history, read); list !== EMPTY; list = lists.beginning(list)) {
      const element = byPart[lists.last(list)] ?? invent(lists.last(list));
      hasDuplicates ||= element.lastPresent === read;
      element.lastPresent = read;
      if (element.firstPresent === ABSENT || end < completedAt[element.firstPresent]!) element.firstPresent = read;
    }
    const absent: Sightings[] = [];
    for (const element of added) {
      budget.step();
      if (invokedAt[element.add]! > end) break;
      if (element.lastPresent === read) continue;
      element.lastAbsent = read;
      absent.push(element);
    }
    visit?.(read, absent, hasDuplicates);
  }
  return [...added, ...invented];
}

const unseen = (value: Value, add: number): Sightings => ({
  value,
  add,
  acknowledged: ABSENT,
  firstPresent: ABSENT,
  lastPresent: ABSENT,
  lastAbsent: ABSENT,
});

/** In the order of their adds. */
function addedElements(history: History): Sightings[] {
  const { input, outcome, completedAt } = history;
  const adds = addOperationNames.map((name) => history.names.find(name));
  const elements = new Map<number, Sightings>();
  for (let op = 0; op < history.length; op++) {
    if (!adds.includes(history.f[op]!)) continue;
    const id = input[op]!;
    if (id === ABSENT) throw malformed(history, op, 'an element', undefined);
    const element = elements.get(id) ?? unseen(history.values.get(id), op);
    elements.set(id, element);
    if (outcome[element.add] === FAILED && outcome[op] !== FAILED) element.add = op;
    const isFirst = element.acknowledged === ABSENT || completedAt[op]! < completedAt[element.acknowledged]!;
    if (outcome[op] === OK && isFirst) element.acknowledged = op;
  }
  return [...elements.values()].sort((a, b) => a.add - b.add);
}

/** An empty set may read as null. */
function listOf(history: History, read: number): number {
  const id = history.output[read]!;
  const list = id === ABSENT ? ABSENT : history.values.list(id);
  if (list !== ABSENT) return list;
  const value = id === ABSENT ? undefined : history.values.get(id);
  if (value === null) return EMPTY;
  throw malformed(history, read, 'a list of elements', value);
}
