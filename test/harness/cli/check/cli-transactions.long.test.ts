import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { writeEdn } from '../../../../checkers/history/formats/edn.ts';
import { writeJsonLines } from '../../../../checkers/history/formats/jsonl.ts';
import type { HistoryEvent, Value } from '../../../../checkers/history/operation.ts';
import { CommandHost } from '../../../support/command-host.ts';
import { temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
const host = new CommandHost();
const faultline = (...words: string[]) => host.run({ directory: store.path, words });
afterAll(() => {
  host.end();
  store.remove();
});

const txn = (index: number, process: number, type: 'invoke' | 'ok', value: Value): HistoryEvent => ({
  index,
  time: index * 1_000_000,
  process,
  type,
  f: 'txn',
  value,
});

/** The second transaction does not see the first one's write. */
const stale = [
  txn(0, 0, 'invoke', [['append', 'x', 1]]),
  txn(1, 0, 'ok', [['append', 'x', 1]]),
  txn(2, 1, 'invoke', [['r', 'x', null]]),
  txn(3, 1, 'ok', [['r', 'x', null]]),
];

function file(name: string, content: string): string {
  const path = join(store.path, name);
  writeFileSync(path, content);
  return path;
}

const lines = file('stale.jsonl', writeJsonLines(stale));
const edn = file('stale.edn', writeEdn(stale));
/** elle-cli's format: one array, in which `f` and times are optional. */
const array = file('stale.json', JSON.stringify(stale.map(({ f: _, time: __, ...event }) => event)));

test('a stale read is serializable but not strictly serializable, in every format', async () => {
  for (const path of [lines, edn, array]) {
    const strict = await faultline('check', path, '--model', 'list-append', '--json');
    expect(strict.code).toBe(1);
    expect(JSON.parse(strict.stdout)).toMatchObject({
      verdict: 'violation',
      operations: 2,
      keys: 1,
      indexes: [0, 2],
      violated: ['strong-snapshot-isolation'],
      anomalies: [
        {
          anomaly: 'G-single-realtime',
          count: 1,
          indexes: [2, 0],
          steps: [['read "x" as []'], ['appended 1 to "x"']],
          dependencies: [
            { from: 2, to: 0, kind: 'rw', why: 'T1 read "x" as [], without the 1 that T2 appended' },
            { from: 0, to: 2, kind: 'realtime', why: expect.stringMatching(/^T2 had completed .*before T1 started$/) },
          ],
        },
      ],
    });
    const weaker = await faultline('check', path, '--model', 'list-append', '--isolation', 'serializable');
    expect(weaker).toMatchObject({ code: 0, stdout: expect.stringMatching(/^pass /) });
  }
});

test('text output explains the anomaly and lists the transactions', async () => {
  const { stdout } = await faultline('check', lines, '--model', 'list-append');
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain(
    'T1 (index 2) read "x" as [], without the 1 that T2 (index 0) appended, so T1 comes before T2; ' +
      'T2 had completed 1 ms before T1 started, so T2 comes before T1. No order satisfies all of these constraints.',
  );
  expect(stdout).toContain('Ruled out: strong-snapshot-isolation, and everything stronger.');
  expect(stdout).toMatch(/^ +0 +0 +0\.000 – 1\.000 +T2 +txn \[\["append","x",1\]\]$/m);
});

test('each register value identifies its write', async () => {
  const written = JSON.stringify(stale).replaceAll('append', 'w');
  const { code, stdout } = await faultline('check', file('register.json', written), '--model', 'rw-register');
  expect(code).toBe(1);
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain(
    'G-single-realtime: T1 (index 2) read "x" as null, and T2 (index 0) wrote 1',
  );
});

test('a bank whose total changes, as Jepsen records it', async () => {
  const reads = [
    { 0: 90, 1: 10 },
    { 0: 90, 1: 15 },
  ];
  const events = reads.flatMap((value) => [
    { process: 0, type: 'invoke', f: 'read' },
    { process: 0, type: 'ok', f: 'read', value },
  ]);
  const path = file('bank.json', JSON.stringify(events));
  expect(await faultline('check', path, '--model', 'bank')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('the accounts add up to 105 instead of 100'),
  });
  expect((await faultline('check', path, '--model', 'bank', '--initial', '"all"')).code).toBe(64);
});

test('causal reverse, as Jepsen records it: the later write without the earlier one', async () => {
  const path = file(
    'reverse.edn',
    `{:type :invoke, :process 0, :f :write, :value 1}
     {:type :ok, :process 0, :f :write, :value 1}
     {:type :invoke, :process 1, :f :write, :value 2}
     {:type :ok, :process 1, :f :write, :value 2}
     {:type :invoke, :process 2, :f :read, :value nil}
     {:type :ok, :process 2, :f :read, :value #{2}}`,
  );
  const { code, stdout } = await faultline('check', path, '--model', 'causal-reverse');
  expect(code).toBe(1);
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain(
    'process 0 added 1 to the set, later process 1 added 2 to the set, and later process 2 read the set with 2 and without 1.',
  );
  expect(stdout).toMatch(/^ +4 +2 +read -> \[2\]$/m);
  expect((await faultline('check', path, '--model', 'monotonic-writes')).code).toBe(2);
});

test('rejects an array element that is not an event, with its line', async () => {
  const path = file('odd.json', `[${JSON.stringify(stale[0])},\n${JSON.stringify({ process: 1, type: 'ok' })}]`);
  const { code, stderr } = await faultline('check', path, '--model', 'list-append');
  expect({ code, stderr }).toEqual({ code: 64, stderr: expect.stringContaining('odd.json:2: the event has no f') });
});

test.each([
  [['--isolation', 'serializable'], 'requires --model'],
  [['--model', 'kv', '--isolation', 'serializable'], '--isolation applies to transactions'],
])('%j is rejected', async (args, message) => {
  const { code, stderr } = await faultline('check', lines, ...args);
  expect({ code, stderr }).toEqual({ code: 64, stderr: expect.stringContaining(message) });
});
