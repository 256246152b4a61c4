import { expect, test } from 'vitest';
import { resolveRepeatedOptions } from '../../../harness/cli/repeated-options.ts';

const settle = (args: Record<string, unknown>, ...given: string[]) => {
  const warnings: string[] = [];
  return { args: resolveRepeatedOptions(args, given, (line) => warnings.push(line)), warnings };
};

test('uses the last value of a repeated option and warns', () => {
  const { args, warnings } = settle({ seed: [1, 2], json: [true, true] }, '--seed', '1', '--seed', '2');
  expect(args).toEqual({ seed: 2, json: true });
  expect(warnings).toEqual(['warning: --seed was given 2 times; using the last value: 2']);
});

test('keeps every --map-error', () => {
  const given = { 'map-error': ['write.status=409=fail', 'write.status=412=fail'] };
  expect(settle(given)).toEqual({ args: given, warnings: [] });
});

test('uses the typed number, although the parser turns --nodes 3 --nodes 1 into 4', () => {
  expect(settle({ nodes: 4 }, '--nodes', '3', '--nodes=1')).toEqual({
    args: { nodes: 1 },
    warnings: ['warning: --nodes was given 2 times; using the last value: 1'],
  });
});

test('does not combine repeated faults, but suggests how to', () => {
  const { args, warnings } = settle({ nemesis: ['partition', 'kill'] }, '--nemesis=partition', '--nemesis=kill');
  expect(args).toEqual({ nemesis: 'kill' });
  expect(warnings).toEqual([expect.stringMatching(/the last value: kill; .* use --nemesis partition,kill$/)]);
});

test.each([[['kill', 'kill:all']], [['all', 'kill']], [['none', 'kill']]])(
  'does not suggest an invalid list: %j',
  (nemesis) => {
    const { warnings } = settle({ nemesis }, '--nemesis', nemesis[0]!, '--nemesis', nemesis[1]!);
    expect(warnings).toEqual([expect.stringMatching(/the last value: [^;]*$/)]);
  },
);

test('accumulates files, bugs and system options', () => {
  const args = { _: ['check'], file: ['a', 'b'], bug: ['x', 'y'], option: ['a=1', 'b=2'], model: 'kv' };
  expect(settle(args, 'check', 'a', 'b', '--bug', 'x', '--bug', 'y', '--model', 'kv')).toEqual({ args, warnings: [] });
});

test.each([
  [{ seed: 0 }, ['--seed=']],
  [{ seed: 0 }, ['--seed', '']],
  [{ seed: undefined }, ['--seed']],
  [{ model: '' }, ['--model', '--json']],
  [{ bug: ['x', ''] }, ['--bug', 'x', '--bug']],
])('rejects the empty value %o from %j', (args, given) => {
  expect(() => settle(args, ...given)).toThrow(/^--\w+ has no value: .*variable/);
});

test('--queue needs no value, and its password is not repeated in a warning', () => {
  const warnings: string[] = [];
  const warn = (line: string): void => void warnings.push(line);
  expect(resolveRepeatedOptions({ queue: '' }, ['--queue'], warn)).toEqual({ queue: '' });
  const urls = ['redis://:one@a', 'redis://:two@b'];
  resolveRepeatedOptions(
    { queue: urls },
    urls.flatMap((url) => ['--queue', url]),
    warn,
  );
  expect(warnings).toEqual(['warning: --queue was given 2 times; using the last value']);
});

test('--ignore accumulates only in race', () => {
  const resolved = (command: string) =>
    resolveRepeatedOptions({ _: [command], ignore: ['a', 'b'] }, [], () => undefined).ignore;
  expect(['race', 'check'].map(resolved)).toEqual([['a', 'b'], 'b']);
});
