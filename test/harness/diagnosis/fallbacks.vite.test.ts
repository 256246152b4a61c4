import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import yargs from 'yargs';
import { check } from '../../../harness/cli/check/check.ts';
import type { Command } from '../../../harness/cli/command.ts';
import { replay } from '../../../harness/cli/replay.ts';
import { report } from '../../../harness/cli/report.ts';
import { run } from '../../../harness/cli/run.ts';
import { relocatedReport } from '../../../harness/report/relocate-report.ts';
import { readDiagnosedRun } from '../../../harness/report/run-files.ts';
import { files } from '../../../harness/store/names.ts';
import type { RunSummary } from '../../../harness/store/run-summary.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { simulate } from '../environments/simulation.ts';
import { embedded } from '../report/embedded.ts';
import { sampleRun } from '../store/sample-run.ts';

const { errors, breakable } = vi.hoisted(() => {
  const errors = new Map<string, Error>();
  const breakable =
    <Args extends unknown[], Result>(name: string, real: (...args: Args) => Result) =>
    (...args: Args): Result => {
      if (errors.has(name)) throw errors.get(name);
      return real(...args);
    };
  return { errors, breakable };
});

vi.mock(import('../../../harness/diagnosis/failures/failure-of.ts'), async (original) => ({
  failureOf: breakable('explainer', (await original()).failureOf),
}));
vi.mock(import('../../../harness/run/verdict/latencies.ts'), async (original) => {
  const real = await original();
  return { ...real, latenciesOf: breakable('latencies', real.latenciesOf) };
});
vi.mock(import('../../../harness/report/collect.ts'), async (original) => {
  const real = await original();
  return { ...real, collectHistoryData: breakable('page', real.collectHistoryData) };
});
vi.mock(import('../../../harness/cli/check/findings.ts'), async (original) => {
  const real = await original();
  return { ...real, findingsOf: breakable('details', real.findingsOf) };
});

const store = temporaryStore();
afterAll(() => store.remove());
afterEach(() => errors.clear());

const breakPart = (name: string): void => void errors.set(name, new TypeError(`broken ${name}`));

async function execute(command: Command, words: readonly string[], positionals: object = {}) {
  const output = { stdout: '', stderr: '' };
  const capture = (stream: keyof typeof output) =>
    vi.spyOn(process[stream], 'write').mockImplementation((text) => {
      output[stream] += String(text);
      return true;
    });
  using _out = capture('stdout');
  using _err = capture('stderr');
  const args = command.options(yargs([...words, '--store', store.path])).parseSync();
  const code = await command.run({ ...args, ...positionals });
  return { code, stdout: output.stdout.replaceAll(/\s+/g, ' '), stderr: output.stderr };
}

/** The limit of `check` counts from the start of the process, which here is the test runner's. */
const longLimit = ['--time-limit', '1d'];

const system = ['--system', 'raft-kv', '--workload', 'set', '--nemesis', 'partition', '--bug', 'stale-follower-read'];
const violatingRun = [...system, '--time-limit', '5s', '--rate', '50', '--environment', 'simulated', '--seed', '1'];

async function storedRun() {
  const { code, stdout, stderr } = await execute(run, [...violatingRun, '--json']);
  const summary: RunSummary = JSON.parse(stdout);
  const stored = JSON.parse(readFileSync(join(summary.dir, files.verdict), 'utf8'));
  expect([code, summary.verdict, stored.verdict]).toEqual([1, 'violation', 'violation']);
  return { ...summary, stderr };
}

const explanationFailed = 'the explanation failed: broken explainer';

test('if an explainer throws, the violation has a generic diagnosis in every command', async () => {
  breakPart('explainer');
  const { diagnosis, why, report: page, dir, stderr } = await storedRun();
  expect(diagnosis).toMatchObject({
    kind: "violation of 'set-full'",
    headline: `${why}; ${explanationFailed}`,
  });
  expect(embedded(readFileSync(page, 'utf8')).verdict?.diagnosis).toEqual(diagnosis);
  expect(stderr).toBe('');

  const failed = { code: 1, stdout: expect.stringContaining(explanationFailed) };
  expect(await execute(run, violatingRun)).toMatchObject(failed);
  expect(await execute(check, longLimit, { file: [dir] })).toMatchObject(failed);
  expect(await execute(replay, [], { what: [dir] })).toMatchObject(failed);

  errors.clear();
  await execute(report, [], { run: dir });
  expect(embedded(readFileSync(page, 'utf8')).verdict?.diagnosis?.kind).toBe('stale read');
});

test('a simulation has the generic diagnosis too', async () => {
  breakPart('explainer');
  const request = { workload: 'set', nemesis: 'partition', bugs: ['stale-follower-read'], rate: 50, timeLimit: '5s' };
  expect((await simulate(request)).verdict.diagnosis?.headline).toContain(explanationFailed);
});

test('an error in the rest of the analysis is a note, and leaves the diagnosis', async () => {
  breakPart('latencies');
  const { diagnosis, notes } = await storedRun();
  expect(diagnosis?.kind).toBe('stale read');
  expect(notes).toContain('the analysis of the run failed: broken latencies');
});

test('check prints the verdict if the findings cannot be converted', async () => {
  const { dir } = await storedRun();
  breakPart('details');
  const { code, stdout } = await execute(check, longLimit, { file: [dir] });
  expect(code).toBe(1);
  expect(stdout).toMatch(/^violation .* the explanation failed: broken details/);
});

test('if the report cannot be built, a plain page has the verdict and the error', async () => {
  breakPart('page');
  const message = 'the report could not be built: broken page';
  const { report: path, dir, diagnosis, stderr } = await storedRun();
  const page = readFileSync(path, 'utf8');
  expect(stderr).toBe(`faultline: ${message}\n`);
  expect(page).toContain(`<h1>violation: ${diagnosis?.headline}</h1><p>${message}</p>`);

  const relocation = { directory: dir, run: sampleRun(), replay: undefined, problems: [] };
  expect(await relocatedReport(`${page}<script>alert(1)</script>`, relocation)).toBe(page);

  expect(
    await execute(check, [...longLimit, '--report', join(store.path, 'checked.html')], { file: [dir] }),
  ).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^violation /),
    stderr: expect.stringContaining('broken page'),
  });

  expect((await readDiagnosedRun(dir)).diagnosis).toEqual(diagnosis);

  writeFileSync(path, 'an earlier report');
  expect(await execute(report, [], { run: dir })).toEqual({
    code: 1,
    stdout: `violation: ${diagnosis?.headline} `,
    stderr: `faultline: ${message}\n`,
  });
  expect(readFileSync(path, 'utf8')).toBe('an earlier report');
});

test('a disk error while building the report is still an error of the store', async () => {
  errors.set('page', Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' }));
  expect(await storedRun()).toMatchObject({ report: '', infrastructureError: 'store: no space left on the disk' });
});
