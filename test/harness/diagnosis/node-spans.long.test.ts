import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import { type NodeSpan, nodeSpans } from '../../../harness/diagnosis/node-spans.ts';
import { factsOf } from '../../../harness/diagnosis/run-facts.ts';
import { simulatedRun } from '../../../harness/extensions/simulation/seeds/one-run.ts';

const request = {
  system: 'raft-kv',
  workload: 'register',
  environment: 'simulated',
  nodes: 5,
  concurrency: '1n',
  rate: 20,
  timeLimit: '12s',
  bugs: [],
  options: {},
};

const stepNs = 50e6;
const slackNs = 120e6;

/** The states of all nodes at one time. */
function statesAt(spans: readonly NodeSpan[], atNs: number, slackNs = 0): Set<string> {
  const now = spans.filter(({ fromNs, toNs }) => fromNs - slackNs <= atNs && atNs <= toNs + slackNs);
  return new Set(now.filter(({ state }) => state !== 'leader').map(({ node, state }) => `${node} ${state}`));
}

describe('spans from the schedule agree with spans from the nemesis notes', () => {
  test.each([
    ['kill,partition', 1],
    ['pause,clock:jump', 2],
    ['link,slow-disk', 3],
    ['membership:remove,kill', 4],
  ])('%s, seed %i', async (nemesis, seed) => {
    const { history: text, record, schedule } = await simulatedRun({ ...request, nemesis, seed });
    const read = readHistory(Buffer.from(text), { format: 'jsonl' });
    if (read.kind !== 'history') throw new Error('unreadable');
    const done = nodeSpans(factsOf(read.history, { run: record, schedule }));
    const noted = nodeSpans(factsOf(read.history, { run: record, schedule: undefined }));
    const load = record.phases.find(({ name }) => name === 'load')!;
    let faulty = 0;
    for (let atNs = load.startNs; atNs < load.endNs!; atNs += stepNs) {
      const really = statesAt(done, atNs);
      faulty += really.size;
      // Notes start before the action and end after it, so their spans contain those of the schedule.
      expect(
        [...really].filter((state) => !statesAt(noted, atNs, slackNs).has(state)),
        `at ${atNs}`,
      ).toEqual([]);
    }
    expect(faulty).toBeGreaterThan(20);
  });
});

test('leader times are relative to the start of the load, and a crash-looping node is down throughout', () => {
  const schedule = {
    leaders: [{ node: 'n1', atMs: 0, untilMs: 1000 }],
    actions: [
      { kind: 'kill', node: 'n2', atMs: 500, untilMs: 900 },
      { kind: 'kill', node: 'n2', fault: 'failed-start', atMs: 910, untilMs: 1500 },
      {
        kind: 'cut',
        links: [
          ['n1', 'n3'],
          ['n3', 'n1'],
          ['n2', 'n3'],
          ['n3', 'n2'],
        ],
        atMs: 2000,
        untilMs: 2500,
      },
      { kind: 'step-clock', node: 'n1', byMs: 12_400, atMs: 3000, untilMs: 4000 },
    ],
  } as const;
  const facts = { notes: [], nodes: ['n1', 'n2', 'n3'], beganNs: 4e8, endNs: 9e9, concurrency: 1, schedule };
  expect(nodeSpans(facts).map(({ node, fromNs, toNs, text }) => [node, fromNs / 1e6, toNs / 1e6, text])).toEqual([
    ['n1', 400, 1400, 'leader'],
    ['n2', 900, 1900, 'killed'],
    ['n3', 2400, 2900, 'partitioned from n1 and n2'],
    ['n1', 3400, 4400, 'clock 12.4 s ahead'],
  ]);
});

test('a leader is shown only while it was observed, and not across its kill', () => {
  const leading = (fromMs: number, toMs: number, term: number) =>
    ({ node: 'n1', fromNs: fromMs * 1e6, toNs: toMs * 1e6, count: 3, leads: true, term }) as const;
  const statuses = [
    leading(0, 500, 1),
    leading(750, 1000, 1),
    leading(1500, 2000, 1),
    leading(2100, 2200, 2),
    leading(8000, 9000, 2),
  ];
  const actions = [{ kind: 'kill', node: 'n1', atMs: 1100, untilMs: 1200 }] as const;
  const schedule = { leaders: [{ node: 'n1', atMs: 0, untilMs: 9000 }], actions };
  const spans = nodeSpans({ notes: [], nodes: ['n1'], beganNs: 0, endNs: 9e9, concurrency: 1, schedule, statuses });
  expect(spans.map(({ fromNs, toNs, text }) => `${fromNs / 1e6}-${toNs / 1e6} ${text}`)).toEqual([
    '0-1000 leader, term 1',
    '1100-1200 killed',
    '1500-2000 leader, term 1',
    '2100-2200 leader, term 2',
    '8000-9000 leader, term 2',
  ]);
});
