/** Simulation, beside other builds. */
import { join } from 'node:path';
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
