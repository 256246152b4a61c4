import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runMain } from '../../../../../../harness/extensions/simulation/simulator/runtime/modules/loader.ts';
import { parseNodeCommand } from '../../../../../../harness/extensions/simulation/simulator/runtime/modules/node-command.ts';
import { directoryWith } from './directories.ts';
import { simulated } from './in-process.ts';
import { runOnRealNode, simulateProgram } from './run-program.ts';

const hostRequire = createRequire(import.meta.url);

function parse(line: string, directory: string) {
  const [program, ...words] = line.split(' ') as [string, ...string[]];
  return parseNodeCommand('n1', { program, arguments: words }, directory);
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
  ['main.js', "try { require('module')._readPackage('.'); } catch {}", /calls module._readPackage at .*main.js:1/],
  ['main.js', "require('module').wrap = String;", /replaces module.wrap at .*main.js:1/],
  [
    'main.mjs',
    "import { register } from 'module'; register('data:text/javascript,'); import.meta.resolve('fs');",
    /calls import.meta.resolve\(\) after module.register\(\)/,
  ],
  ['main.ts', 'enum A { a }', /enum is not supported in strip-only mode .*main.ts/],
  ['main.js', '\nconst = 1;', /Unexpected token .*main.js:2/],
  ['main.mjs', '\nconst = 1;', /Unexpected token .*main.mjs:2/],
  ['other.js', '', /Cannot find module .*main/],
])('%s with %j fails', async (name, text, message) => {
  await expect(start(`node ${name.replace('other', 'main')}`, { [name]: text })).rejects.toThrow(message);
});

test("a node loads what it has written over the host's files, and the next seed does not", async () => {
  const directory = directoryWith({
    'main.js': `const fs = require('fs');
      const load = (name) => (delete require.cache[require.resolve(name)], require(name));
      console.log(load('./replaced'), load('./edited'));
      fs.writeFileSync('new', '2'); fs.renameSync('new', 'replaced.json');
      fs.appendFileSync('edited.js', '0');
      fs.writeFileSync('hidden.js', 'module.exports = 3');
      fs.renameSync('lib', 'moved');
      console.log(load('./replaced'), load('./edited'), load('./hidden'), load('./moved'));
      try { load('./lib'); } catch (error) { console.log(error.code); }`,
    'replaced.json': '1',
    'edited.js': 'module.exports = 1',
    'hidden.json': '1',
    'lib/index.js': 'module.exports = 4',
  });
  const main = join(directory, 'main.js');
  const results = [await simulateProgram(main, 1), await simulateProgram(main, 2), await runOnRealNode(main)];
  expect(results).toEqual(Array(3).fill({ lines: ['1 1', '2 10 3 4', 'MODULE_NOT_FOUND'], status: 'exit code 0' }));
});

test.each(['list', '__proto__'])('each node gets its own copy of a large JSON file with the key %s', async (key) => {
  const files = {
    'main.js': "report(Object.values(require('./data.json'))[0].push(2));",
    'data.json': `{ "${key}": [1], "padding": "${'x'.repeat(20_000)}" }`,
  };
  expect((await start('node main.js', files, ['n1', 'n2', 'n3'])).reports).toEqual([2, 2, 2]);
});
