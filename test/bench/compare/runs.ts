/** Simulation and the default campaign, beside other builds. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunRecord } from '../../../harness/store/run-record.ts';
import { print } from '../print.ts';
import type { Build } from './builds.ts';
import { alternate, measure, medianOf, rounded } from './measure.ts';

export async function compareSimulation(builds: readonly Build[], scratch: string, rounds: number, small: boolean) {
  const rows = [];
  for (const [rate, seeds] of [[50, 100] as const, [500, 20] as const]) {
    const args = [
      ...['simulate', '--system', 'raft-kv', '--workload', 'register', '--nemesis', 'all', '--jobs', '1', '--json'],
      ...['--rate', String(rate), '--seeds', `1..${small ? seeds / 10 : seeds}`, '--store', join(scratch, 'seeds')],
    ];
    const results = await alternate(
      rounds,
      builds.map(
        ({ launcher }) =>
          () =>
            measure([process.execPath, launcher, ...args]),
      ),
    );
    const speeds = results.map((ofOne) =>
      medianOf(ofOne, (one) => Number(one.answer.virtualSeconds) / (one.wallMs / 1000)),
    );
    for (const [at, { name }] of builds.entries()) {
      const digest = [...new Set(results[at]!.map(({ answer }) => answer.digest))].join();
      const speedup = rounded(speeds[0]! / speeds[at]!);
      rows.push({ rate, build: name, 'virtual s per s': rounded(speeds[at]!), 'now / build': speedup, digest });
    }
  }
  print('Simulation of raft-kv with all faults on one thread, whole process', rows);
}

export async function compareCampaign(builds: readonly Build[], scratch: string, small: boolean): Promise<void> {
  const jobs = 3;
  const rows = [];
  for (const from of ['clone', 'package'] as const) {
    for (const { name, launcher, cloneLauncher } of builds) {
      const command = [process.execPath, from === 'clone' ? cloneLauncher : launcher, 'campaign', '--seed', '1'];
      const store = join(scratch, `campaign-${from}-${name}`);
      // Fills the caches.
      await measure([...command, '--shard', '1/30', '--store', `${store}-first`]);
      const options = ['--jobs', String(jobs), '--store', store, ...(small ? ['--shard', '1/10'] : [])];
      const { wallMs, exitCode } = await measure([...command, ...options]);
      const runs = globSync('*/*T*/run.json', { cwd: store }).map(
        (path) => JSON.parse(readFileSync(join(store, path), 'utf8')) as RunRecord,
      );
      const loadMs = runs.reduce((sum, { timeLimitMs }) => sum + timeLimitMs, 0) / jobs;
      const times = { 'total s': rounded(wallMs / 1000), 'outside the load': rounded((wallMs - loadMs) / 1000) };
      rows.push({ from, build: name, runs: runs.length, 'exit code': exitCode ?? '-', ...times });
    }
  }
  print(`The default campaign, once. The load is the sum of the time limits, divided by ${jobs} jobs`, rows);
}
