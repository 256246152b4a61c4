import { expect, test } from 'vitest';
import type { WatchAnomaly } from '../../../../checkers/properties/watches/anomaly.ts';
import { collectHistoryData } from '../../../../harness/report/collect.ts';
import type { FeedRow } from '../../../../harness/report/data/feed.ts';
import { formatOperation } from '../../../../harness/report/data/format.ts';
import { rowOf } from '../../../../harness/report/data/operations.ts';
import { feedViewsOf } from '../../../../harness/report/feed/views.ts';
import type { WatcherMessage } from '../../../../system-under-test/contract/watch.ts';
import { events, findingOf, SampleFeed } from './sample-feed.ts';

/** `position | write | deliveries | notes`, where `#2.1` is the first event of the second message. */
function lineOf(row: FeedRow): string {
  const { position = '', isInferred, change = '', write, deliveries, mark, witnesses = [] } = row;
  const delivered = deliveries.map(({ text, message, part }) =>
    [text !== change && text, message && `#${message}${part ? `.${part[0]}` : ''}`].filter(Boolean).join(' '),
  );
  return [
    `${row.followsGap ? '… ' : ''}${position}${isInferred ? '*' : ''}`,
    change && `${change} (${write?.outcome ?? 'no write'})`,
    delivered.join(', '),
    mark?.toUpperCase() ?? (row.isOutside ? 'outside' : row.isSkipped ? 'skipped' : ''),
    deliveries.length === 0 ? witnesses.map(({ watcher }) => `watcher ${watcher}`).join(', ') : '',
  ]
    .filter(Boolean)
    .join(' | ');
}

function linesOf(feed: SampleFeed, anomaly: Omit<WatchAnomaly, 'why' | 'watcher'>): string[] {
  const [view] = feedViewsOf(feed.history(), [findingOf({ ...anomaly, watcher: 0 })]);
  return [...view!.rows.map(lineOf), ...view!.unplaced.map((row) => `? ${lineOf(row)}`)];
}

test('a lost delete is shown with its compaction and the watcher that received it', () => {
  const feed = new SampleFeed();
  feed.subscribe(1, 0);
  feed.put('w/a1', 1, 1);
  const write = feed.add('delete', { key: 'w/a1' }, 2);
  feed.add('delete', { key: 'w/a1' }, false);
  feed.put('w/b1', 2, 3);
  feed.put('w/a2', 3, 4);
  const batch = [
    ['w/a1', 4],
    ['w/a2', null],
    ['w/a3', null],
  ];
  feed.add('batch', { value: batch }, 5);
  feed.watch(1, events([1, 'w/a1', 1], [2, 'w/a1', null]));
  feed.add('compact', { value: 2 }, true);
  const subscribe = feed.subscribe(0, 1, 'w/a');
  const watch = feed.watch(0, { created: true }, events([5, 'w/a1', 4], [5, 'w/a2', null]), { progress: 5 });
  feed.watch(0, { cancelled: 'compacted' });
  feed.watch(0, { ended: 'not subscribed' });
  const lost = { kind: 'lost-event', subscribe, watch, message: 1, position: 2, key: 'w/a1', write } as const;
  expect(linesOf(feed, lost)).toEqual([
    '1 | put w/a1 1 (ok)',
    'subscribes to changes after 1, created #1',
    '2 | compact before 2 (ok)',
    '2 | delete w/a1 (ok) | MISSING | watcher 1',
    '3 | put w/b1 2 (ok) | outside',
    '4 | put w/a2 3 (ok) | skipped',
    '5 | put w/a1 4 (ok) | #2.1',
    '5 | delete w/a2 (ok) | #2.2',
    '5 | delete w/a3 (ok)',
    '5 | progress up to 5 #3',
    'cancelled: compacted #4',
  ]);
});

const first = events([1, 'w/a', 1]);
const second = events([2, 'w/a', 2], [2, 'w/b', 3]);

test.each<[WatchAnomaly['kind'], number, WatcherMessage[], Partial<WatchAnomaly>, string[]]>([
  ['duplicate-event', 0, [first, first], { position: 1, key: 'w/a' }, ['1 | put w/a 1 (ok) | #1, #2 | REPEATED']],
  ['reordered-event', 0, [second, first], { position: 1, key: 'w/a' }, ['1 | put w/a 1 (ok) | #2 | OUT OF ORDER']],
  ['before-start', 1, [first], { position: 1, key: 'w/a' }, ['1 | put w/a 1 (ok) | #1 | BEFORE THE START']],
  [
    'invented-event',
    0,
    [events([1, 'w/a', 9])],
    { position: 1, key: 'w/a' },
    ['1 | put w/a 9 (no write) | #1 | INVENTED'],
  ],
  [
    'invented-event',
    0,
    [events([7, 'w/c', 4])],
    { position: 7, key: 'w/c' },
    ['7* | put w/c 4 (failed) | #1 | INVENTED'],
  ],
  [
    'split-batch',
    1,
    [events([2, 'w/a', 2]), events([2, 'w/b', 3])],
    { position: 2, key: 'w/b' },
    ['2 | put w/a 2 (ok) | #1 | SPLIT BATCH', '2 | put w/b 3 (ok) | #2 | SPLIT BATCH'],
  ],
  [
    'early-progress',
    0,
    [{ progress: 2 }, first],
    { position: 1, key: 'w/a', earlier: { watch: 8, message: 0 } },
    ['1 | put w/a 1 (ok) | #2 | OVERTAKEN BY A PROGRESS NOTIFICATION', '2 | progress up to 2 #1 | TOO EARLY'],
  ],
  ['early-progress', 0, [second, { progress: 1 }], { position: 1 }, ['1 | progress up to 1 #2 | GOES BACKWARDS']],
  ['before-start', 2, [{ progress: 1 }], { position: 1 }, ['1 | progress up to 1 #1 | BEFORE THE START']],
])('marks the row of a %s', (kind, after, messages, fields, marked) => {
  const feed = new SampleFeed();
  const subscribe = feed.subscribe(0, after);
  feed.put('w/a', 1, 1);
  const batch = [
    ['w/a', 2],
    ['w/b', 3],
  ];
  feed.add('batch', { value: batch }, 2);
  feed.put('w/c', 4, 'fail');
  const watch = messages.map((message) => feed.watch(0, message)).at(-1)!;
  const lines = linesOf(feed, { kind, subscribe, watch, message: 0, ...fields });
  expect(lines.filter((line) => /[A-Z]/.test(line))).toEqual(marked);
});

test('writes without a position are placed by their events, or else listed separately', () => {
  const feed = new SampleFeed();
  const subscribe = feed.subscribe(0, null);
  feed.put('w/a', 1, true);
  feed.put('w/a', 2, 'info');
  feed.put('w/a', 3, 'info');
  feed.put('w/a', 4, 'fail');
  feed.watch(0, events([10, 'w/a', 1], [20, 'w/a', 2]));
  const write = feed.put('w/a', 'final1', true);
  const watch = feed.watch(0);
  expect(linesOf(feed, { kind: 'stalled-watch', subscribe, watch, key: 'w/a', write })).toEqual([
    'subscribes to changes from now on',
    '10* | put w/a 1 (ok) | #1.1',
    '20* | put w/a 2 (unknown) | #1.2',
    'nothing more has arrived',
    '? put w/a 3 (unknown)',
    '? put w/a final1 (ok) | NOT DELIVERED IN TIME',
  ]);
});

test.each(['lost-event', 'stalled-watch'] as const)('the view of a %s in a long history is bounded', (kind) => {
  const feed = new SampleFeed();
  const subscribe = feed.subscribe(0, 0);
  for (let position = 1; position <= 3000; position++) {
    feed.put('w/a', position, position);
    if (position <= 1000) feed.watch(0, events([position, 'w/a', position]));
  }
  const late = Array.from({ length: 1000 }, (_, at) => [2001 + at, 'w/a', 2001 + at] as const);
  const isLost = kind === 'lost-event';
  const watch = isLost ? feed.watch(0, events(...late)) : feed.watch(0);
  const fields = isLost ? { message: 0, position: 1001 } : { position: 3000 };
  const lines = linesOf(feed, { kind, subscribe, watch, key: 'w/a', ...fields });
  expect(lines.length).toBeLessThan(25);
  expect(lines).toContain('1000 | put w/a 1000 (ok) | #1000');
  expect(lines.filter((line) => line.startsWith('…')).map((line) => line.split(' ')[1])).toEqual(
    isLost ? ['997', '1999'] : ['998', '2996'],
  );
  expect(lines.filter((line) => /[A-Z]/.test(line))).toEqual([
    isLost ? '1001 | put w/a 1001 (ok) | MISSING' : '3000 | put w/a 3000 (ok) | NOT DELIVERED IN TIME',
  ]);
});

test("the diagnosis's example comes first", () => {
  const feed = new SampleFeed();
  const common = { kind: 'stalled-watch', watcher: 0, subscribe: feed.subscribe(0, 0) } as const;
  const early = feed.watch(0);
  const late = feed.watch(0);
  const finding = findingOf({ ...common, watch: early }, { ...common, watch: late });
  const views = feedViewsOf(feed.history(), [finding], [{ operation: late, role: 'culprit' }]);
  expect(views.map(({ watch }) => watch)).toEqual([late, early]);
});

test('anomalies of another version or another history are left out', () => {
  const feed = new SampleFeed();
  const anomaly = { kind: 'lost-event', watcher: 0, subscribe: feed.subscribe(0, 0), watch: feed.watch(0) } as const;
  feed.add('watch', { value: { watcher: 0 } }, [{ events: 3 }, null]);
  const finding = findingOf(anomaly, { ...anomaly, watch: 99 }, { ...anomaly, kind: 'constructor' as never });
  expect(feedViewsOf(feed.history(), [finding, { ...finding, details: null }])).toHaveLength(1);
});

test('the timeline describes the operations of watchers in words', () => {
  const feed = new SampleFeed();
  feed.subscribe(2, 7);
  feed.subscribe(2, null);
  feed.watch(2);
  feed.watch(2, { created: true }, events([8, 'w/a', 1], [9, 'w/a', null]), { progress: 9 });
  feed.watch(2, events(...Array.from({ length: 500 }, (_, at) => [at, 'w/a', at] as const)), { ended: 'closed' });
  const { operations } = collectHistoryData(feed.history());
  expect([0, 1, 2, 3].map((row) => formatOperation(rowOf(operations, row)))).toEqual([
    'watcher 2 subscribes to w/ after 7',
    'watcher 2 subscribes to w/ from now',
    'watcher 2 receives nothing',
    'watcher 2 receives created; 8: put w/a 1, 9: delete w/a; progress up to 9',
  ]);
  expect(rowOf(operations, 4).result).toMatch(/^0: put w\/a 0, .{100,200}\nended: closed\n\(488 events not shown\)$/);
});
