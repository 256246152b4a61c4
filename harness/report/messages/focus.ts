/** Selects the few messages that explain a violation. */
import { isClientName } from '../../store/message-journal.ts';
import { isDropped, type Message, payloadOf } from '../data/messages.ts';
import { none, type Row, rowOf, rowOfIndex } from '../data/operations.ts';
import type { Report } from '../data/report.ts';

export type Cited = Pick<Row, 'f' | 'key' | 'input' | 'node' | 'invokedNs' | 'completedNs'>;

/** The focus must be legible without zooming. */
const maxFocus = 24;
const maxCited = 6;
const maxDropped = 6;

/** The operations of the diagnosis, or else the first ones that the findings cite. */
export function citedOperations({ verdict, operations }: Pick<Report, 'verdict' | 'operations'>): Cited[] {
  const diagnosed = (verdict?.diagnosis?.operations ?? []).map(({ operation }) => operation);
  const indexes = diagnosed.length > 0 ? diagnosed : (verdict?.findings ?? []).flatMap((each) => each.operations);
  const rows = [...new Set(indexes)].slice(0, maxCited).map((index) => rowOfIndex(operations, index));
  return rows.filter((row) => row !== none).map((row) => rowOf(operations, row));
}

/** The values that may identify an operation in messages: its key, the keys of its transaction, or its element. */
export function termsOf({ key, input }: Cited): string[] {
  const stepKeys = [...(input ?? '').matchAll(/\["(?:r|w|append)","?([^,"]+)/g)].map((match) => match[1]!);
  const element = input === undefined || /^(null$|[[{])/.test(input) ? [] : [input];
  return [...(key === undefined ? [] : [key]), ...stepKeys, ...element].map((term) => term.replaceAll('"', ''));
}

const tokenOf = (term: string): string => `(?<![\\w.-])${term.replaceAll(/[^\w ]/g, '\\$&')}(?![\\w.])`;

/** Matches text that contains one of the terms as a whole word or number. */
export const patternOf = (terms: readonly string[]): RegExp => new RegExp(terms.map(tokenOf).join('|') || '(?!)');

/**
 * The positions of the messages that matter, ascending. In order of priority: the clients' requests and replies; the
 * dropped messages that mention the element or key, first those to the operations' nodes; the messages that brought it
 * to their senders; and other messages between servers that mention it.
 */
export function focusOf(cited: readonly Cited[], list: readonly Message[]): number[] {
  const requests = cited.map((operation) => requestOf(operation, list));
  const replies = requests.map((at) => (at === none ? none : list.findIndex(({ request }) => request === at)));
  const tests = cited.flatMap((operation, at) => mentionTests(operation, list[requests[at]!]));
  const fromNs = Math.min(...cited.map(({ invokedNs }) => invokedNs));
  const toNs = Math.max(...cited.map(({ completedNs }) => completedNs ?? Number.POSITIVE_INFINITY));
  const anyTerm = patternOf(cited.flatMap(termsOf));
  const between = [...list.keys()].filter((at) => {
    const { src, dest, sentNs } = list[at]!;
    return sentNs >= fromNs && sentNs <= toNs && !isClientName(src) && !isClientName(dest);
  });
  const mentions = between.filter((at) => {
    if (tests.length === 0 || !anyTerm.test(list[at]!.text)) return false;
    const payload = payloadOf(list[at]!.text);
    return tests.some((test) => test(payload));
  });

  const nodes = new Set(cited.map(({ node }) => node));
  const isToNode = (at: number): boolean => nodes.has(list[at]!.dest);
  // Without a term, as for a counter, any message to or from the operations' nodes may have carried the update.
  const related = tests.length > 0 ? mentions : between.filter((at) => isToNode(at) || nodes.has(list[at]!.src));
  const dropped = related.filter((at) => isDropped(list[at]!));
  const decisive = [...dropped.filter(isToNode), ...dropped.filter((at) => !isToNode(at))].slice(0, maxDropped);
  const paths = decisive.flatMap((at) => pathTo(at, mentions, list, list[requests[0]!]?.dest));
  const ranked = new Set([...requests, ...replies, ...decisive, ...paths, ...mentions]);
  ranked.delete(none);
  return [...ranked].slice(0, maxFocus).sort((a, b) => a - b);
}

/** The history does not name the client, so concurrent requests to the node are distinguished by their content. */
function requestOf(operation: Cited, list: readonly Message[]): number {
  const { f, node, invokedNs, completedNs = Number.POSITIVE_INFINITY } = operation;
  const patterns = termsOf(operation).map((term) => patternOf([term]));
  let best = { at: none, score: -1, sentNs: 0 };
  for (const [at, { src, dest, sentNs, type, text }] of list.entries()) {
    if (sentNs < invokedNs || sentNs > completedNs || !isClientName(src) || dest !== (node ?? dest)) continue;
    const payload = payloadOf(text);
    const score = Number(type === f) + patterns.filter((pattern) => pattern.test(payload)).length;
    if (score > best.score || (score === best.score && sentNs < best.sentNs)) best = { at, score, sentNs };
  }
  return best.at;
}

/** Uses only terms that the request contains, because a history may have keys that are never sent. */
function mentionTests(operation: Cited, request: Message | undefined): ((payload: string) => boolean)[] {
  const sent = payloadOf(request?.text ?? '');
  const terms = termsOf(operation).filter((term) => patternOf([term]).test(sent));
  const fields = terms.map((term) => ({ term, field: new RegExp(`"(\\w+)":"?${tokenOf(term)}`).exec(sent)?.[1] }));
  const keys = fields.filter(({ field }) => field === 'key');
  // A register's values and a counter's deltas repeat, so they identify nothing.
  return (keys.length > 0 ? keys : fields.filter(({ field }) => field !== 'delta')).map(({ term, field }) => {
    const anywhere = patternOf([term]);
    if (field === undefined) return (payload) => anywhere.test(payload);
    const named = new RegExp(`"${field}":[^[{]`);
    const inField = new RegExp(`"${field}":\\s?"?${tokenOf(term)}`);
    return (payload) => (named.test(payload) ? inField : anywhere).test(payload);
  });
}

/** The chain of first deliveries by which the sender of a message learned of the term, back to the node `origin`. */
function pathTo(at: number, mentions: readonly number[], list: readonly Message[], origin?: string): number[] {
  const { src, sentNs } = list[at]!;
  const first = mentions.find((each) => list[each]!.dest === src && list[each]!.fate === 'delivered');
  if (src === origin || first === undefined || first >= at || list[first]!.endNs > sentNs) return [];
  return [first, ...pathTo(first, mentions, list, origin)];
}
