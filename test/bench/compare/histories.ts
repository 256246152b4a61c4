/** `faultline check` on generated files, beside other builds and another checker. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeHistory } from '../checkers/file.ts';
import type { Workload } from '../checkers/generator.ts';
import { print } from '../print.ts';
import type { Build } from './builds.ts';
import { alternate, type Measurement, measure, medianOf, rounded } from './measure.ts';

export interface HistoryOptions {
  readonly builds: readonly Build[];
  /** The programs of Node by their versions, the running one first. */
  readonly nodes: ReadonlyMap<string, string>;
  readonly scratch: string;
  readonly rounds: number;
  readonly small: boolean;
  /** Where to keep the generated files. */
  readonly histories: string | undefined;
  /** A shell command, which gets the path of a history as its last argument. */
  readonly checker: string | undefined;
  /** The histories that `deciding` measures, by name. Default: all. */
  readonly rows: readonly string[] | undefined;
}

const tenKeys = { object: 'cell', model: 'kv', keys: 10, processes: 10, operations: 100_000 } as const;
const withCas = { values: 5, mix: { read: 1 / 3, write: 1 / 3, cas: 1 / 3 } };

const decidingRows: readonly Workload[] = [
  { ...tenKeys, name: 'ten-keys', operations: 10_000 },
  { ...tenKeys, name: 'ten-keys' },
  { ...tenKeys, ...withCas, name: 'ten-keys-cas' },
  { ...tenKeys, name: 'ten-keys-stale-read', lieAt: 0.95 },
  { ...tenKeys, name: 'thousand-keys', keys: 1000 },
  { ...tenKeys, ...withCas, name: 'one-key-cas', keys: 1, operations: 10_000 },
];

const nameOf = ({ name, operations }: Workload): string => `${name}-${operations}`;

export async function compareDeciding(options: HistoryOptions): Promise<void> {
  const { builds, rounds, checker, small, rows } = options;
  const sizes = decidingRows.flatMap((row) => (small ? [row] : [row, { ...row, operations: row.operations * 10 }]));
  const names = [...builds.map(({ name }) => name), ...(checker === undefined ? [] : ['other'])];
  const deciding: Record<string, string | number>[] = [];
  const whole: Record<string, string | number>[] = [];
  const workloads = new Map(sizes.map((row) => [nameOf(row), row]));
  const unknown = rows?.find((row) => !workloads.has(row));
  if (unknown !== undefined)
    throw new Error(`--row: expected one of ${[...workloads.keys()].join(', ')}, got ${unknown}`);
  for (const [history, workload] of workloads) {
    if (rows?.includes(history) === false) continue;
    const results = await withHistory(workload, options, (path) =>
      alternate(rounds, [
        ...builds.map((build) => () => check(build, path, options.scratch)),
        ...(checker === undefined ? [] : [() => measure(['sh', '-c', `${checker} "$0"`, path])]),
      ]),
    );
    const verdicts = new Set(results.flat().map(({ answer, exitCode }) => answer.verdict ?? `exit ${exitCode}`));
    deciding.push({
      history,
      ...columns(names, results, ({ answer }) => answer.checkMs),
      verdict: [...verdicts].join(),
    });
    whole.push({ history, ...columns(names, results, ({ wallMs }) => wallMs) });
  }
  print('Deciding and explaining in a new process, ms', deciding);
  print('Whole process, ms', whole);
}

export async function compareReading(options: HistoryOptions): Promise<void> {
  const { builds, rounds, small } = options;
  const base = { ...tenKeys, operations: small ? 100_000 : 1_000_000 };
  const names = builds.map(({ name }) => name);
  const reading: Record<string, string | number>[] = [];
  const memory: Record<string, string | number>[] = [];
  for (const workload of [
    { ...base, name: 'ten-keys' },
    { ...base, name: 'ten-keys-early-timestamps', earlyTimestamps: 0.01 },
    { ...base, ...withCas, name: 'ten-keys-cas' },
    { ...base, name: 'ten-keys-stale-read', lieAt: 0.95 },
  ]) {
    const results = await withHistory(workload, options, (path) =>
      alternate(
        rounds,
        builds.map((build) => () => check(build, path, options.scratch)),
      ),
    );
    reading.push({ history: nameOf(workload), ...columns(names, results, ({ answer }) => answer.parseMs) });
    memory.push({ history: nameOf(workload), ...columns(names, results, ({ answer }) => answer.peakMiB) });
  }
  print('Reading, ms', reading);
  print('Peak memory of the whole check, MiB', memory);
}

/** The median of each contender, and its ratio to that of the first. */
function columns(names: readonly string[], results: Measurement[][], figure: (result: Measurement) => unknown) {
  const medians = results.map((ofOne) => medianOf(ofOne, figure));
  return Object.fromEntries([
    ...names.map((name, at) => [name, rounded(medians[at]!)]),
    ...names.slice(1).map((name, at) => [`${name} / ${names[0]}`, rounded(medians[at + 1]! / medians[0]!)]),
  ]);
}

async function withHistory<Result>(
  workload: Workload,
  options: HistoryOptions,
  use: (path: string) => Promise<Result>,
) {
  const directory = options.histories ?? options.scratch;
  mkdirSync(directory, { recursive: true });
  const path = join(directory, `${nameOf(workload)}.jsonl`);
  writeHistory(workload, path);
  const result = await use(path);
  if (options.histories === undefined) rmSync(path);
  return result;
}

async function check({ launcher }: Build, path: string, scratch: string): Promise<Measurement> {
  const usageFile = join(scratch, 'usage');
  writeFileSync(usageFile, 'NaN');
  const atExit = join(import.meta.dirname, '../checkers/at-exit.js');
  const command = [process.execPath, '--import', atExit, launcher, 'check', path, '--model', 'kv', '--json'];
  const result = await measure(command, { FAULTLINE_USAGE_FILE: usageFile });
  return { ...result, answer: { ...result.answer, peakMiB: Number(readFileSync(usageFile, 'utf8')) / 1024 } };
}
