/**
 * `npm run bench -- audits [--baseline CHECKOUT] DIRECTORY…`: `race --record` with one job, in installed directories of
 * examples/third-party. The baseline gets half an hour. Needs Linux, and idle cores, which taskset(1) may choose.
 */
import { readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import type { RaceVerdict } from '../../harness/store/race-record.ts';
import { root } from '../../harness/support/installation.ts';
import { textOf } from '../../harness/support/process-scan.ts';
import { temporaryStore } from '../support/command-line.ts';
import { rounded } from './compare/measure.ts';
import { print } from './print.ts';

/** In milliseconds. All CPU time outside faultline's process counts as that of the application and its database. */
type Sample = Readonly<Record<'wall' | 'machine' | 'faultline', number>>;

const msPerTick = 10;
const sampleMs = 100;
const { values, positionals } = parseArgs({ allowPositionals: true, options: { baseline: { type: 'string' } } });
if (positionals.length === 0) throw new Error('expected the directory of an installed application');
const store = temporaryStore();
process.once('exit', store.remove);

const allowedCores = BigInt(`0x${/Cpus_allowed:\s*(\S+)/.exec(textOf('/proc/self/status'))![1]!.replaceAll(',', '')}`);

/** The user, nice and system time of the cores that this process may use. */
const busyTicks = (): string[] =>
  [...readFileSync('/proc/stat', 'utf8').matchAll(/^cpu(\d+) (\d+) (\d+) (\d+)/gm)]
    .filter(([, core]) => (allowedCores >> BigInt(core!)) % 2n === 1n)
    .flatMap((match) => match.slice(2));

function sampleOf(pid: number): Sample {
  const msIn = (ticks: readonly string[]): number => ticks.reduce((sum, one) => sum + msPerTick * Number(one), 0);
  return {
    wall: performance.now(),
    machine: msIn(busyTicks()),
    faultline: msIn(textOf(`/proc/${pid}/stat`).replace(/.*\) /, '').split(' ').slice(11, 13)),
  };
}

/** An interval in which several cores worked is divided in proportion. */
function sharesOf(samples: readonly Sample[]): Record<string, string> {
  const ms = { application: 0, faultline: 0, waiting: 0 };
  for (const [at, sample] of samples.slice(1).entries()) {
    const spent = (name: keyof Sample): number => Math.max(0, sample[name] - samples[at]![name]);
    const busy = Math.max(spent('machine'), spent('faultline'));
    const scale = Math.min(1, spent('wall') / busy);
    ms.faultline += scale * spent('faultline');
    ms.application += scale * (busy - spent('faultline'));
    ms.waiting += spent('wall') - scale * busy;
  }
  const total = samples.at(-1)!.wall - samples[0]!.wall;
  return Object.fromEntries(Object.entries(ms).map(([name, own]) => [name, `${Math.round((100 * own) / total)}%`]));
}

async function audit(checkout: string, cwd: string, options: readonly string[]) {
  const command = ['race', '--system', 'system.yaml', '--record', 'node test.mjs', '--store', store.path, '--json'];
  const child = execa(process.execPath, [join(checkout, 'harness/cli/main.ts'), ...command, ...options], {
    cwd,
    reject: false,
  });
  const samples: Sample[] = [];
  const timer = setInterval(() => samples.push(sampleOf(child.pid!)), sampleMs);
  const { stdout, stderr } = await child.finally(() => clearInterval(timer));
  if (stdout === '') throw new Error(stderr);
  const results = stdout.split('\n').map((line): RaceVerdict => JSON.parse(line));
  for (const { verdict, race, why } of results) console.log(`${verdict}  ${race}: ${why}`);
  const { seconds, executions } = results.at(-1)!;
  return {
    seconds: Math.round(seconds),
    'with start': Math.round((samples.at(-1)!.wall - samples[0]!.wall) / 1000),
    findings: results.flatMap(({ findings }) => findings).length,
    executions,
    ...sharesOf(samples.filter(({ wall }) => wall > performance.now() - 1000 * seconds)),
  };
}

for (const directory of positionals) {
  const baseline = values.baseline
    ? await audit(resolve(values.baseline), directory, ['--time-limit', '30m'])
    : undefined;
  const now = await audit(root, directory, []);
  print(basename(resolve(directory)), [
    ...(baseline ? [{ checkout: 'baseline', ...baseline }] : []),
    { checkout: 'now', ...now, ...(baseline && { 'time ratio': rounded(baseline.seconds / now.seconds) }) },
  ]);
}
