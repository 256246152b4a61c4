/** The commands for Compose projects and SSH hosts, with fake `docker` and `ssh` programs. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { dispatchJobs } from '../../../harness/campaign/execution/dispatch.ts';
import { defaultMatrix } from '../../../harness/campaign/planning/default-matrix.ts';
import { LocalExecutor } from '../../../harness/run/jobs/local-executor.ts';
import { runKind } from '../../../harness/run/jobs/run-kind.ts';
import { defaults, plan } from '../../../harness/run/plan.ts';
import { exitCodes } from '../../../harness/support/exit-codes.ts';
import { temporaryStore } from '../../support/command-line.ts';

const main = join(import.meta.dirname, '../../../harness/cli/faultline.js');
let folder: ReturnType<typeof temporaryStore>;
const at = (name: string): string => join(folder.path, name);

beforeEach(() => {
  folder = temporaryStore();
  writeFileSync(at('docker'), '#!/bin/sh\ncase "$*" in *config) /bin/cat compose.yaml ;; esac', { mode: 0o755 });
  writeFileSync(at('ssh'), '#!/bin/sh\necho "Host key verification failed." >&2; exit 255', { mode: 0o755 });
});
afterEach(() => folder.remove());

const faultline = (line: string) =>
  execa(process.execPath, [main, ...line.split(' ')], {
    cwd: folder.path,
    env: { PATH: folder.path },
    all: true,
    reject: false,
  });
const writeCompose = (services: object): void => writeFileSync(at('compose.yaml'), JSON.stringify({ services }));
const shop = { app: { ports: ['80:3000'], deploy: { replicas: 2 }, depends_on: ['db'] }, db: { expose: [5432] } };

function writeHosts(hosts: readonly string[]): string {
  const operations = Object.fromEntries(['read', 'write', 'cas'].map((name) => [name, { request: { path: '/' } }]));
  const ssh = { hosts, port: 80, process: 'server' };
  writeFileSync(at(`${hosts.length}.yaml`), JSON.stringify({ name: 'lab', summary: 'lab', ssh, operations }));
  return at(`${hosts.length}.yaml`);
}

test('init proposes roles and ports in a file that loads, and never overwrites it', async () => {
  writeCompose(shop);
  const { stdout } = await faultline('init system.yaml --compose compose.yaml');
  expect(stdout).toContain('role app: nodes app1, app2; ports 3000\nclients use app, port 3000\nwrote system.yaml');
  expect(JSON.parse((await faultline('list systems system.yaml --json')).stdout).environments).toEqual(['compose']);
  expect((await faultline('system check system.yaml')).stderr).toContain('or check it with --environment compose');
  writeFileSync(at('system.yaml'), 'mine');
  expect((await faultline('init system.yaml --compose compose.yaml')).exitCode).toBe(exitCodes.usage);
  expect(readFileSync(at('system.yaml'), 'utf8')).toBe('mine');
});

test.each(['yaml', 'ts'])('a starter file in %s loads even if the port and role are unknown', async (extension) => {
  writeCompose({ a: {}, b: {} });
  mkdirSync(at('tests'));
  const file = `tests/it.${extension}`;
  expect((await faultline(`init ${file} --compose compose.yaml`)).stdout).toContain('set compose.clientsUse');
  expect(readFileSync(at(file), 'utf8')).toMatch(/file: "\.\.\/compose\.yaml"[\s\S]*Fill in: the role/);
  const { all } = await faultline(`list systems ${extension === 'ts' ? `my-store --config ${file}` : file}`);
  expect(all).toContain('Environments: compose\n');
});

test('doctor reports a host that cannot be used, and a missing field', async () => {
  const file = writeHosts(['one']);
  const { stdout, exitCode } = await faultline(`doctor --system ${file}`);
  expect(stdout).toMatch(/^ssh\nno {2}host of n1 .*Host key verification failed/);
  expect(exitCode).toBe(exitCodes.error);
  expect((await faultline(`doctor --system ${file} --environment compose`)).stderr).toContain(
    "needs a field 'compose'",
  );
});

test('the default campaign has no partitions for a single host', () => {
  const nemeses = (hosts: readonly string[]) =>
    defaultMatrix({ system: writeHosts(hosts), environment: 'ssh' }).flatMap((matrix) => matrix.nemeses);
  expect(nemeses(['one'])).toEqual(['all', 'none', 'kill', 'pause']);
  expect(nemeses(['one', 'two'])).toContain('partition');
});

test("runs on the user's clusters execute one at a time, beside other runs", async () => {
  const base = plan({ ...defaults, workload: 'register', seed: 1, bugs: [], options: {} });
  // Each run exits at once with a usage error.
  const request = { ...base.request, workload: 'missing' };
  const plans = ['ssh', 'compose', 'external', 'local'].map((environment) => ({ ...base, request, environment }));
  const events: string[] = [];
  await dispatchJobs(plans, {
    executor: new LocalExecutor({ kinds: [runKind], store: folder.path, jobs: 3 }),
    signal: new AbortController().signal,
    onStart: ({ environment }) => events.push(`+${environment}`),
    onEnd: ({ plan }) => events.push(`-${plan.environment}`),
  });
  expect(events.slice(0, 2)).toEqual(['+ssh', '+local']);
  expect(events.filter((event) => !event.endsWith('local')).join(' ')).toBe(
    '+ssh -ssh +compose -compose +external -external',
  );
});
