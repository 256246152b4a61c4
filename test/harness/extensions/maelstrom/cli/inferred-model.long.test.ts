import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { CommandHost } from '../../../../support/command-host.ts';
import { temporaryStore } from '../../../../support/command-line.ts';

const root = temporaryStore();
const host = new CommandHost();
afterAll(() => {
  host.end();
  root.remove();
});

function stored(workload: string, f: string, ...calls: [input: string, output: string][]): string {
  const directory = join('store', workload, '20240301T101500.000Z');
  const events = calls.map(
    ([input, output]) =>
      `{:type :invoke, :process 0, :f :${f}, :value ${input}}\n{:type :ok, :process 0, :f :${f}, :value ${output}}\n`,
  );
  mkdirSync(join(root.path, directory), { recursive: true });
  writeFileSync(join(root.path, directory, 'history.edn'), events.join(''));
  return directory;
}

const kafka = stored(
  'kafka',
  'send',
  ['[[:send "k" 1]]', '[[:send "k" [0 1]]]'],
  ['[[:send "k" 2]]', '[[:send "k" [0 2]]]'],
);
symlinkSync(join(root.path, kafka), join(root.path, 'store', 'latest'), 'junction');

const check = (...words: string[]) => host.run({ directory: root.path, words: ['check', ...words] });

test.each([kafka, join(kafka, 'history.edn'), join('store', 'latest')])('infers the model of %s', async (path) => {
  const { code, stdout, stderr } = await check(path);
  expect(stderr).toContain("using --model maelstrom-kafka for Maelstrom's kafka workload");
  expect(stdout).toContain('offset 0 of key "k" held both 1 and 2');
  expect(code).toBe(1);
});

test('each file gets its own model', async () => {
  const ids = stored('unique-ids', 'generate', ['nil', '1'], ['nil', '2']);
  const lists = stored(
    'txn-list-append',
    'txn',
    ['[[:append 1 1]]', '[[:append 1 1]]'],
    ['[[:r 1 nil]]', '[[:r 1 [1]]]'],
  );
  const { code, stderr } = await check(ids, lists);
  expect(stderr).toMatch(/--model unique-ids .*\n.*--model list-append .*--isolation/);
  expect(code).toBe(0);
});

test('--model has priority, and a wrong one gets a hint', async () => {
  const { code, stderr } = await check(kafka, '--model', 'log');
  expect(stderr).toContain('use --model kafka');
  expect(code).toBe(2);
});

test('an unknown workload requires --model', async () => {
  const { code, stderr } = await check(stored('lin-tso', 'echo', ['1', '1']));
  expect(stderr).toContain('requires --model');
  expect(code).toBe(64);
});
