import { execFile, execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { nightly, nightlyFor } from '../../support/nightly.ts';
import { node20 as installedNode20, needsNode20 } from '../../support/oldest-node.ts';
import { needs } from '../../system-under-test/plug-in/need-program.ts';
import { pack, userPath } from './tarball.ts';

const root = join(import.meta.dirname, '../../..');
const ours = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

const node20 = installedNode20 ?? 'Node 20';
const nodes = [process.execPath, node20];

let directory: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'faultline-package-'));
  pack(directory);
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
  install(`./faultline-${ours.version}.tgz`);
  cpSync(join(import.meta.dirname, 'programs'), directory, { recursive: true });
}, 600_000);

afterAll(() => rmSync(directory, { recursive: true, force: true }));

function install(...packages: readonly string[]): void {
  const args = ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline', ...packages];
  execFileSync('npm', args, { cwd: directory, stdio: 'pipe' });
}

const launcher = 'node_modules/faultline/harness/cli/faultline.js';

const environmentFor = (node: string) => ({ PATH: [dirname(node), userPath].join(delimiter) });

/** Runs Node in the installation directory and expects an exit code. */
function stdoutOf(node: string, args: readonly string[], exitCode: number): Promise<string> {
  const env = environmentFor(node);
  return new Promise((resolve, reject) => {
    execFile(node, args, { cwd: directory, env }, (error, stdout, stderr) => {
      const found = error === null ? 0 : (error.code ?? error.signal);
      if (found === exitCode) resolve(stdout);
      else reject(new Error(`expected exit code ${exitCode}, got ${found}: ${args.join(' ')}\n${stdout}${stderr}`));
    });
  });
}

const call = (f: string, value: number) =>
  ['invoke', 'ok'].map((type) => `${JSON.stringify({ process: 0, type, f, value })}\n`).join('');

describe.each([
  ['the current Node', process.execPath],
  ['Node 20', node20],
])('a package that was installed in an empty directory, under %s', (_, node) => {
  if (node === node20) beforeEach(needsNode20);
  const run = (...args: string[]) => stdoutOf(node, args, 0);

  test('checks a compressed file, and explains a usage error', async () => {
    const file = `stale-${nodes.indexOf(node)}.jsonl.gz`;
    writeFileSync(join(directory, file), gzipSync(call('write', 1) + call('write', 2) + call('read', 1)));
    const check = [launcher, 'check', file, '--model', 'register'];
    expect(await stdoutOf(node, check, 1)).toMatch(/^violation/);
    await expect(run(...check, '--jsno')).rejects.toThrow(/got 64[\s\S]*--json/);
  });

  test('reaches a Docker engine with the bundled client', async () => {
    const socket = join(directory, `docker-${nodes.indexOf(node)}.sock`);
    const paths: string[] = [];
    const engine = createServer((request, response) => {
      paths.push(request.url!);
      response.writeHead(500).end('mock engine');
    }).listen(socket);
    const env = { PATH: userPath, DOCKER_HOST: `unix://${socket}` };
    const { stderr } = await execa(node, [launcher, 'docker', 'build'], { cwd: directory, env, reject: false });
    engine.close();
    expect(paths, stderr).toEqual(['/_ping']);
    expect(stderr).toContain('mock engine');
  });

  test('is a library', async () => {
    writeFileSync(join(directory, 'use.js'), `${library}\nconsole.log(kind);\n`);
    expect(await run('use.js')).toBe('violation\n');
  });
});

// The tutorial's test does the same on the current Node.
describe('the installed package on Node 20', () => {
  beforeEach(needsNode20);
  const faultline = (exitCode: number, ...args: string[]) => stdoutOf(node20, [launcher, ...args], exitCode);

  test('this Node is of the oldest major version that the package supports', async () => {
    const [, major] = /^>=(\d+)\./.exec(ours.engines.node)!;
    expect(await stdoutOf(node20, ['--version'], 0)).toMatch(`v${major}.`);
  });

  test.for([
    ['a built-in model', 'built-in'],
    ["a user's model", 'user'],
  ])('helper threads decide keys with %s', async ([, kind]) => {
    const found = JSON.parse(await stdoutOf(node20, ['threads.mjs', kind!], 0));
    expect(found).toEqual({ workers: 1, perKey: ['violation', 'undecided'] });
  });

  test('check --follow finds a violation that is appended while it waits', async () => {
    const path = join(directory, 'growing.jsonl');
    writeFileSync(path, call('write', 1) + call('read', 1));
    const following = faultline(1, 'check', '--follow', path, '--model', 'register');
    const appending = setInterval(() => appendFileSync(path, call('read', 2)), 1000);
    expect(await following.finally(() => clearInterval(appending))).toMatch(/^violation/m);
  });

  test('runs a cluster with faults, checks it and writes its report', async () => {
    const runArgs = ['--system', 'raft-kv', '--workload', 'register', '--nodes', '3', '--time-limit', '5s'];
    const output = await faultline(
      0,
      'run',
      ...runArgs,
      '--nemesis',
      'kill',
      '--rate',
      '100',
      '--json',
      '--store',
      'store',
    );
    const { verdict, why, report } = JSON.parse(output);
    expect(verdict, why).toBe('pass');
    expect(readFileSync(report, 'utf8')).toContain('</html>');
    expect(await faultline(0, 'check', 'store/latest')).toMatch(/^pass/);
  });

  test('simulates in threads, and includes the bundled system files', nightly, async () => {
    const runArgs = [
      '--system',
      'raft-kv',
      '--workload',
      'set',
      '--nemesis',
      'partition',
      '--time-limit',
      '3s',
      '--rate',
      '50',
    ];
    expect(await faultline(0, 'simulate', ...runArgs, '--seeds', '1..2', '--jobs', '2')).toContain('2 seeds');
    expect(await faultline(0, 'list', 'systems')).toContain('etcd');
  });

  test("simulates a user's server in threads, with equal digests", async () => {
    const system = join(root, 'test/harness/extensions/simulation/simulator/runtime/store/store.yaml');
    const runArgs = ['--system', system, '--workload', 'set', '--nemesis', 'power', '--time-limit', '5s', '--json'];
    const summaryOf = async (jobs: string) =>
      JSON.parse(await faultline(0, 'simulate', ...runArgs, '--rate', '20', '--seeds', '1..2', '--jobs', jobs));
    expect(await summaryOf('2')).toMatchObject({ verdict: 'pass', digest: (await summaryOf('1')).digest });
  });

  test('a campaign does its runs in parallel', nightly, async () => {
    writeFileSync(join(directory, 'campaign.yaml'), campaign);
    const args = [launcher, 'campaign', 'campaign.yaml', '--jobs', '2', '--store', 'store-campaign', '--json'];
    const options = { cwd: directory, env: environmentFor(node20), extendEnv: false, reject: false };
    const { exitCode, stdout, stderr } = await execa(node20, args, options);
    expect(exitCode, stdout + stderr).toBe(0);
    expect(stdout.match(/"verdict":"pass"/g)).toHaveLength(2);
  });
});

const campaign = `
systems: raft-kv
workloads: [register, set]
nemeses: [none]
nodes: 3
rate: 100
time-limit: 2s
`;

const library = `
import { check, models, readHistory } from 'faultline/checkers';

const read = readHistory('{"process":1,"type":"invoke","f":"read"}\\n{"process":1,"type":"ok","f":"read","value":5}\\n');
if (read.kind === 'malformed') throw new Error('malformed');
const limits = { timeLimitMs: 10_000, memoryLimitBytes: 2 ** 30 };
const { kind } = (await check(models.get('register'), read.history, limits)).verdict;
`;

/** The compiler's output for a strict project without `skipLibCheck`. */
async function compile(name: string, source: string, ...args: string[]): Promise<string> {
  writeFileSync(join(directory, name), source);
  const options = '--ignoreConfig --noEmit --strict --module nodenext --lib es2024,dom'.split(' ');
  const tsc = join(root, 'node_modules/.bin/tsc');
  return (await execa(tsc, [...options, ...args, name], { cwd: directory, reject: false })).stdout;
}

const exportsOf = (...entries: string[]) =>
  entries.map((entry, at) => `export * as entry${at} from '${entry}';\n`).join('');

test('the types compile without other packages', async () => {
  const typed = exportsOf('faultline', 'faultline/checkers') + library.replace("get('register')", "get('register')!");
  expect(await compile('right.ts', `${typed}\nexport const known: 'pass' | 'violation' | 'undecided' = kind;`)).toBe(
    '',
  );
  expect(await compile('wrong.ts', `${typed}\nexport const known: number = kind;`)).toMatch(
    /wrong\.ts.*not assignable to type 'number'/,
  );
});

test('only reachable declarations are shipped', async () => {
  const source = exportsOf('faultline', 'faultline/checkers', 'faultline/vitest');
  const reachable = await compile('all.ts', source, '--listFilesOnly');
  const shipped = globSync('node_modules/faultline/dist/**/*.d.ts', { cwd: directory });
  expect(shipped).not.toEqual([]);
  expect(shipped.filter((file) => !reachable.includes(file))).toEqual([]);
});

test('no installed package has an install script', () => {
  expect(readFileSync(join(directory, 'package-lock.json'), 'utf8')).not.toContain('hasInstallScript');
});

test('every embedded package has its license', () => {
  const dist = join(directory, 'node_modules/faultline/dist');
  const namesIn = (files: string, pattern: RegExp) =>
    globSync(files).flatMap((file) => [...readFileSync(file, 'utf8').matchAll(pattern)].map(([, name]) => name!));
  // The bundler marks where each module starts. The pages are minified, so their imports are read instead.
  const embedded = [
    ...namesIn(`${dist}/*.js`, /^\/\/ \S*node_modules\/((?:@[^/]+\/)?[^/]+)/gm),
    ...namesIn(`${root}/harness/report/**/page/**/*.{ts,tsx}`, /^import (?!type )[^;']*'((?:@[^/]+\/)?\w[^/']*)/gm),
  ];
  expect(embedded).toEqual(expect.arrayContaining(['preact', 'uplot', 'yargs', 'dockerode']));
  const licensed = namesIn(`${dist}/licenses.txt`, /^(\S+) \d\S*, (?!undefined).+\n\n./gm);
  expect([...new Set(embedded)].filter((name) => !licensed.includes(name))).toEqual([]);
});

/**
 * Each example's directory, extra arguments, required programs and expected output. A lower rate leaves a busy machine
 * the time to decide. RedLock's clients give up on a server that is slow.
 */
const examples = [
  ['redis', '--option reads=replica --stop-on-violation --time-limit 60s', ['redis-server'], /^violation: .*stale/im],
  ['redlock', '--nodes 3 --concurrency 3 --rate 50', ['redis-server'], /^pass/m],
  // Which operation the model cannot explain depends on the race.
  [
    'stock',
    '--option reserve=in-two-steps',
    ['redis-server'],
    /^violation: [\s\S]* it (got|counted|was refused) -?\d+ with \d+ left$/m,
  ],
  ['in-process', '--testTimeout=60000', [], /Tests +6 passed/],
  ['settings', '', ['redis-server'], /^redis-default: violation: .*\nredis-appendonly: pass/m],
  ['claims', '--environment simulated --seed 1', [], /^violation/m],
  ['clients', '--rate 100 --time-limit 5s', ['redis-server', 'python3'], /^pass/m],
] as const;

/** These run last, because they install packages that the tests above must work without. */
describe('an example, copied out of the package and run by the command on its page', () => {
  const commands = new Map<string, string>();

  beforeAll(() => {
    const { redis, vitest } = ours.devDependencies;
    install(
      `@types/node@${ours.devDependencies['@types/node']}`,
      `redis@${redis}`,
      `vitest@${vitest}`,
      `fast-check@${ours.dependencies['fast-check']}`,
    );
    cpSync(join(directory, 'node_modules/faultline/examples'), join(directory, 'examples'), { recursive: true });
    const rows = readFileSync(join(directory, 'examples/README.md'), 'utf8').matchAll(/^\| \[(.*?)\].*\| `(.*)` \|$/gm);
    for (const [, example, command] of rows) commands.set(example!, command!);
  }, 600_000);

  /** Returns the output, regardless of the exit code. */
  const outputOf = (command: string, example: string): Promise<string> =>
    new Promise((resolve) => {
      const env = { PATH: [dirname(process.execPath), userPath].join(delimiter), NO_COLOR: '1' };
      const onExit = (_: unknown, stdout: string, stderr: string) => resolve(stdout + stderr);
      execFile('sh', ['-c', command], { cwd: join(directory, 'examples', example), env }, onExit);
    });

  nightlyFor('redlock', 'stock', 'settings', 'clients').for(examples)(
    '%s %s',
    { timeout: 400_000 },
    async ([example, option, programs, printed], context) => {
      for (const program of programs) needs(program)(context);
      expect(await outputOf(`${commands.get(example)} ${option}`, example)).toMatch(printed);
    },
  );

  test("the matchers' types compile", async () => {
    const source = `import 'faultline/vitest';\nimport { expect } from 'vitest';\nexpect([]).toBeLinearizable('register');`;
    // Vitest's own declarations need those of Node.
    expect(await compile('matchers.ts', source, '--types', 'node')).toBe('');
  });

  test('the page lists no other examples', () => {
    expect([...commands.keys()].sort()).toEqual([...new Set(examples.map(([example]) => example))].sort());
  });

  test('stock, whose model has tests of its own', async () => {
    expect(await outputOf('npx vitest run --testTimeout=60000', 'stock')).toMatch(/Tests +2 passed/);
  });
});
