import fc from 'fast-check';
import { expect, test } from 'vitest';
import yargs from 'yargs';
import { check } from '../../../harness/cli/check/check.ts';
import { parsePlainArguments } from '../../../harness/cli/plain-arguments.ts';

function parsedByYargs(words: readonly string[]) {
  const { _, $0, ...args } = yargs()
    .strict()
    .parserConfiguration({ 'duplicate-arguments-array': true, 'camel-case-expansion': false })
    .exitProcess(false)
    .fail(false)
    .command('check <file..>', false, check.options)
    .parseSync(['check', ...words]);
  return args;
}

const values = [
  'h.jsonl',
  'a b',
  '007',
  '1e3',
  'kv',
  'edn',
  'x=y',
  'true',
  'false',
  'help',
  '',
  '-1',
  '-',
  '"q"',
  "'q'",
];
const options = ['--model', '--format', '--time-limit', '--initial', '--rename', '--file', '--json', '--keyed'];
const others = ['--', '--no-keyed', '--model=kv', '--nothing', '-h', '--config'];

test('every command line that it accepts gets the result of yargs', () => {
  const value = fc.constantFrom(...values);
  const piece = fc.oneof(
    fc.tuple(value),
    fc.tuple(fc.constantFrom(...options), value),
    fc.tuple(fc.constantFrom(...options, ...others)),
  );
  let accepted = 0;
  fc.assert(
    fc.property(fc.array(piece, { maxLength: 4 }), (pieces) => {
      const parsed = parsePlainArguments(check, 'file', pieces.flat());
      if (parsed === undefined) return;
      accepted++;
      expect(parsed).toEqual(parsedByYargs(pieces.flat()));
    }),
    { seed: 1, numRuns: 3000 },
  );
  expect(accepted).toBeGreaterThan(150);
});

test('accepts the usual command line', () => {
  const parsed = parsePlainArguments(check, 'file', ['h.jsonl', '--model', 'kv', '--json']);
  expect(parsed).toMatchObject({ file: ['h.jsonl'], model: 'kv', json: true, 'time-limit': '60s' });
});
