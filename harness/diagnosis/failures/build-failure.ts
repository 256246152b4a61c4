import { ABSENT, type History } from '../../../checkers/history/history.ts';
import type { Role } from '../../store/diagnosis.ts';
import { counted, count as inFigures } from '../../support/format.ts';
import { formatKey, shortened } from '../describe-value.ts';
import type { Affected, Failure, Proof } from '../failure.ts';
import { cellOf, completesBefore, endTimesOf } from '../history-columns.ts';
import { momentOf } from '../operation-index.ts';
import { rankOf } from './rank.ts';

/** A failure whose operations are identified by their row in the history. */
export interface FailureDraft extends Omit<Failure, 'affected' | 'operations' | 'rank'> {
  readonly affected: readonly number[];
  /** The last correct observation; by default the first cited operation. */
  readonly since?: number | undefined;
  /** See `Proof`; by default, true if the culprit is the first of several affected operations. */
  readonly isFirst?: boolean;
  /** See `Proof`: the operations that contradict each other, if the culprit only reveals that. */
  readonly conflicting?: readonly number[] | undefined;
  readonly culprit: CitedOperation | undefined;
  readonly causes?: readonly (CitedOperation | undefined)[];
  readonly witnesses?: readonly (CitedOperation | undefined)[];
}

/** An operation of the counterexample. `answer` replaces its raw response in the story. */
export type CitedOperation = number | { readonly op: number; readonly answer: string };

export function buildFailure(history: History, draft: FailureDraft): Failure {
  const { kind, headline, what, remarks } = draft;
  const affected = draft.affected.map((op): Affected => {
    const node = history.node(op);
    return { operation: history.index(op), atNs: momentOf(op, history), ...(node === undefined ? {} : { node }) };
  });
  const parts = new Map<number, Failure['operations'][number]>();
  const take = (part: CitedOperation | undefined, role: Role): void => {
    const { op, ...answer } = typeof part === 'object' ? part : { op: part ?? ABSENT };
    if (op !== ABSENT && !parts.has(op)) parts.set(op, { operation: history.index(op), role, ...answer });
  };
  take(draft.culprit, 'culprit');
  for (const part of draft.causes ?? []) take(part, 'cause');
  for (const part of draft.witnesses ?? []) take(part, 'witness');
  return {
    kind,
    rank: rankOf(kind),
    headline,
    what,
    ...(remarks && { remarks }),
    proof: proofOf(history, draft, [...parts.keys()]),
    affected: affected.sort((a, b) => a.atNs - b.atNs),
    operations: Array.from(parts)
      .sort(([a], [b]) => a - b)
      .map(([, part]) => part),
  };
}

function proofOf(
  history: History,
  { since, isFirst, affected, conflicting }: FailureDraft,
  cited: readonly number[],
): Proof | undefined {
  const [culprit] = cited;
  if (culprit === undefined) return undefined;
  // An operation that starts after the culprit is what shows it to be wrong.
  const revealing = cited
    .filter((op) => op === culprit || cellOf(history.invokedNs, op) > momentOf(culprit, history))
    .reduce((last, op) => (momentOf(op, history) > momentOf(last, history) ? op : last));
  const toNs = momentOf(revealing, history);
  const causedByNs = conflicting === undefined ? toNs : lastEndOf(history, conflicting);
  return {
    fromNs: cellOf(history.invokedNs, since ?? cited.reduce((a, b) => Math.min(a, b))),
    toNs,
    ...(causedByNs < toNs && { causedByNs }),
    nodes: [...new Set(cited.flatMap((op) => history.node(op) ?? []))],
    node: history.node(revealing),
    isFirst: affected.length > 1 && (isFirst ?? earliest(history, affected) === culprit),
  };
}

function lastEndOf(history: History, operations: readonly number[]): number {
  const endedNs = endTimesOf(history);
  return Math.max(...operations.map((op) => cellOf(endedNs, op)));
}

/** For events at a node, such as crashes. */
export function proofAtNode(affected: readonly Affected[]): Proof | undefined {
  const [first] = affected.toSorted((a, b) => a.atNs - b.atNs);
  if (first?.node === undefined) return undefined;
  return { fromNs: first.atNs, toNs: first.atNs, nodes: [first.node], node: first.node, isFirst: affected.length > 1 };
}

/** The operation that completed first. */
export function earliest(history: History, operations: readonly number[]): number | undefined {
  if (operations.length === 0) return undefined;
  return operations.reduce((first, op) => (completesBefore(history, op, first) ? op : first));
}

const maxNameLength = 32;

/** The node that served all the operations, if there is one. */
export function commonNode(history: History, operations: readonly number[]): string | undefined {
  const nodes = new Set(operations.map((op) => history.node(op)));
  const [node] = nodes;
  return nodes.size === 1 && node !== undefined ? shortened(node, maxNameLength) : undefined;
}

/** The key of all the operations, if they have the same one, and it fits into a headline as one word. */
export function commonKey(history: History, operations: readonly number[]): string | undefined {
  const key = history.key[operations[0] ?? 0];
  const isOne = key !== undefined && key !== ABSENT && operations.every((op) => history.key[op] === key);
  const name = isOne ? formatKey(history.keys.get(key)) : undefined;
  return name === undefined || name.includes(' ') ? undefined : shortened(name, maxNameLength);
}

const prefixed = (prefix: string, text: string | undefined): string => (text === undefined ? '' : prefix + text);

/** ` at n5` if one node served all the operations; otherwise empty. */
export const atNode = (history: History, operations: readonly number[]): string =>
  prefixed(' at ', commonNode(history, operations));

/** ` of r5` if all the operations are on one key; otherwise empty. */
export const ofObject = (history: History, operations: readonly number[]): string =>
  prefixed(' of ', commonKey(history, operations));

/** ` r5` if all the operations are on one key; otherwise empty. */
export const ofKey = (history: History, operations: readonly number[]): string =>
  prefixed(' ', commonKey(history, operations));

/**
 * The first operation to complete on each object. A corrupted object stays corrupted, so only its first wrong response
 * dates the failure.
 */
export function firstOfEach(history: History, wrong: readonly number[]): readonly number[] {
  const firsts = new Map<number, number>();
  for (const op of wrong) {
    const key = cellOf(history.key, op);
    const first = firsts.get(key);
    if (first === undefined || completesBefore(history, op, first)) firsts.set(key, op);
  }
  return [...firsts.values()].sort((a, b) => a - b);
}

const maxHeadlineWords = 12;

export function truncateHeadline(text: string): string {
  const words = text.trim().split(/\s+/);
  return words.length <= maxHeadlineWords ? words.join(' ') : `${words.slice(0, maxHeadlineWords).join(' ')}…`;
}

/** `Two clients held lock l1, twice`. */
export const withCount = (headline: string, count: number): string =>
  count === 1 ? headline : `${headline}, ${count === 2 ? 'twice' : `${inFigures(count)} times`}`;

export { counted, inFigures };
