/** The order in which a stored finding is replayed. */
import { readInAnyDialect } from '../../report/race/sql-outline.ts';
import type { RaceFinding, RaceLine, RaceOrder } from '../../store/race-record.ts';
import { labelOf } from './follower.ts';

const withoutSpaces = (text: string): string => text.replaceAll(/\s/g, '');

/** The comment of a long statement may have been cut off, but not its tags. */
const hasComment = ({ kind, text, tags }: RaceLine): boolean =>
  kind === 'statement' && (tags !== undefined || withoutSpaces(text) !== withoutSpaces(readInAnyDialect(text).text));

const digestIn = (label: string): string => label.slice(1, label.indexOf('.'));

/**
 * In older records, the label of a statement depends on its comments, and so matches no statement today. Such an order
 * is followed by counting its moves.
 */
export function orderToReplay({ order, lines }: RaceFinding): RaceOrder {
  const { labels = [], ...unlabelled } = order;
  const digests = lines.filter(hasComment).map(({ text }) => digestIn(labelOf(readInAnyDialect(text).shape, 0, true)));
  return digests.length === 0 || labels.some((label) => digests.includes(digestIn(label))) ? order : unlabelled;
}
