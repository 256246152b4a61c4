import { appendFileSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clientProgram } from '../../../../harness/config/client-program.ts';
import { defineSystem } from '../../../../harness/config/define-system.ts';
import { otherPrograms } from '../../../../harness/config/programs/commands.ts';
import { differingPrograms, fingerprintOf } from '../../../../harness/config/programs/fingerprint.ts';
import { systemIn } from '../../../../system-under-test/define/system-in.ts';
import { writeProject } from '../../../support/project.ts';

const binary = '\x7fELF\0';
const scripts = (given: object): string => JSON.stringify({ scripts: given });

const files = {
  'dist/main.mjs': "import './lib/a.js';\nimport data from './data.json';\nfork(join(here, 'child.cjs'));\n",
  'dist/lib/a.js': "export * from '../b';\n",
  'dist/b.js': "require('./main.mjs');\n",
  'dist/child.cjs': '',
  'dist/data.json': '{}',
  'dist/hook.cjs': '',
  'dist/unused.js': '',
  'launch.cjs': "require(join(__dirname, 'dist', 'hook.cjs'));\n",
  'target/release/server': binary,
  'target/app.jar': 'PK',
  'target/classes/org/Main.class': 'class',
  'bin/start':
    '#!/bin/sh\nmkdir -p "$1" # comment\nHERE=$(dirname "$0")\nexec "$HERE/../target/release/server" \\\n  "$@" >run.log 2>&1\n',
  'store/__init__.py': '',
  'store/__main__.py': 'import os, store.disk\n',
  'store/disk.py': 'from . import (\n  codec,\n)\n',
  'store/codec.py': '',
  'node.rb': "require_relative 'peer'\n",
  'peer.rb': '',
  'package.json': scripts({ start: 'npm run serve --', serve: 'A=1 node dist/main.mjs', loop: 'npm run loop' }),
  'api/package.json': scripts({ start: 'node .' }),
  'api/index.js': '',
  'state.db': 'data',
  'run.log': '',
};

const main = ['dist/main.mjs', 'dist/lib/a.js', 'dist/b.js', 'dist/child.cjs'];
const python = ['store/__init__.py', 'store/__main__.py', 'store/disk.py', 'store/codec.py'];
const programsIn = (directory: string, words: readonly string[]) =>
  fingerprintOf([{ words, directory }]).programs.filter(({ isInstalled }) => !isInstalled);

test.each<[string[], string[]]>([
  [['node', 'dist/main.mjs', '--db', 'state.db', '--log=run.log'], main],
  [
    ['/opt/node-24/bin/node', '--require=./dist/hook.cjs', 'dist/b'],
    [...main, 'dist/hook.cjs'],
  ],
  [['env', 'A=1', 'nice', '-n', '5', './target/release/server'], ['target/release/server']],
  [['sh', '-ec', 'cd dist && exec node "main.mjs" >> ../run.log'], main],
  [['bash', '-c', 'exec "$1"', 'name', 'target/release/server'], ['target/release/server']],
  [
    ['sh', '-c', 'ruby node.rb; cd "$DATA"; echo > node.rb'],
    ['node.rb', 'peer.rb'],
  ],
  [['npm', 'start', '--silent', '--', '8000'], main],
  [['node', '--run', 'serve'], main],
  [['npm', '--prefix', 'api', 'start'], ['api/index.js']],
  [['npm', 'run', 'loop'], []],
  [['node', '-e', 'require("./dist/b")'], main],
  [
    ['node', 'launch.cjs'],
    ['launch.cjs', 'dist/hook.cjs'],
  ],
  [['python3', '-c', 'import sys; from store import __main__'], python],
  [
    ['bin/start', 'data'],
    ['bin/start', 'target/release/server'],
  ],
  [['python3.12', '-u', '-m', 'store'], python],
  [
    ['ruby', 'node.rb'],
    ['node.rb', 'peer.rb'],
  ],
  [['java', '-jar', 'target/app.jar'], ['target/app.jar']],
  [
    ['java', '-cp', 'target/classes:target/app.jar', 'org.Main'],
    ['target/app.jar', 'target/classes/org/Main.class'],
  ],
])('%j depends on exactly the files that it runs, wherever they are', (words, expected) => {
  const directory = writeProject(files);
  const copy = Object.entries(files).map(([name, text]) => [
    name,
    /\.[mc]?js$/.test(name) ? text.replaceAll('\n', '\r\n') : text,
  ]);
  let before = programsIn(directory, words);
  expect(programsIn(writeProject(Object.fromEntries(copy)), words)).toEqual(before);
  const covered = Object.keys(files).filter((name) => {
    const previous = before;
    appendFileSync(join(directory, name), ' ');
    before = programsIn(directory, words);
    return differingPrograms(previous, before).length > 0;
  });
  expect(covered.sort()).toEqual(expected.toSorted());
});

test("neither the interpreter nor the project's directory in a command makes a difference", () => {
  const [here, there] = ['/usr/bin/env python3', '/home/b/venv/bin/python3'].map((interpreter) => {
    const directory = writeProject({ 'node.py': `#!${interpreter}\n`, '.venv/bin/python': binary + interpreter });
    return programsIn(directory, [join(directory, '.venv/bin/python'), join(directory, 'node.py')]);
  });
  expect(here).toEqual([{ name: 'node.py', digest: expect.stringMatching(/^[0-9a-f]{16}$/), isInstalled: false }]);
  expect(there).toEqual(here);
});

test('a program on the PATH is marked as installed, and is not that of a container', () => {
  const directory = writeProject({ 'tools/kv-server': binary });
  const command = { words: ['kv-server'], directory, environment: { PATH: join(directory, 'tools') } };
  expect(fingerprintOf([command]).programs).toMatchObject([{ name: 'kv-server', isInstalled: true }]);
  expect(fingerprintOf([{ ...command, isInContainer: true }]).programs).toEqual([]);
});

test.each([
  [['npm', 'start'], 'src/main.ts', 'lib/main.js'],
  [['sh', '-c', 'go build -o kv . && exec ./kv'], 'main.go', 'kv'],
  [['cargo', 'run'], 'src/main.rs', 'target/debug/kv'],
])('%j builds its program, so it is identified by its sources', (words, source, built) => {
  const directory = writeProject({
    'package.json': scripts({ prestart: 'tsc', start: 'node lib/main.js' }),
    'tsconfig.json': '{ "compilerOptions": { "outDir": "lib" } }',
    [source]: 'a',
  });
  const before = programsIn(directory, words);
  expect(programsIn(writeProject({ [built]: binary }, directory), words)).toEqual(before);
  expect(differingPrograms(before, programsIn(writeProject({ [source]: 'b' }, directory), words))).toEqual([
    'sources in .',
  ]);
});

test('a package of the same repository is followed, and an installed one is not', () => {
  const directory = writeProject({
    'main.js': "import 'core';\nimport 'other';\n",
    'packages/core/package.json': '{ "main": "dist/core.js" }',
    'packages/core/dist/core.js': '',
    'node_modules/other/package.json': '{ "main": "other.js" }',
  });
  mkdirSync(join(directory, 'node_modules'), { recursive: true });
  symlinkSync('../packages/core', join(directory, 'node_modules/core'));
  const before = programsIn(directory, ['node', 'main.js']);
  const after = (name: string) => programsIn(writeProject({ [name]: 'changed' }, directory), ['node', 'main.js']);
  expect(after('node_modules/other/other.js')).toEqual(before);
  expect(after('packages/core/dist/core.js')).not.toEqual(before);
});

test.each([
  ['run:\n\t@node dist/main.js $(PORT)\n', ['dist/main.js', 'sources in .']],
  ['run:\r\n\techo\r\n\tnode dist/main.js\r\n', ['dist/main.js', 'sources in .']],
  ['run: build\n\tnode dist/main.js\n', ['sources in .']],
  ['run:\n\ttsc\n\tnode dist/main.js\n', ['sources in .']],
  ['run:\n\t$(TSC)\n\tnode dist/main.js\n', ['sources in .']],
])('make with %j depends on %j', (Makefile, names) => {
  const directory = writeProject({ Makefile, 'dist/main.js': '' });
  expect(programsIn(directory, ['make', 'run', 'PORT=1']).map(({ name }) => name)).toEqual(names);
});

test('every byte of a large file counts', () => {
  const large = (start: string, end: string) =>
    programsIn(writeProject({ a: start + 'x'.repeat(2 ** 20) + end }), ['./a'])[0]!.digest;
  expect(new Set([binary, '#!/bin/cat\n'].flatMap((start) => [large(start, 'a'), large(start, 'b')])).size).toBe(4);
});

test('a system in TypeScript names its client program', async () => {
  const clients = clientProgram({ command: ['python3', 'client.py'], operations: ['read'] });
  const system = systemIn(defineSystem({ name: 'kv', start: () => ['kv'], ...clients }));
  expect(await otherPrograms(system)).toMatchObject([{ words: ['python3', 'client.py'] }]);
});
