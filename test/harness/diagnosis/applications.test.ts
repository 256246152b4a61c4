import { expect, test } from 'vitest';
import type { Checker } from '../../../checkers/checker.ts';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { idempotency, jobQueue } from '../../../checkers/index.ts';
import { diagnose } from '../../../harness/diagnosis/diagnose.ts';
import { nodeSpans } from '../../../harness/diagnosis/node-spans.ts';
import { factsOf } from '../../../harness/diagnosis/run-facts.ts';
import { findingRecord } from '../../../harness/store/run-record.ts';
import { unlimited } from '../../checkers/properties/check-helpers.ts';

type Timed = { readonly time: number; readonly [field: string]: unknown };

const nodes = ['db1', 'app1', 'app2', 'worker1', 'worker2'];

/** An operation that takes 10 ms. Its start also serves as its client's number. */
const call = (atMs: number, request: object, completion: object): Timed[] => [
  { process: atMs, type: 'invoke', time: atMs * 1e6, node: 'app1', ...request },
  { process: atMs, type: 'ok', time: (atMs + 10) * 1e6, node: 'app1', ...request, ...completion },
];
const fault = (name: string, fromMs: number, toMs: number, target: object, events: object[] = []): Timed[] => [
  { process: 'nemesis', type: 'info', f: `${name}-start`, time: fromMs * 1e6, value: { target } },
  {
    process: 'nemesis',
    type: 'info',
    f: `${name}-stop`,
    time: toMs * 1e6,
    value: { target, evidence: { proven: true, measured: { events } } },
  },
];

function explain(checker: Checker, ...parts: readonly Timed[][]) {
  const events = parts.flat().sort((a, b) => a.time - b.time);
  const history = historyOf(events.map((event, index) => ({ index, ...event }) as unknown as HistoryEvent));
  const facts = factsOf(history, { run: { nodes, phases: [], concurrency: 2 }, schedule: undefined });
  const diagnosis = diagnose({ history, findings: [findingRecord(checker.check(history, unlimited))], facts })!;
  return { headline: diagnosis.headline, story: diagnosis.story.map(({ text }) => text), spans: nodeSpans(facts) };
}

const chargedTwice = (key: string, atMs: number): Timed[] => [
  ...call(atMs, { f: 'idempotent-request', key, value: 5 }, { type: 'info', error: 'HTTP 500' }),
  ...call(atMs + 100, { f: 'idempotent-request', key, value: 5, node: 'app2' }, { result: { reply: 8 } }),
  ...call(atMs + 200, { f: 'idempotent-effects', key }, { value: [7, 8] }),
];

test('a duplicate effect shows the key, its requests and only the replies that were lost during them', () => {
  const links = [
    ['app1', 'db1'],
    ['app2', 'db1'],
  ];
  const dropped = [
    { from: 'app2', to: 'db1', atMs: 1004 },
    { from: 'app1', to: 'db1', atMs: 1005 },
    { from: 'app1', to: 'db1', atMs: 1050 },
  ];
  const lostReplies = fault('lost-reply', 900, 1150, { links, share: 0.1, outcome: 'reset' }, dropped);
  const { headline, story } = explain(idempotency(), chargedTwice('k1', 100), chargedTwice('k2', 1000), lostReplies);
  expect(headline).toBe('Request k2 took effect twice (and 1 more)');
  expect(story).toEqual([
    'the connections from app1 and app2 to db1 are losing 10 % of replies',
    'client 1000 sends request k2 for 5 at app1: unknown (HTTP 500)',
    'the reply from db1 to app1 is lost',
    'client 1100 sends request k2 for 5 at app2: 8',
    'the connections from app1 and app2 to db1 are good again',
    'client 1200 reads the effects of k2 at app1: [7,8]',
  ]);
});

test('faults on the connections of clients are shown on the nodes that they connect to', () => {
  const links = [['clients', 'app1']];
  const dropped = [{ from: 'clients', to: 'app1', atMs: 1005 }];
  const { story, spans } = explain(
    idempotency(),
    chargedTwice('k1', 1000),
    fault('connection-reset', 100, 200, { links }),
    fault('lost-reply', 900, 1150, { links, share: 0.1, outcome: 'hang' }, dropped),
  );
  expect(story).toContain('the reply from app1 to the client is lost');
  expect(story).toContain('the connections from clients to app1 are being reset');
  expect(spans).toMatchObject([
    { node: 'app1', label: 'connection resets', text: 'having its connections reset' },
    { node: 'app1', label: 'lost replies', text: 'losing 10 % of replies' },
  ]);
});

test('a job that took effect twice shows the kill of its worker, and only the last of the earlier faults', () => {
  const executions = [
    { worker: 'worker1', startedMs: 1 },
    { worker: 'worker2', startedMs: 2, endedMs: 3 },
  ];
  const { headline, story } = explain(
    jobQueue(),
    call(1000, { f: 'job-submit', key: 'j1', value: { effects: 'exactly-once' } }, {}),
    call(4000, { f: 'job-status', key: 'j1' }, { value: { finished: true, effects: 2, executions } }),
    ...[100, 300, 500, 700].map((atMs) => fault('pause', atMs, atMs + 100, { nodes: ['worker2'] })),
    fault('kill', 1040, 2000, { nodes: ['worker1'] }),
  );
  expect(headline).toBe('Job j1 took effect twice');
  expect(story).toEqual([
    'worker2 is paused',
    'worker2 is resumed',
    'client 1000 submits job j1 at app1: ok',
    'worker1 is killed',
    'worker1 is restarted',
    'client 4000 gets the status of job j1 at app1: finished, 2 effects, executed by worker1 and worker2',
  ]);
});
