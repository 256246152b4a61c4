/**
 * `npm run bench -- baseline CHECKOUT [--rounds N] [--seeds N] [--directory DIR] [-- OPTIONS]`: `simulate` in this
 * checkout and in another, which has its dependencies installed. Measures the README's first example and, with the
 * OPTIONS of `simulate` that select a system in DIR, the seeds per minute of that system.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { ShrunkSeed } from '../../harness/extensions/simulation/seeds/shrink-seed.ts';
import { formatSize } from '../../harness/findings/replay/shrunk-run.ts';
import { root } from '../../harness/support/installation.ts';
import { alternate, type Measurement, measure, medianOf, rounded } from './compare/measure.ts';
import { print } from './print.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '3' },
    seeds: { type: 'string', default: '50' },
    directory: { type: 'string', default: '.' },
  },
});
const [baseline, ...systemOptions] = positionals;
if (baseline === undefined) throw new Error('expected the path of a checkout to compare with');
const checkouts = Object.entries({ baseline: resolve(baseline), now: root });
const store = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
process.once('exit', () => rmSync(store, { recursive: true, force: true }));
process.once('SIGINT', () => process.exit(130));

async function simulate(checkout: string, options: readonly string[]): Promise<Measurement> {
  const launcher = join(checkout, 'harness/cli/faultline.js');
  const command = [process.execPath, launcher, 'simulate', ...options, '--jobs', '1', '--store', store, '--json'];
  const result = await measure(command);
  if (result.answer.verdict === undefined) throw new Error(`exit code ${result.exitCode}: ${command.join(' ')}`);
  return result;
}

async function compare(
  title: string,
  options: readonly string[],
  seeds: number,
  describe: (answer: Measurement['answer'], seconds: number) => Record<string, string | number>,
): Promise<void> {
  // Fills the caches of packages and compiled code.
  for (const [, checkout] of checkouts) await simulate(checkout, [...options, '--seeds', '1', '--no-shrink']);
  const contenders = checkouts.map(
    ([, checkout]) =>
      () =>
        simulate(checkout, [...options, '--seeds', `1..${seeds}`]),
  );
  const results = await alternate(Number(values.rounds), contenders);
  const seconds = results.map((rounds) => medianOf(rounds, ({ wallMs }) => wallMs / 1000));
  const isSameWork = new Set(results.flat().map(({ answer }) => `${answer.verdict} ${answer.seeds}`)).size === 1;
  print(
    `${title}: the whole command on one thread, median of ${values.rounds}`,
    checkouts.map(([checkout], at) => ({
      checkout,
      seconds: rounded(seconds[at]!),
      speedup: isSameWork ? rounded(seconds[0]! / seconds[at]!) : 'results differ',
      ...describe(results[at]![0]!.answer, seconds[at]!),
    })),
  );
}

const example = '--system antietcd --workload register --nemesis partition --nodes 3 --time-limit 5s'.split(' ');
await compare("The README's first example", example, 20, (answer) => {
  const { to, runs } = answer.shrunk as ShrunkSeed;
  return { result: formatSize(to), 'runs to shrink': runs };
});

if (systemOptions.length > 0) {
  process.chdir(values.directory);
  await compare(
    systemOptions.join(' '),
    [...systemOptions, '--no-shrink'],
    Number(values.seeds),
    ({ verdict, seeds }, seconds) => ({
      verdict: String(verdict),
      seeds: Number(seeds),
      'seeds a minute': rounded((60 * Number(seeds)) / seconds),
    }),
  );
}
