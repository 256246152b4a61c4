/**
 * `npm run bench -- crash-points`: the planted bugs of examples/crash-points, with a search of the crash points and with
 * random faults for the same time. `--no-random` omits the latter.
 *
 * `npm run bench -- crash-points --baseline CHECKOUT`: instead, the search of one etcd node in this checkout and in
 * another, which has its dependencies installed.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { systemNamed } from '../../harness/config/systems.ts';
import type { CrashSearchResult } from '../../harness/report/overview/crash-search.ts';
import { launcher } from '../../harness/run/jobs/child-protocol.ts';
import { root } from '../../harness/support/installation.ts';
import { measure, rounded } from './compare/measure.ts';
import { print } from './print.ts';

const { values } = parseArgs({ options: { baseline: { type: 'string' }, 'no-random': { type: 'boolean' } } });
const system = join(import.meta.dirname, '../../examples/crash-points/store.yaml');
const store = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
const randomRunsAtOnce = 5;

async function faultline(command: string, bug: string, ...flags: string[]) {
  const nemesis = bug === 'ignore-snapshot-error' ? 'disk:error' : 'kill,power';
  const faults = command === 'run' ? `${nemesis},admin` : nemesis;
  const common = [`--system=${system}`, `--option=bug=${bug}`, '--workload=set', '--rate=200', '--seed=1', '--json'];
  const args = [launcher, command, ...common, `--nemesis=${faults}`, `--store=${store}`, ...flags];
  const { stdout, durationMs } = await execa(process.execPath, args, { reject: false, stderr: 'inherit' });
  return { ...JSON.parse(stdout), seconds: Math.ceil(durationMs / 1000) };
}

async function plantedBugs(): Promise<void> {
  const rows = [];
  for (const bug of systemNamed(system).options.bug!.values!) {
    const { verdict, why, findings, seconds } = await faultline('crash', bug);
    console.error(bug, why, ...findings.map(({ title }: { title: string }) => `\n  ${title}`));
    rows.push({ bug, seconds, crash: verdict, findings: findings.length, random: '' });
  }
  for (let first = 0; first < rows.length && !values['no-random']; first += randomRunsAtOnce)
    await Promise.all(
      rows.slice(first, first + randomRunsAtOnce).map(async (row) => {
        row.random = (await faultline('run', row.bug, `--time-limit=${row.seconds}s`)).verdict;
      }),
    );
  print('crash points and random faults', rows);
}

async function searchEtcd(checkout: string) {
  const options = ['--system=etcd', '--nodes=1', '--seed=1', `--store=${store}`, '--json'];
  const command = [process.execPath, join(checkout, 'harness/cli/faultline.js'), 'crash', ...options];
  // Fills the caches of the bundle, the tracer and compiled code.
  await measure([...command, '--list']);
  const { answer, exitCode, wallMs } = await measure(command);
  if (answer.verdict === undefined) throw new Error(`exit code ${exitCode}: ${command.join(' ')}`);
  const { verdict, findings, points } = answer as unknown as CrashSearchResult;
  const tested = points.filter(({ status }) => ['pass', 'violation'].includes(status)).map(({ name }) => name);
  return { verdict, findings, points, tested, seconds: wallMs / 1000 };
}

async function etcdBeside(baseline: string): Promise<void> {
  const searches = { baseline: await searchEtcd(resolve(baseline)), now: await searchEtcd(root) };
  print(
    'the crash points of one etcd node: the whole command, single runs',
    Object.entries(searches).map(([checkout, { verdict, findings, points, tested, seconds }]) => ({
      checkout,
      verdict,
      findings: findings.length,
      points: points.length,
      tested: tested.length,
      runs: points.flatMap(({ runs }) => runs).length,
      seconds: rounded(seconds),
      speedup: rounded(searches.baseline.seconds / seconds),
    })),
  );
  for (const [checkout, { findings, tested }] of Object.entries(searches)) {
    const other = checkout === 'now' ? searches.baseline : searches.now;
    for (const { title } of findings) console.log(`${checkout} found ${title}`);
    for (const name of tested) if (!other.tested.includes(name)) console.log(`only ${checkout} tested ${name}`);
  }
}

try {
  await (values.baseline === undefined ? plantedBugs() : etcdBeside(values.baseline));
} finally {
  rmSync(store, { recursive: true, force: true });
}
