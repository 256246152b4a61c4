/** What `--record` adds to a test that inserts a row and sends one request in a transaction, beside the plain test. */
import { execa } from 'execa';
import { startServer } from '../harness/extensions/web-apps/databases/tracking/start-server.ts';
import { suite, writeSystem } from '../harness/extensions/web-apps/race/derive/tests/system.ts';
import { faultline, temporaryStore } from '../support/command-line.ts';
import { rounded } from './compare/measure.ts';
import { print } from './print.ts';

const store = temporaryStore();
process.once('exit', store.remove);
const tests = '100';
const timesIn = (output: string): number[] => output.match(/(?<=ms per test: )[\d.]+/g)!.map(Number);

async function plainTimes(command: string): Promise<number[]> {
  const cleanUps: (() => unknown)[] = [];
  try {
    const { url } = await startServer('postgres', (cleanUp) => cleanUps.unshift(cleanUp));
    return timesIn((await execa(command, { shell: true, env: { DATABASE_URL: url } })).stdout);
  } finally {
    for (const cleanUp of cleanUps) await cleanUp();
  }
}

const rows: Record<string, string | number>[] = [];
for (const fixtures of [1000, 100_000]) {
  const command = suite('for the benchmark', `${fixtures}`, tests);
  const plain = await plainTimes(command);
  const system = writeSystem(store.path);
  const { stdout, stderr } = await faultline('race', '--system', system, '--record', command, '--store', store.path);
  console.log(stdout.split('\n')[0]);
  for (const [at, ms] of timesIn(stderr).entries())
    rows.push({
      fixtures,
      writes: at === 0 ? 'another table' : 'their table',
      'plain ms': rounded(plain[at]!),
      'recorded ms': rounded(ms),
      ratio: rounded(ms / plain[at]!),
    });
}
print('one test on PostgreSQL', rows);
