/** Porcupine's own test data. All files of a set are checked in one new process per checker and round. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { print } from '../print.ts';
import type { HistoryOptions } from './histories.ts';
import { alternate, measure, medianOf, rounded } from './measure.ts';

interface Answer {
  readonly verdict: string;
  readonly checkMs: number;
}

const sets = {
  etcd: { directory: 'etcd-logs/', flags: ['--model', 'cas-register', '--failed-cas', 'assert'] },
  kv: { directory: 'kv-append/', flags: ['--model', 'kv', '--initial', '""'] },
} as const;

export async function compareCorpus(set: keyof typeof sets, options: HistoryOptions, corpus: string | undefined) {
  if (corpus === undefined) throw new Error(`${set} requires --corpus or FAULTLINE_CORPUS`);
  const { builds, checker, rounds } = options;
  const { directory, flags } = sets[set];
  const known: Record<string, { linearizable: boolean }> = JSON.parse(
    readFileSync(join(corpus, 'verdicts.json'), 'utf8'),
  );
  const names = Object.keys(known).filter((name) => name.startsWith(directory));
  if (names.length === 0)
    throw new Error(`expected files in ${directory} in the verdicts.json of ${corpus}, found none`);
  const check = ['check', ...flags, '--json'];
  const commands = new Map(builds.map(({ name, launcher }) => [name, [process.execPath, launcher, ...check]]));
  commands.set('now --no-explain', [...commands.get('now')!, '--no-explain']);
  for (const [version, node] of [...options.nodes].slice(1))
    commands.set(`now on ${version}`, commands.get('now')!.with(0, node));
  if (checker !== undefined) commands.set('other', ['sh', '-c', `${checker} "$@"`, 'sh']);

  async function run(contender: string, command: readonly string[]) {
    const { stdout, wallMs, cpuMs } = await measure([...command, ...names.map((name) => join(corpus!, name))]);
    const answers = stdout.split('\n').flatMap((line): Answer[] => (line === '' ? [] : [JSON.parse(line)]));
    for (const [at, name] of names.entries()) {
      const expected = known[name]!.linearizable ? 'pass' : 'violation';
      const found = answers[at]?.verdict;
      if (found !== expected) throw new Error(`${contender}: expected ${expected} for ${name}, got ${found}`);
    }
    return { wallMs, cpuMs, checkMs: answers.reduce((sum, { checkMs }) => sum + checkMs, 0) };
  }

  const results = await alternate(
    rounds,
    Array.from(
      commands,
      ([name, command]) =>
        () =>
          run(name, command),
    ),
  );
  const medians = Array.from(commands.keys(), (name, at) => ({
    name,
    checkMs: medianOf(results[at]!, ({ checkMs }) => checkMs),
    cpuMs: medianOf(results[at]!, ({ cpuMs }) => cpuMs),
    wallMs: medianOf(results[at]!, ({ wallMs }) => wallMs),
  }));
  const other = medians.find(({ name }) => name === 'other');
  print(
    `${names.length} ${set} histories in one process, ms; every verdict of every checker matches verdicts.json`,
    medians.map(({ name, checkMs, wallMs, cpuMs }) => ({
      checker: name,
      checking: rounded(checkMs),
      'whole process': rounded(wallMs),
      CPU: rounded(cpuMs),
      ...(other && {
        'other / CPU': rounded(other.cpuMs / cpuMs),
        'other / checking': rounded(other.checkMs / checkMs),
        'other / whole process': rounded(other.wallMs / wallMs),
      }),
    })),
  );
}
