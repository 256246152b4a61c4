/** However a command ends, its exit code is 0 only for a pass, its faults are healed, and its client processes exit. */
import { type ChildProcess, spawn } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test as base, describe, expect, vi } from 'vitest';
import { processState } from '../../../harness/support/process-table.ts';
import { launcher } from '../../support/command-line.ts';

const root = join(import.meta.dirname, '../../..');
const until = (condition: () => boolean) => vi.waitUntil(condition, { timeout: 120_000, interval: 20 });

/** Each test has its own directory and processes. */
function createProject() {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  const children: ChildProcess[] = [];
  const at = (path: string): string => join(directory, path);
  mkdirSync(at('node_modules'));
  symlinkSync(root, at('node_modules/faultline'));
  writeFileSync(at('package.json'), '{ "type": "module" }');

  function start(command: string) {
    // With an engine, `clean` would also remove what concurrent Docker tests leave behind on purpose.
    const env = { ...process.env, XDG_STATE_HOME: at('state'), DOCKER_HOST: `unix://${at('no-engine.sock')}` };
    const words = command.split(' ');
    const child = spawn(process.execPath, [launcher, ...words], { cwd: directory, env });
    children.push(child);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
    const ended = new Promise<{ code: number | null; output: string }>((resolve) =>
      child.on('close', (code) => resolve({ code, output })),
    );
    return { child, ended };
  }

  return {
    at,
    start,
    read: (path: string): string => readFileSync(at(path), 'utf8'),
    withClosedPipes(command: string) {
      const { child, ended } = start(command);
      child.stdout.destroy();
      child.stderr.destroy();
      return ended;
    },
    config: (text: string): void =>
      writeFileSync(
        at('faultline.config.ts'),
        `import * as fs from 'node:fs';\nimport { clientProgram, defineConfig, defineFault, defineSystem } from 'faultline';\n${text}`,
      ),
    /** Resolves to the node's port. */
    async startExternalNode(): Promise<number> {
      const listen = `require('net').createServer((c) => c.on('error', () => {})).listen(0, '127.0.0.1', function () { console.log('%s', this.address().port) })`;
      const node = spawn(process.execPath, ['-e', listen], { cwd: tmpdir(), env: {} });
      children.push(node);
      return Number(await new Promise((resolve) => node.stdout.once('data', resolve)));
    },
    remove(): void {
      for (const child of children) child.kill('SIGKILL');
      rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
type Project = ReturnType<typeof createProject>;

const test = base.extend<{ project: Project }>({
  // biome-ignore lint/correctness/noEmptyPattern: Vitest reads a fixture's dependencies from this pattern
  project: async ({}, use) => {
    const project = createProject();
    await use(project);
    project.remove();
  },
});

const simulated = 'run --system raft-kv --environment simulated --nodes 3 --seed 1 --time-limit 3s';

describe('the exit code', () => {
  test('a closed pipe turns a pass into an error, and the report is still written', async ({ project }) => {
    const { at, read, withClosedPipes } = project;
    expect((await withClosedPipes(`${simulated} --workload register --rate 100`)).code).toBe(3);
    expect(JSON.parse(read('store/latest/verdict.json')).verdict).toBe('pass');
    expect(existsSync(at('store/latest/report.html'))).toBe(true);
    for (const listing of ['--help', 'list faults', 'export store/latest --format jepsen'])
      expect((await withClosedPipes(listing)).code, listing).toBe(0);
  });

  test('a closed pipe leaves a violation at 1', async ({ project }) => {
    const { withClosedPipes } = project;
    const failing = `${simulated} --workload set --nemesis kill --bug ack-before-fsync --rate 20`;
    expect((await withClosedPipes(failing)).code).toBe(1);
  });

  test.for([
    ['process.exit(0);', 'process.exit(0) was called'],
    ['process.exitCode = 0; await new Promise(() => {});', 'ended without a result'],
  ])('a config with `%s` is an error', async ([text, message], { project }) => {
    const { config, start } = project;
    config(`${text} export default defineConfig({});`);
    const { code, output } = await start(`${simulated} --workload register`).ended;
    expect(output).toContain(message);
    expect(code).toBe(3);
  });

  test('an error message does not carry control characters', async ({ project }) => {
    const { start } = project;
    const { code, output } = await start('run --system \u001b[2Jx --workload register').ended;
    expect(code).toBe(64);
    expect(output).toContain('\\u001b[2Jx');
  });

  test.runIf(process.platform === 'linux')(
    '--junit in a directory that cannot be created is refused',
    async ({ project }) => {
      const { start } = project;
      const { code, output } = await start('simulate --system raft-kv --workload set --seeds 1 --junit /proc/a/b.xml')
        .ended;
      expect(output).toContain("--junit: cannot write '/proc/a/b.xml'");
      expect(code).toBe(64);
    },
  );

  test('a campaign that is stopped while a node starts is undecided, and JUnit lists every planned run', async ({
    project,
  }) => {
    const { at, config, read, start } = project;
    config(`export default defineConfig({
      systems: [defineSystem({ name: 'slow', nodes: 1, allowWrites: ['.'], start: () => ['sh', '-c', 'touch started; exec sleep 100'],
        connect: () => ({}), operations: { read: () => null, write: () => {} } })],
      campaign: { workloads: 'register', nemeses: 'none', repeat: 3, jobs: 1 } });`);
    const { child, ended } = start('campaign --junit junit.xml');
    await until(() => existsSync(at('started')));
    child.kill('SIGTERM');
    const { code, output } = await ended;
    expect(code, output).toBe(2);
    expect(read('junit.xml').match(/(?<=<testcase classname="slow.register" name=")[^"]+/g)).toEqual([
      'none 1',
      'none 2',
      'none 3',
    ]);
  });
});

// Two of these tests wait for timeouts.
describe.concurrent('faults on an external node', () => {
  /** Files represent the node's state: `frozen` silences it, `marked` is the effect of a user-defined fault. */
  const system = (port: number, more = '', resume = 'rm frozen') => `
    const system = defineSystem({ name: 'outside', connect: () => ({}),
      external: { addresses: ['127.0.0.1:${port}'], kill: () => 'false', start: () => 'true', pause: () => 'touch frozen', resume: () => '${resume}' },
      status: () => !fs.existsSync('frozen'), operations: { read: () => null, write: () => { throw new Error('no'); } } });
    const mark = defineFault({ name: 'mark', summary: 'a file', holdMs: [60_000, 60_000],
      inject: () => fs.writeFileSync('marked', ''), heal: () => fs.rmSync('marked', { force: true }), holds: () => fs.existsSync('marked') });
    ${more}
    export default defineConfig({ systems: [system], faults: [mark] });`;
  const run = ({ start }: Project, nemesis: string) =>
    start(
      `run --system outside --environment external --workload register --rate 20 --time-limit 5m --nemesis ${nemesis}`,
    );
  const journals = ({ at }: Project): string[] =>
    readdirSync(at('state/faultline/faults')).filter((name) => name.endsWith('.json'));

  test.for([
    ['an uncaught error', "throw new Error('boom')", 'boom'],
    ['process.exit', 'process.exit(0)', 'process.exit(0) was called'],
  ])('are healed after %s, and the run is checked', async ([, statement, message], { project }) => {
    const { at, config } = project;
    const port = await project.startExternalNode();
    config(system(port, `setInterval(() => { if (fs.existsSync('frozen')) ${statement}; }, 20);`));
    const { code, output } = await run(project, 'pause').ended;
    expect(output).toContain(message);
    expect(code).toBe(3);
    expect(existsSync(at('frozen'))).toBe(false);
    expect(existsSync(at('store/latest/report.html'))).toBe(true);
    expect(journals(project)).toEqual([]);
  });

  test('a user-defined fault on a paused node is healed after a hangup', async ({ project }) => {
    const { at, config } = project;
    const port = await project.startExternalNode();
    config(system(port));
    const { child, ended } = run(project, 'mark,pause');
    await until(() => existsSync(at('frozen')) && existsSync(at('marked')));
    child.stdout.destroy();
    child.kill('SIGHUP');
    expect((await ended).code).toBe(2);
    expect([existsSync(at('frozen')), existsSync(at('marked'))]).toEqual([false, false]);
  });

  test('a fault that cannot be healed is reported and stays recorded', async ({ project }) => {
    const { at, config, start } = project;
    const port = await project.startExternalNode();
    config(system(port, '', 'exit 5'));
    const { child, ended } = run(project, 'pause');
    await until(() => existsSync(at('frozen')));
    child.kill('SIGINT');
    const { code, output } = await ended;
    expect(output).toContain("could not heal pause of n1 (the hook 'resume' for n1 exited with code 5");
    expect(code).toBe(3);
    expect((await start('clean').ended).code).toBe(3);
    config(system(port));
    expect(await start('clean').ended).toEqual({ code: 0, output: expect.stringContaining('healed pause of n1') });
    expect(existsSync(at('frozen'))).toBe(false);
  });

  test('after kill -9, clean heals from a record only if it can trust it', async ({ project }) => {
    const { at, config, start } = project;
    const port = await project.startExternalNode();
    config(system(port));
    const { child, ended } = run(project, 'mark');
    await until(() => existsSync(at('marked')));
    child.kill('SIGKILL');
    await ended;
    expect(existsSync(at('marked'))).toBe(true);
    const journal = at(`state/faultline/faults/${journals(project)[0]}`);

    expect((await start('clean --store other').ended).output).toContain('has left faults active');
    chmodSync(journal, 0o666);
    expect(await start('clean').ended).toEqual({ code: 3, output: expect.stringContaining('writable by other users') });
    chmodSync(journal, 0o600);
    config(system(port).replace('127.0.0.1', 'localhost'));
    expect(await start('clean').ended).toEqual({ code: 3, output: expect.stringContaining('lists localhost') });
    expect(existsSync(at('marked'))).toBe(true);

    config(system(port));
    expect(await start('clean').ended).toEqual({ code: 0, output: expect.stringContaining('healed mark of n1') });
    expect(existsSync(at('marked'))).toBe(false);
    expect(journals(project)).toEqual([]);
  });
});

describe.concurrent('a client process', () => {
  const runWith = ({ at, config, start }: Project, script: string, timeLimit = '1s') => {
    writeFileSync(at('client.sh'), `echo '{"type":"ready"}'\nread line\n${script}\n`);
    config(`const listen = (port) => 'require("net").createServer((c) => c.on("error", () => {})).listen(' + port + ', "127.0.0.1")';
      export default defineConfig({ systems: [defineSystem({ name: 'wrapped', nodes: 1, allowWrites: ['.'],
        start: ({ port }) => [process.execPath, '-e', listen(port)],
        ...clientProgram({ command: ['sh', 'client.sh'], operations: ['read', 'write'] }) })] });`);
    return start(`run --system wrapped --workload register --concurrency 1 --rate 5 --time-limit ${timeLimit}`);
  };
  const pids = ({ at, read }: Project): number[] =>
    existsSync(at('pids')) ? read('pids').split('\n').filter(Boolean).map(Number) : [];
  const allEnded = (project: Project) => until(() => pids(project).every((pid) => processState(pid) === 'gone'));

  test('exits together with its descendants', async ({ project }) => {
    const daemon = process.platform === 'linux' ? 'setsid sleep 200 & echo $! >> pids' : '';
    expect((await runWith(project, `${daemon}\nsleep 200 & echo $! >> pids; wait`).ended).code).toBe(2);
    expect(pids(project).length).toBeGreaterThan(0);
    await allEnded(project);
  });

  test('exits together with its children when the harness is killed', async ({ project }) => {
    const { child } = runWith(project, 'sleep 200 & echo $! >> pids; wait', '5m');
    await until(() => pids(project).length > 0);
    child.kill('SIGKILL');
    await allEnded(project);
  });
});
