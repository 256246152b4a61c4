/** The planted bugs of examples/crash-points: a search of the crash points, beside random faults for the same time. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { launcher } from '../../harness/campaign/work/child-run.ts';
import { systemNamed } from '../../harness/config/systems.ts';
import { print } from './print.ts';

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

try {
  const rows = [];
  for (const bug of systemNamed(system).options.bug!.values!) {
    const { verdict, why, findings, seconds } = await faultline('crash', bug);
    console.error(bug, why, ...findings.map(({ title }: { title: string }) => `\n  ${title}`));
    rows.push({ bug, seconds, crash: verdict, findings: findings.length, random: '' });
  }
  for (let first = 0; first < rows.length; first += randomRunsAtOnce)
    await Promise.all(
      rows.slice(first, first + randomRunsAtOnce).map(async (row) => {
        row.random = (await faultline('run', row.bug, `--time-limit=${row.seconds}s`)).verdict;
      }),
    );
  print('crash points and random faults', rows);
} finally {
  rmSync(store, { recursive: true, force: true });
}
