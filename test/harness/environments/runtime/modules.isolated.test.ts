import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { runMain } from '../../../../harness/environments/simulated/runtime/modules/loader.ts';
import { parseNodeCommand } from '../../../../harness/environments/simulated/runtime/modules/node-command.ts';
import { simulated } from './in-process.ts';
import { simulateProgram } from './run-program.ts';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-test-')));
afterAll(() => rmSync(root, { recursive: true }));
const hostRequire = createRequire(import.meta.url);

function directoryWith(files: Record<string, string>): string {
  const directory = mkdtempSync(join(root, 'program-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

function parse(line: string, directory = root, environment = {}) {
  const [program, ...words] = line.split(' ') as [string, ...string[]];
  return parseNodeCommand('n1', { program, arguments: words, environment }, directory);
}

/** Starts each node in turn, and kills it. Programs report values with the global `report`. */
function start(line: string, files: Record<string, string>, nodes = ['n1']) {
  const directory = directoryWith(files);
  const options = { command: parse(line, directory), directory, builtin: hostRequire, onMainModule: () => undefined };
  return simulated(async ({ runtime, within }) => {
    const seen = { reports: [] as unknown[], log: [] as string[], softRefusal: undefined as string | undefined };
    for (const [at, name] of nodes.entries()) {
      const node = runtime.spawn(name, at + 1, (text) => seen.log.push(text));
      await within(node, () => {
        Object.assign(globalThis, { report: (value: unknown) => seen.reports.push(value) });
        return runMain(node, options);
      });
      seen.softRefusal = node.softRefusal?.message;
      node.exit('SIGKILL');
    }
    return seen;
  });
}

describe('parseNodeCommand', () => {
  test('separates flags, the script and its arguments', () => {
    const directory = directoryWith({ '.env': 'A=file\nB=file' });
    const environment = { A: 'given', NODE_OPTIONS: '--max_old_space_size=64 -r "./a b.js"' };
    expect(parse('/usr/bin/node -r ./c --env-file=.env -C x app --watch', directory, environment)).toEqual({
      script: join(directory, 'app'),
      args: ['--watch'],
      execArgv: ['-r', './c', '--env-file=.env', '-C', 'x'],
      environment: { ...environment, B: 'file' },
      requires: ['./a b.js', './c'],
      imports: [],
      conditions: ['x'],
      isTsx: false,
    });
  });

  test.each([
    ['python3 app.py', 'runs the program "python3", but only "node SCRIPT" is supported; use --environment local'],
    ['node -e 1', 'runs Node with -e, but only --require'],
    ['node --watch app.js', 'runs Node with --watch, but'],
    ['node --no-warnings', 'runs "node --no-warnings", but'],
    ['tsx watch app.ts', 'runs "tsx watch app.ts", but'],
    ['node --env-file=missing app.js', 'has --env-file=missing, but'],
  ])('refuses %s', (line, message) => expect(() => parse(line)).toThrow(`cannot simulate: n1 ${message}`));
});

test('nodes and restarts share no module state', async () => {
  const files = {
    'main.mjs': `import { next } from './esm.mjs'; import cjs from './cjs.cjs'; import Module from 'node:module';
      report([next(), next(), ++cjs.count, ++cjs.data.count, Module.mark]); Module.mark = 1;`,
    'esm.mjs': 'let count = 0; export const next = () => ++count;',
    'cjs.cjs': "module.exports = { count: 0, data: require('./data.json') };",
    'data.json': '{ "count": 0 }',
  };
  const { reports } = await start('node main.mjs', files, ['n1', 'n2', 'n1']);
  expect(reports).toEqual(Array(3).fill([1, 2, 1, 1, undefined]));
});

test('preloads run first, conditions apply, and the script may be a directory', async () => {
  const { reports } = await start('node --import ./b.mjs -r ./a -C custom app', {
    'a.js': "report('a');",
    'b.mjs': "await 0; report('b');",
    'app/index.js': "report([require('dual'), require.main === module]);",
    'node_modules/dual/package.json': '{ "exports": { "custom": "./custom.js", "default": "./missing.js" } }',
    'node_modules/dual/custom.js': "module.exports = 'custom';",
  });
  expect(reports).toEqual(['a', 'b', ['custom', true]]);
});

test.each(['module', 'commonjs'])('tsx resolves and compiles by its own rules for the type %s', async (type) => {
  const { reports } = await start('node --import tsx main.ts', {
    'package.json': JSON.stringify({ type }),
    'main.ts': "import { Color, Shape } from './a'; import b from './b.js'; report([Color.Blue as Shape, b]);",
    'a.ts': 'export enum Color { Red, Blue } export type Shape = number;',
    'b.ts': 'class B { constructor(readonly x: number) {} } export default new B(2).x;',
  });
  expect(reports).toEqual([[1, 2]]);
});

test('a program may survive the refusal of a native addon', async () => {
  const seen = await start('node main.js', {
    'main.js': "try { require('fast'); } catch { report('fallback'); }",
    'node_modules/fast/package.json': '{ "name": "fast" }',
    'node_modules/fast/index.js': "\nrequire('./build/binding');",
    'node_modules/fast/build/binding.node': '',
  });
  const message =
    'cannot simulate: n1 loads a native addon (binding.node of fast) at fast/index.js:2; use --environment local';
  expect(seen).toEqual({ reports: ['fallback'], log: [`${message}\n`], softRefusal: message });
});

test.each([
  ['main.js', "try { require('module').register('x'); } catch {}", /registers loader hooks .* at .*main.js:1/],
  [
    'main.ts',
    'namespace A {\n  export const a = 1;\n}',
    /cannot simulate: .*main.ts, which has a TypeScript namespace/,
  ],
  ['main.ts', '@sealed\nclass A {}', /cannot simulate: .*main.ts, which has a decorator/],
  ['main.js', '\nconst = 1;', /Unexpected token .*main.js:2/],
  ['main.mjs', '\nconst = 1;', /Unexpected token .*main.mjs:2/],
  ['other.js', '', /Cannot find module .*main/],
])('%s with %j fails', async (name, text, message) => {
  await expect(start(`node ${name.replace('other', 'main')}`, { [name]: text })).rejects.toThrow(message);
});

test.each(['require', 'import'])('%s of a file that the node has written is refused', async (load) => {
  const text = `const file = process.env.DATA + '/state.js'; require('fs').writeFileSync(file, ''); ${load}(file);`;
  await expect(simulateProgram(join(directoryWith({ 'main.js': text }), 'main.js'))).rejects.toThrow(
    /n1 loads a module from its simulated disk .* at .*main.js:1/,
  );
});
