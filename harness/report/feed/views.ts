import { ABSENT, FAILED, type History } from '../../../checkers/history/history.ts';
import type { WatchAnomaly } from '../../../checkers/properties/watches/anomaly.ts';
import { opAt } from '../../diagnosis/operation-index.ts';
import type { Diagnosis } from '../../store/diagnosis.ts';
import type { Finding } from '../../store/run-record.ts';
import type { FeedRow, FeedView } from '../data/feed.ts';
import { type Fields, recordOf, recordsIn } from '../data/fields.ts';
import { lowerBound } from '../data/operations.ts';
import { type Entry, entriesAround, type Focus, positionsOfInterest, radius, writeOf } from './entries.ts';
import { changesOf, type FeedIndex, indexFeed, keyOf, valueAt } from './feed-index.ts';
import { describeChange } from './messages.ts';

/** Each view takes one pass over the writes. */
const maxViews = 24;
const maxMarkedRows = 8;
const maxDeliveries = 4;
const maxUnplacedWrites = 6;
/** In operations of the history. */
const maxUnplacedDistance = 100;

const marks: Readonly<Record<WatchAnomaly['kind'], string>> = {
  'lost-event': 'missing',
  'duplicate-event': 'repeated',
  'reordered-event': 'out of order',
  'invented-event': 'invented',
  'split-batch': 'split batch',
  'early-progress': 'overtaken by a progress notification',
  'before-start': 'before the start',
  'stalled-watch': 'not delivered in time',
};

/**
 * The views of the `watch` checker's anomalies, beginning with the diagnosis's example. Those that cite operations that
 * the history lacks are left out.
 */
export function feedViewsOf(
  history: History,
  findings: readonly Finding[],
  example: Diagnosis['operations'] = [],
): FeedView[] {
  const cited = new Set<unknown>(example.map(({ operation }) => operation));
  const score = ({ watch, write }: Fields): number => (cited.has(watch) ? 1 + Number(cited.has(write)) : 0);
  const anomalies = findings
    .filter(({ checker, verdict }) => checker === 'watch' && verdict === 'violation')
    .flatMap(({ details }) => recordsIn(recordOf(details).anomalies))
    .sort((a, b) => score(b) - score(a))
    .flatMap((fields) => anomalyOf(history, fields) ?? []);
  if (anomalies.length === 0) return [];
  const index = indexFeed(history);
  const share = Math.floor(maxViews / new Set(anomalies.map(({ kind }) => kind)).size);
  return anomalies
    .filter(({ kind }, at) => anomalies.slice(0, at).filter((earlier) => earlier.kind === kind).length < share)
    .map((anomaly) => viewOf(index, anomaly));
}

type Anomaly = Focus & Pick<WatchAnomaly, 'kind' | 'why' | 'watcher'>;

function anomalyOf(history: History, fields: Fields): Anomaly | undefined {
  const numberOf = (given: unknown) => (typeof given === 'number' ? given : undefined);
  const cited = recordOf(fields.earlier);
  const [subscribe, watch, write, before] = [fields.subscribe, fields.watch, fields.write, cited.watch].map((given) => {
    const op = typeof given === 'number' ? opAt(history, given) : -1;
    return op < 0 ? undefined : op;
  });
  const kind = String(fields.kind) as Anomaly['kind'];
  if (subscribe === undefined || watch === undefined || !Object.hasOwn(marks, kind)) return undefined;
  const key = typeof fields.key === 'string' ? fields.key : undefined;
  const watcher = Number(fields.watcher);
  const message = numberOf(fields.message);
  const position = numberOf(fields.position);
  const earlier = before === undefined ? undefined : { watch: before, message: Number(cited.message) };
  return { kind, why: String(fields.why), watcher, subscribe, watch, write, message, position, key, earlier };
}

function viewOf(index: FeedIndex, anomaly: Anomaly): FeedView {
  const { history, positions } = index;
  const { kind, why, watcher } = anomaly;
  const prefix = keyOf(history, anomaly.subscribe);
  const centres = positionsOfInterest(index, anomaly);
  const entries = entriesAround(index, anomaly, centres);
  const marked = markedOf(entries, anomaly, prefix)
    .filter((entry) => entry.key === anomaly.key || !mayBeVoid(history, entry))
    .slice(0, maxMarkedRows);
  const anchors = [
    ...marked.map((entry, nth) => ({ at: entries.indexOf(entry), rows: nth === marked.length - 1 ? radius + 2 : 2 })),
    ...centres.map((centre) => ({ at: entries.findIndex(({ place }) => place >= centre), rows: 2 })),
  ].filter(({ at }) => at >= 0);
  const rankOf = ({ place }: Entry): number => lowerBound(positions, place);
  // Large batches would otherwise fill the view.
  const isShown = (entry: Entry, at: number): boolean =>
    entry.type === 'boundary' ||
    (entry.type === 'progress' && isCited(entry)) ||
    anchors.some(
      (anchor) =>
        Math.abs(anchor.at - at) <= anchor.rows && Math.abs(rankOf(entries[anchor.at]!) - rankOf(entry)) <= radius,
    );
  const shown = entries.flatMap((entry, at) => (isShown(entry, at) ? [{ entry, at }] : []));
  const delivered = entries.filter(({ place, deliveries }) => place >= 0 && deliveries.length > 0);
  const isSkipped = ({ place, key, deliveries }: Entry): boolean =>
    key?.startsWith(prefix) === true &&
    deliveries.length === 0 &&
    delivered.some((it) => it.place < place) &&
    delivered.some((it) => it.place >= place);
  const rows = shown.map(({ entry, at }, row): FeedRow => {
    const previous = shown[row - 1];
    const followsGap =
      previous !== undefined &&
      (previous.at < at - 1 ||
        (previous.entry.place >= 0 &&
          (positions[lowerBound(positions, previous.entry.place + 1)] ?? Number.POSITIVE_INFINITY) <
            entry.place + (entry.type === 'boundary' ? 1 : 0)));
    return {
      ...rowOf(history, entry, prefix),
      ...(mayBeVoid(history, entry) ? { mayBeVoid: true } : isSkipped(entry) && { isSkipped: true }),
      ...(followsGap && { followsGap }),
      ...(marked.includes(entry) && { mark: markOf(entry, anomaly), witnesses: entry.witnesses }),
    };
  });
  const place = anomaly.position === undefined ? '' : ` at position ${anomaly.position}`;
  return {
    title: `${kind.replace('-', ' ')}${place}, watcher ${watcher}`,
    why,
    watcher,
    prefix,
    watch: history.index(anomaly.watch),
    rows,
    unplaced: unplacedOf(
      index,
      anomaly,
      shown.flatMap(({ entry }) => (entry.type === 'change' ? (entry.write ?? []) : [])),
      prefix,
    ),
  };
}

const mayBeVoid = (history: History, { isDelete, write, deliveries, witnesses }: Entry): boolean =>
  isDelete === true &&
  deliveries.length + witnesses.length === 0 &&
  write !== undefined &&
  history.names.get(history.f[write]!) === 'batch';

const isRevealing = ({ deliveries }: Entry): boolean => deliveries.some(({ reveals }) => reveals);

const isCited = ({ deliveries }: Entry): boolean => deliveries.some((it) => it.reveals || it.isContradicted);

/** The rows of the anomaly's change and of a notification that overtook it, or else those of the revealing message. */
function markedOf(entries: readonly Entry[], { kind, position, key, write }: Anomaly, prefix: string): Entry[] {
  if (key === undefined) return entries.filter(isRevealing);
  const subjects = entries.filter(
    (entry) =>
      (position === undefined ? write !== undefined && entry.write === write : entry.place === position) &&
      (kind === 'split-batch' ? entry.key?.startsWith(prefix) : entry.key === key),
  );
  const isAbsent = kind === 'lost-event' || kind === 'stalled-watch';
  // An event may have the position and the key of a write, but another value.
  const precise = subjects.filter(isAbsent ? ({ deliveries }) => deliveries.length === 0 : isRevealing);
  const notifications = kind === 'early-progress' ? entries.filter((it) => it.type === 'progress' && isCited(it)) : [];
  const found = [...notifications, ...(kind === 'split-batch' || precise.length === 0 ? subjects : precise)];
  // A write without a position is marked among the unplaced ones.
  return found.length > 0 || write !== undefined ? found : entries.filter(isRevealing);
}

function markOf({ type }: Entry, { kind, key }: Anomaly): string {
  if (type !== 'progress' || kind !== 'early-progress') return marks[kind];
  return key === undefined ? 'goes backwards' : 'too early';
}

function rowOf(history: History, { type, place, key, change, write, deliveries }: Entry, prefix: string): FeedRow {
  const kept = deliveries.filter((it, at) => at < 2 || it.reveals || it.isContradicted).slice(0, maxDeliveries);
  const result = write === undefined ? ABSENT : history.result[write]!;
  return {
    ...(type !== 'boundary' && { position: place }),
    ...(change !== undefined && { change }),
    ...(write !== undefined && { write: writeOf(history, write) }),
    ...(type === 'change' && write !== undefined && valueAt(history, result) !== place && { isInferred: true }),
    ...(key?.startsWith(prefix) === false && { isOutside: true }),
    deliveries: kept,
    ...(kept.length < deliveries.length && { omittedDeliveries: deliveries.length - kept.length }),
  };
}

/** The writes without a position that overlap the shown ones in time, nearest to the anomaly first. */
function unplacedOf(index: FeedIndex, anomaly: Anomaly, shown: readonly number[], prefix: string): FeedRow[] {
  const { history, positionOf } = index;
  const centre = anomaly.write ?? shown[shown.length >> 1] ?? anomaly.watch;
  const distance = (op: number): number => Math.abs(op - centre);
  const first = Math.min(centre, ...shown);
  const last = Math.max(centre, ...shown);
  const isRelevant = (op: number): boolean =>
    op >= first - radius &&
    op <= last + radius &&
    distance(op) <= maxUnplacedDistance &&
    (op === anomaly.write || history.outcome[op] !== FAILED);
  const changesIn = (op: number) => changesOf(history, op).filter(({ key }) => key.startsWith(prefix));
  const isMarked = (op: number, key: string): boolean => op === anomaly.write && key === (anomaly.key ?? key);
  return index.writes
    .filter((op) => Number.isNaN(positionOf[op]) && isRelevant(op) && !shown.includes(op) && changesIn(op).length > 0)
    .sort((a, b) => distance(a) - distance(b))
    .slice(0, maxUnplacedWrites)
    .sort((a, b) => a - b)
    .flatMap((op) =>
      changesIn(op)
        .filter(({ key }, at) => at < radius || (op === anomaly.write && key === anomaly.key))
        .map((change) => ({
          change: describeChange(change),
          write: writeOf(history, op),
          deliveries: [],
          ...(isMarked(op, change.key) && { mark: marks[anomaly.kind] }),
        })),
    );
}
