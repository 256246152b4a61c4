import { mkdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { build } from 'rolldown';
import { afterAll, describe, expect, test } from 'vitest';
import { preloadVariables } from '../../../../../../harness/environments/processes/preload/preload.ts';
import { hooks } from '../../../../../../harness/extensions/web-apps/race/attribution/hooked-system.ts';
import { root } from '../../../../../../harness/support/installation.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';

const store = temporaryStore();
afterAll(store.remove);
const directory = realpathSync(store.path);
const at = (name: string): string => join(directory, name);
symlinkSync(join(root, 'node_modules'), at('node_modules'));

async function run(words: string[], environment: Record<string, string> = {}): Promise<string> {
  const variables = preloadVariables(hooks, { words, directory, environment });
  const env = { ...environment, ...variables, FAULTLINE_CALL_LOG: at('log') };
  return (await execa(words[0]!, words.slice(1), { cwd: directory, env, all: true })).all;
}

describe('TypeScript', () => {
  // A client that never connects only queues its statement.
  const code = "import pg from 'pg';\n\ninterface Row {\n  id: 'é';\n}\n\nnew pg.Client().query<Row>('select 1');\n";
  const right = { frames: [{ file: at('app.mts'), line: 7 }] };
  const none = { why: 'unmapped' };
  writeFileSync(at('app.mts'), code);

  async function originWith(...args: string[]): Promise<unknown> {
    writeFileSync(at('log'), '');
    writeFileSync(at('log.lines'), '');
    expect(await run([process.execPath, ...args])).toBe('');
    return JSON.parse(readFileSync(at('log'), 'utf8').trim().split('\n').at(-1)!).origin;
  }

  const bundle = (input: string, sourcemap: boolean) =>
    build({ input: at(input), external: ['pg'], output: { file: at('dist/app.mjs'), sourcemap, minify: true } });

  test('keeps its line if Node.js strips the types, or tsx compiles it', async () => {
    expect(await originWith('app.mts')).toEqual(right);
    expect(await originWith('--import', 'tsx', 'app.mts')).toEqual(right);
  });

  test('in a bundle, has a line only with a current source map', async () => {
    await bundle('app.mts', true);
    expect(await originWith('dist/app.mjs')).toEqual(right);
    await bundle('app.mts', false);
    expect(await originWith('dist/app.mjs')).toEqual(none);
    writeFileSync(at('edited.mts'), code);
    await bundle('edited.mts', true);
    writeFileSync(at('edited.mts'), `\n${code}`);
    expect(await originWith('dist/app.mjs')).toEqual(none);
  });

  test('has no line if a loader moves it without a source map', async () => {
    writeFileSync(at('moved.ts'), "new (require('pg').Client)().query('select 1');\n");
    const load = "(module, file) => module._compile('\\n' + fs.readFileSync(file), file)";
    expect(await originWith('-e', `require.extensions['.ts'] = ${load}; require('./moved.ts')`)).toEqual(none);
  });
});

describe("the user's settings keep working:", () => {
  test('NODE_OPTIONS, also from an env file', async () => {
    expect(await run([process.execPath, '-p', 'process.title'], { NODE_OPTIONS: '--title=own' })).toBe('own');
    mkdirSync(at('other'));
    writeFileSync(at('other/.env'), 'NODE_OPTIONS=--title=own\n');
    const variables = preloadVariables(hooks, { words: [], directory: at('other') });
    expect('NODE_OPTIONS' in variables).toBe('NODE_OPTIONS' in process.env);
  });

  test('PYTHONPATH and sitecustomize', async ({ skip }) => {
    writeFileSync(at('sitecustomize.py'), 'print("customized")\nvalue = 7\n');
    const args = ['-c', 'import sys, sitecustomize; print(sitecustomize.value, sys.path)'];
    const env = { PYTHONPATH: directory };
    const plain = await execa('python3', args, { env, reject: false });
    skip(plain.code === 'ENOENT', 'needs Python');
    expect(await run(['python3', ...args], env)).toBe(plain.stdout);
  });
});
