/** Simulation and the default campaign, beside other builds. */
import { readdirSync, readFileSync } from 'node:fs';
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
  const rows = [];
  for (const { name, launcher } of builds) {
    const store = join(scratch, `campaign-${name}`);
    const args = ['campaign', '--seed', '1', '--store', store, ...(small ? ['--shard', '1/10'] : [])];
    const { wallMs, exitCode } = await measure([process.execPath, launcher, ...args]);
    const runs = readdirSync(store, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('/run.json') && !path.includes('latest'))
      .map((path) => JSON.parse(readFileSync(join(store, path), 'utf8')) as RunRecord);
    const loadNs = runs.flatMap(({ phases }) => phases.filter((phase) => phase.name === 'load'));
    const load = loadNs.reduce((sum, { startNs, endNs = startNs }) => sum + (endNs - startNs) / 1e9, 0);
    rows.push({ build: name, runs: runs.length, exit: exitCode ?? '-', 'wall s': rounded(wallMs / 1000), load });
  }
  print('The default campaign, once', rows);
}
