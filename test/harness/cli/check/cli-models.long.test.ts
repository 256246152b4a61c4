import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import yargs from 'yargs';
import type { History } from '../../../../checkers/history/history.ts';
import type { Value } from '../../../../checkers/history/operation.ts';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { modelOptions } from '../../../../harness/cli/check/model-options.ts';
import { type PropertyCheck, propertyCheckOf } from '../../../../harness/cli/check/property-check.ts';
import { eventsOf } from '../../../checkers/history/events.ts';
import { unlimited } from '../../../checkers/properties/check-helpers.ts';

/** The check that `faultline check --model ...` builds. */
const checkOfModel = (words: string): Promise<PropertyCheck | undefined> => checkOfArguments(`--model ${words}`);

const checkOfArguments = async (words: string): Promise<PropertyCheck | undefined> => {
  const parser = modelOptions(yargs(words.split(' '))).parserConfiguration({
    'camel-case-expansion': false,
    'duplicate-arguments-array': true,
  });
  return await propertyCheckOf(parser.parseSync());
};

/** A history of sequential calls. */
const history = (calls: readonly (readonly [f: string, asked: Value, answer: Value])[]): History =>
  historyOf(
    eventsOf(
      calls.flatMap(([f, value, answer]) => [
        [0, 'invoke', f, { value }],
        [0, 'ok', f, { value: answer }],
      ]),
    ),
  );

const money = history([
  ['read', null, { a: 2.5, b: 2.5 }],
  ['read', null, { a: -1, b: 6 }],
]);
const set = history([
  ['add', 1, 1],
  ['read', null, []],
  ['read', null, [1]],
]);
const queue = history([
  ['enqueue', 1, 1],
  ['enqueue', 2, 2],
  ['drain', null, [2]],
]);
/** A drain without a response may have removed every element. */
const lostDrain = historyOf(
  eventsOf([
    [1, 'invoke', 'drain'],
    [0, 'invoke', 'dequeue'],
    [0, 'ok', 'dequeue', { value: null }],
  ]),
);
const counter = history([
  ['add', 3, 3],
  ['read', null, 5],
]);

test.each<[words: string, history: History, verdict: string]>([
  ['bank', money, 'pass'],
  ['bank --negative-balances', money, 'pass'],
  ['bank --no-negative-balances', money, 'violation'],
  ['bank --negative-balances --no-negative-balances', money, 'violation'],
  ['bank --accounts a,b', money, 'pass'],
  ['bank --accounts ["a","b","c"]', money, 'violation'],
  ['bank --initial 6', money, 'violation'],
  ['set-full', set, 'pass'],
  ['g-set', set, 'pass'],
  ['set-full --linearizable', set, 'violation'],
  ['broadcast', set, 'pass'],
  ['total-queue', queue, 'violation'],
  ['total-queue --initial [2]', queue, 'violation'],
  ['unordered-queue --initial [7]', lostDrain, 'pass'],
  ['unordered-queue', queue, 'violation'],
  ['fifo-queue', queue, 'undecided'],
  ['pn-counter', counter, 'undecided'],
  ['pn-counter --initial 2', counter, 'pass'],
  ['counter-bounds', counter, 'violation'],
  ['counter-bounds --initial 2', counter, 'pass'],
  ['counter --initial 2', counter, 'pass'],
])('%s', async (words, recorded, verdict) => {
  const question = (await checkOfModel(words))!;
  if (!('checker' in question)) throw new Error(`${words} asks something else`);
  const prepared = 'prepare' in question ? question.prepare?.(recorded) : undefined;
  expect(question.checker.check(prepared ?? recorded, unlimited).verdict.kind).toBe(verdict);
});

test('registers with an initial value', async () => {
  const found = history([['txn', [['r', 'x', null]], [['r', 'x', 0]]]]);
  for (const [words, verdict] of [
    ['rw-register', 'violation'],
    ['txn-rw-register --initial 0', 'pass'],
  ] as const) {
    const question = (await checkOfModel(words))!;
    if (question.kind !== 'isolated') throw new Error(`${words} asks something else`);
    expect(question.checker.check(found, unlimited).verdict.kind).toBe(verdict);
  }
});

test('rejects a model saved as UTF-16 and explains why', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-'));
  try {
    const path = join(folder, 'model.ts');
    writeFileSync(path, '\ufeffexport default {};', 'utf16le');
    await expect(checkOfModel(path)).rejects.toThrow('save it as UTF-8');
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test.each<[words: string, message: string]>([
  ['unique-ids --accounts 1', '--accounts: unique-ids has no such option'],
  ['kv --linearizable', '--linearizable: kv has no such option; it has --initial'],
  ['bank --accounts ,', `--accounts: expected a list such as 0,1,2 or '["a","b"]', got ','`],
  ['bank --accounts {"a":1}', `got '{"a":1}'`],
  ['bank --accounts "a","b"', `got '"a","b"'`],
  ['bank --initial 1e999', '--initial: expected the total of all accounts'],
  ['counter-bounds --initial "x"', '--initial: expected an integer for a counter, got "x"'],
  ['set --initial 3', '--initial: the initial value of a set must be a list of elements'],
  ['list-append --nil-reads unknown', '--nil-reads unknown does not apply to list-append'],
])('rejects an option that would be ignored: %s', async (words, message) => {
  await expect(checkOfModel(words)).rejects.toThrow(message);
});

test.each([
  ['list-append --initial []', 'initial', 'list-append'],
  ['set-full --initial 3', 'initial', 'set-full'],
  ['bank --failed-cas assert', 'failed-cas', 'bank'],
  ['bank --consistency sequential', 'consistency', 'bank'],
])('warns about an inapplicable option that scripts commonly pass: %s', async (words, option, model) => {
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  try {
    expect(await checkOfModel(words)).toBeDefined();
    expect(stderr.mock.calls.join('')).toContain(`--${option} does not apply to ${model}, and is ignored`);
  } finally {
    stderr.mockRestore();
  }
});

test('the workload determines the checks of a stored run', async () => {
  await expect(checkOfArguments('--nil-reads unknown')).rejects.toThrow('--nil-reads unknown requires --model');
  for (const option of ['--failed-cas assert', '--consistency sequential', '--initial 0'])
    expect(await checkOfArguments(option)).toBe(undefined);
});
