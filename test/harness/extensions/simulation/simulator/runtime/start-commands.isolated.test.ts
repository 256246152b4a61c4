// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of the shell
import { mkdirSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { runMain } from '../../../../../../harness/extensions/simulation/simulator/runtime/modules/loader.ts';
import { parseNodeCommand } from '../../../../../../harness/extensions/simulation/simulator/runtime/modules/node-command.ts';
import { directoryWith } from './directories.ts';
import { simulated } from './in-process.ts';

const parse = (line: string, directory: string, environment = {}) =>
  parseNodeCommand('n1', { program: 'sh', arguments: ['-c', line], environment }, directory);

async function outputOf(line: string, cwd: string): Promise<unknown> {
  const env = { PATH: `${dirname(process.execPath)}:${process.env.PATH}`, TMPDIR: cwd, HOME: cwd, CI: '1' };
  return JSON.parse((await execa('sh', ['-c', line], { cwd, env, extendEnv: false })).stdout);
}

describe('start commands', () => {
  const print =
    '#!/usr/bin/env node\nconsole.log(JSON.stringify([process.argv.slice(1), process.cwd(), process.env]));';
  const scripts = {
    start: 'A=$npm_package_config_port serve "a b"',
    prebuilt: 'tsc',
    built: 'node app.js',
    loop: 'npm run loop',
  };
  const files = {
    'package.json': JSON.stringify({ name: 'shop', version: '1.2.3', config: { port: 80 }, scripts }),
    'app.js': print,
    'sub/app.js': print,
    'node_modules/.bin/serve': print,
    'start.sh': '#!/bin/sh\nset -eu\n# A comment\nexport A=$1\nexec node \\\n  app.js "$@" 2>&1\n',
    '.env': 'A=file\nB=file',
  };
  const compared = (variables: object) =>
    Object.entries(variables)
      .filter(([name]) => /^([ABC]$|npm_(package|lifecycle)_|NODE_RUN_|INIT_CWD)/.test(name))
      .sort();

  test.each([
    'B="x  y"; export C=$B; A=$B node app.js $B "$B" \'$B\' a$B"" $NONE "" \\$ "\\"\\n" ${NONE:-1} $A',
    'cd sub && exec env A=1=2 node --dns-result-order ipv4first app.js',
    './start.sh "a b" c',
    'cd sub; npm start --silent first -- --port "it\'s"',
    'node --run built -- --port 1',
  ])('%s starts what it really starts', async (line) => {
    const directory = directoryWith(files);
    const [argv, cwd, variables] = (await outputOf(line, directory)) as [string[], string, object];
    const command = parse(line, directory);
    expect([command.script, ...command.args]).toEqual(argv);
    expect([command.directory, compared(command.environment)]).toEqual([cwd, compared(variables)]);
  });

  test.each([
    ['npx -y serve --port 1', 'node_modules/.bin/serve'],
    ['yarn serve --port 1', 'node_modules/.bin/serve'],
    ['npm run built --ignore-scripts -- --port 1', 'app.js'],
    ['pnpm exec cross-env A=1 node app.js --port 1', 'app.js'],
  ])('%s runs %s', (line, script) => {
    const directory = directoryWith(files);
    expect(parse(line, directory)).toMatchObject({ script: join(directory, script), args: ['--port', '1'] });
  });

  test('separates flags, the script and its arguments', () => {
    const directory = directoryWith(files);
    const environment = { A: 'given', NODE_OPTIONS: '--max_old_space_size=64 -r "./a b.js"' };
    expect(parse('/usr/bin/node -r ./c --env-file=.env -C x app --watch', directory, environment)).toMatchObject({
      script: join(directory, 'app'),
      args: ['--watch'],
      execArgv: ['-r', './c', '--env-file=.env', '-C', 'x'],
      environment: { ...environment, B: 'file' },
      requires: ['./a b.js', './c'],
      conditions: ['x'],
    });
  });

  test.each([
    ['cat app.js', 'runs the program "cat", which is not a Node.js script, PostgreSQL, Redis or Valkey'],
    ['npx no-such-program', 'runs the program "no-such-program", which was not found; install it'],
    ['node -e 1', 'runs node with -e; put the code in a file'],
    ['node --watch app.js', 'runs node with --watch; remove that flag'],
    ['node --no-warnings', 'runs "node --no-warnings", which names no script'],
    ['tsx watch app.ts', 'runs "tsx watch app.ts"; remove "watch"'],
    ['node --env-file=missing app.js', 'has --env-file=missing, but'],
    ['npm run built', 'also runs the script "prebuilt"'],
    ['npm run other', 'runs the script "other", which is not in'],
    ['npm run loop', 'runs "sh -c npm run loop", which starts itself'],
    ['npm start --port 1', 'runs npm with --port; put'],
    ['tsc && node app.js', 'runs "tsc" before its server'],
    ['node app.js | tee log', 'has the shell syntax "|"'],
    ['node app.js &', 'has the shell syntax "&"'],
    ['node app.js "$(date)"', 'has the shell syntax "$("'],
    ['node *.js', 'has the shell syntax "*.js"'],
  ])('refuses %s', (line, message) =>
    expect(() => parse(line, directoryWith(files))).toThrow(`cannot simulate: n1 ${message}`),
  );
});

describe('TypeScript', () => {
  const require = createRequire(join(import.meta.dirname, 'typescript-project/'));
  const compilerOptions = {
    target: 'ES2020',
    module: 'commonjs',
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
  };
  const program = (store: string) => `import { Color, Store, type Shape } from '${store}';
    interface Unused {
      a: Shape;
    }

    const seen: unknown[] = [];
    Object.assign(Reflect, { metadata: (key: string, types: Function[]) => () => void seen.push(key, types[0].name) });
    const Inject = (_: object, __: unknown, at: number) => void seen.push(at);
    namespace Limits { export const max = 3; }
    export function line() { return /main.ts:(\\d+)/.exec(new Error().stack!.split('\\n')[2])![1]; }
    class Entity { constructor() { Object.assign(this, { items: [1] }); } }
    export class Basket extends Entity {
      items?: number[];
      constructor(@Inject readonly store: Store) { super(); }

      /** A comment. */
      where() {
        return [\`a
          b\`,

          line()];
      }
    }
    const basket = new Basket(new Store());
    seen.push(basket, Color.Blue, Limits.max, basket.where(), line(), typeof require);
    import('${store}').then((store) => console.log(JSON.stringify([seen, store.default])));`;

  test.each([
    ['node --import tsx main.ts', 'commonjs', '@/store'],
    ['node --import tsx main.ts', 'module', './lib/store.js'],
    ['node -r ts-node/register/transpile-only main.ts', 'commonjs', './lib/store'],
  ])('%s compiles the type %s as the real tool does', { timeout: 120_000 }, async (line, type, store) => {
    const directory = directoryWith({
      'package.json': JSON.stringify({ type }),
      'base.json': JSON.stringify({ compilerOptions }),
      'tsconfig.json': '{ "extends": "./base", /* comment */ "compilerOptions": { "paths": { "@/*": ["./lib/*"] } } }',
      'lib/store.ts':
        'export enum Color { Red, Blue } export class Store {} export type Shape = number; export default 1;',
      'main.ts': program(store),
    });
    mkdirSync(join(directory, 'node_modules'));
    for (const name of ['tsx', 'ts-node', 'typescript'])
      symlinkSync(dirname(require.resolve(`${name}/package.json`)), join(directory, 'node_modules', name));
    const command = parse(line, directory);
    const printed: unknown[] = [];
    await simulated(async ({ runtime, within, sleep }) => {
      const node = runtime.spawn('n1', 1, () => undefined);
      node.globals.console = { log: (text: string) => printed.push(JSON.parse(text)) };
      await within(node, () => runMain(node, { command, directory, builtin: require }));
      await sleep(100);
    });
    expect(printed).toEqual([await outputOf(line, directory)]);
  });
});
