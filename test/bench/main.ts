/**
 * `npm run bench [NAME…]`: runs the benchmarks in sequence, each in a separate process. They print measurements and
 * assert nothing about time.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const benches: ReadonlyMap<string, string> = new Map([
  ['recording', 'recording.ts'],
  ['service', 'service.ts'],
  ['failover', 'failover.ts'],
  ['moving', 'moving.ts'],
  ['in-doubt', 'in-doubt.ts'],
  ['commit', 'commit.ts'],
  ['raft', 'raft.ts'],
  ['simulation', 'simulation.ts'],
  ['baseline', 'baseline.ts'],
  ['lockstep', 'lockstep.ts'],
  ['checkers', 'checkers/main.ts'],
  ['models', 'models/main.ts'],
  ['compare', 'compare/main.ts'],
  ['transactions', 'checkers/transactions.ts'],
  ['watch', 'checkers/watch.ts'],
  ['follow', 'checkers/follow.ts'],
  ['races', 'races.ts'],
  ['job-races', 'job-races.ts'],
  ['derived-races', 'derived-races.ts'],
  ['audits', 'audits.ts'],
  ['test-recording', 'test-recording.ts'],
  ['long-recording', 'long-recording/main.ts'],
  ['queue', 'queue.ts'],
  ['report', 'report/main.ts'],
  ['restore', 'restore.ts'],
  ['crash-points', 'crash-points.ts'],
  ['mutants', 'mutants.ts'],
  ['tracer', 'tracer.ts'],
]);
/** Skipped by default, because each takes five minutes or more, or needs arguments. */
const onlyWhenNamed = [
  'audits',
  'baseline',
  'models',
  'mutants',
  'compare',
  'crash-points',
  'derived-races',
  'follow',
  'lockstep',
  'long-recording',
  'queue',
];
const words = process.argv.slice(2);
const hasOwnArguments = ['audits', 'baseline', 'compare', 'models'].includes(words[0]!) || words[1]?.startsWith('--');
const wanted = hasOwnArguments ? words.slice(0, 1) : words.filter((word) => word !== 'small');
const args = hasOwnArguments ? words.slice(1) : words.filter((word) => word === 'small');

for (const name of wanted.length > 0 ? wanted : [...benches.keys()].filter((name) => !onlyWhenNamed.includes(name))) {
  const script = benches.get(name);
  if (script === undefined)
    throw new Error(`there is no benchmark '${name}': there are ${[...benches.keys()].join(', ')}`);
  const { status } = spawnSync(process.execPath, [join(import.meta.dirname, script), ...args], { stdio: 'inherit' });
  if (status !== 0) process.exitCode = 1;
}
