import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { writeJsonLines } from '../../../../checkers/history/formats/jsonl.ts';
import { explanationsOf } from '../../../../harness/report/data/explanation.ts';
import { serialise } from '../../../../harness/store/run-record.ts';
import { type Call, events } from '../../../checkers/linearizability/recording.ts';
import { CommandHost } from '../../../support/command-host.ts';
import { faultline, start, temporaryStore } from '../../../support/command-line.ts';
import { embedded } from '../../report/embedded.ts';
import { sampleRun } from '../../store/sample-run.ts';

const store = temporaryStore();
const host = new CommandHost();
afterAll(() => {
  host.end();
  store.remove();
});

/** One call in a sequential history. */
type Step = readonly [f: string, key: string, value: number | null];

function file(name: string, ...steps: readonly Step[]): string {
  const calls = steps.map(([f, key, value], at): Call => {
    const answer = f === 'read' ? { output: value } : { input: value };
    return { f, key, ...answer, outcome: 'ok', invokedAt: 2 * at, returnedAt: 2 * at + 1 };
  });
  const path = join(store.path, name);
  writeFileSync(path, writeJsonLines(events(calls)));
  return path;
}

const models = join(import.meta.dirname, 'models');
const maxRegister = join(import.meta.dirname, '../../../checkers/user-model/max-register.ts');
const check = (...args: string[]) => host.run({ directory: store.path, words: ['check', ...args] });
/** Runs in a separate process, because limits apply to the whole process. */
const checkAlone = (...args: string[]) => faultline('check', ...args);
const lines = (stdout: string) =>
  stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));

const legal = file('legal.jsonl', ['write', 'x', 1], ['read', 'x', 1], ['write', 'y', 2]);
const stale = file('stale.jsonl', ['write', 'x', 1], ['write', 'x', 2], ['read', 'x', 1], ['write', 'y', 2]);

describe('output', () => {
  test('prints one object per file and exits with the worst verdict', async () => {
    const { stdout, code } = await check(legal, stale, '--model', 'kv', '--json');
    const [pass, violation] = lines(stdout);
    expect(Object.keys(pass)).toEqual(['file', 'verdict', 'operations', 'keys', 'procedure', 'parseMs', 'checkMs']);
    expect(pass).toMatchObject({ file: legal, verdict: 'pass', operations: 3, keys: 2 });
    expect(violation).toMatchObject({ verdict: 'violation', why: expect.stringMatching(/not linearizable/) });
    expect(violation.indexes).toContain(4);
    expect(violation.weaker).toMatch(/^Stale but ordered/);
    expect(code).toBe(1);
  });

  test('lists every checker that found a violation in a run', async () => {
    const directory = join(store.path, 'run');
    mkdirSync(directory);
    writeFileSync(join(directory, 'run.json'), serialise(sampleRun({ workload: 'sessions' })));
    const call = { f: 'read', key: 's', outcome: 'ok' } as const;
    const calls: Call[] = [
      { ...call, f: 'add', input: 1, invokedAt: 0, returnedAt: 1 },
      { ...call, output: [1], invokedAt: 2, returnedAt: 3 },
      { ...call, output: [], invokedAt: 4, returnedAt: 5 },
    ];
    const history = events(calls).map((event) => ({ ...event, process: 7 }));
    writeFileSync(join(directory, 'history.jsonl'), writeJsonLines(history));
    const { stdout } = await check(directory);
    expect(stdout).toMatch(
      /^ {2}read-your-writes\n\n {2}process 7 added 1 to "s", and .* later process 7 read "s" without 1\.$/m,
    );
    expect(stdout).toMatch(
      /^ {2}monotonic-reads\n\n {2}process 7 read "s" with 1, and .* later process 7 read "s" without 1\.$/m,
    );
  });

  test('writes an HTML report on request', async () => {
    const page = join(store.path, 'stale.html');
    expect((await check(stale, '--model', 'kv', '--report', page)).code).toBe(1);
    const report = embedded(readFileSync(page, 'utf8'));
    expect(report).toMatchObject({ title: 'stale.jsonl', total: 4, verdict: { verdict: 'violation' } });
    expect(report.verdict!.findings).toMatchObject([{ checker: 'linearizable kv', verdict: 'violation' }]);
    const [explanation] = explanationsOf(report.verdict!.findings[0]!.details, report.operations);
    expect(explanation).toMatchObject({ key: 'x', core: [{}, {}, {}] });
    const [several, ownHistory] = await Promise.all([
      check(stale, legal, '--model', 'kv', '--report', page),
      check(stale, '--model', 'kv', '--report', stale),
    ]);
    expect(several).toMatchObject({ code: 64, stderr: expect.stringContaining('one file at a time') });
    expect(ownHistory).toMatchObject({ code: 64, stdout: '', stderr: expect.stringContaining('is not a page') });
  });

  test('counts the keys in transactions, and prints only the verdict of an empty file', async () => {
    const txn = (value: unknown): string[] =>
      ['invoke', 'ok'].map((type) => JSON.stringify({ process: 0, type, f: 'txn', value }));
    const [two, empty] = ['two-keys.jsonl', 'empty.jsonl'].map((name) => join(store.path, name)) as [string, string];
    writeFileSync(
      two,
      [txn([['append', 'x', 1]]), txn([['append', 'y', 1]]), txn([['r', 'y', [1]]])].flat().join('\n'),
    );
    writeFileSync(empty, '');
    const { stdout } = await check(two, empty, '--model', 'causal-reverse');
    expect(stdout).toContain('3 operations, 2 keys');
    expect(stdout).toMatch(/^undecided {2}\S+empty\.jsonl$/m);
  });

  test('prints the result for each key', async () => {
    const { stdout } = await check(stale, '--model', 'kv', '--json', '--per-key');
    expect(lines(stdout)[0].perKey).toMatchObject([
      { key: 'x', verdict: 'violation', operations: 3, paragraph: expect.any(String) },
      { key: 'y', verdict: 'pass', operations: 1 },
    ]);
  });

  test('text output has the verdict, the reason and the relevant operations', async () => {
    const { stdout } = await check(stale, '--model', 'kv', '--per-key');
    const [first, blank, ...rest] = stdout.split('\n');
    expect(first).toMatch(/^violation {2}.*stale\.jsonl {2}4 operations, 2 keys, \d+ ms {2}\(.+\)$/);
    expect(blank).toBe('');
    const text = rest.join('\n');
    expect(text).toMatch(/index +process +ms +operation\n/);
    expect(text).toMatch(/4 +2 +4\.000 – 5\.000 +read "x" -> 1\n/);
    expect(text).toMatch(/Stale but ordered: the history is sequentially consistent\./);
    expect(text).toMatch(/pass {2}key "y" {2}1 operation {2}\(/);
  });

  test('checks sequential consistency on request', async () => {
    const { stdout, code } = await check(stale, '--model', 'kv', '--consistency', 'sequential', '--json');
    expect(lines(stdout)[0]).toMatchObject({ verdict: 'pass', procedure: 'sequential' });
    expect(code).toBe(0);
  });
});

describe('a user-defined model', () => {
  const raised = file('raised.jsonl', ['raise', 'x', 3], ['raise', 'x', 1], ['read', 'x', 3]);
  const lowered = file('lowered.jsonl', ['raise', 'x', 3], ['raise', 'x', 1], ['read', 'x', 1]);

  test('checks a history', async () => {
    const { stdout, code } = await check(raised, lowered, '--model', maxRegister, '--json');
    expect(lines(stdout).map(({ verdict }) => verdict)).toEqual(['pass', 'violation']);
    expect(code).toBe(1);
  });

  test('is undecided if it breaks a law, and the law is named', async () => {
    const { stdout, code } = await check(raised, '--model', join(models, 'lawless.ts'), '--json');
    expect(lines(stdout)[0]).toMatchObject({
      verdict: 'undecided',
      why: expect.stringMatching(/breaks a law: .*raise/),
    });
    expect(code).toBe(2);
  });

  test('is undecided at the time limit if it never returns', async () => {
    const { stdout, code } = await checkAlone(
      raised,
      '--model',
      join(models, 'endless.ts'),
      '--json',
      '--time-limit',
      '2s',
    );
    expect(lines(stdout)[0]).toMatchObject({ verdict: 'undecided', why: expect.stringMatching(/^out of time/) });
    expect(code).toBe(2);
  });

  test.each([
    ['./no-such-model.ts', /--model: no such file: '\.\/no-such-model\.ts'/],
    [join(models, 'incomplete.ts'), /incomplete\.ts: the model is incomplete: startingFrom is missing/],
    [join(import.meta.dirname, '../../../support/command-line.ts'), /must be the default export or the only one/],
    [models, /is not a file/],
  ])('%s is rejected', async (model, message) => {
    const { stderr, stdout, code } = await check(raised, '--model', model);
    expect(stderr).toMatch(message);
    expect({ lines: stderr.trimEnd().split('\n').length, stdout, code }).toEqual({ lines: 1, stdout: '', code: 64 });
  });
});

describe('limits', () => {
  const switches = join(import.meta.dirname, '../../../checkers/check/switches.ts');
  const presses = Array.from({ length: 40 }, (_, input) => input);

  /** A history in which all operations are concurrent, too hard for any check. */
  function hopeless(): string {
    const open = presses.map((input) => ({ f: 'press', key: 'x', input, outcome: 'ok' as const, invokedAt: input }));
    const calls: Call[] = open.map((press) => ({ ...press, returnedAt: 100 + press.input }));
    const path = join(store.path, 'hopeless.jsonl');
    const look: Call = { f: 'look', key: 'x', output: 1, outcome: 'ok', invokedAt: 200, returnedAt: 201 };
    writeFileSync(path, writeJsonLines(events([...calls, look])));
    return path;
  }

  test('the time limit gives undecided and reports progress', async () => {
    const { stdout, code } = await checkAlone(hopeless(), '--model', switches, '--json', '--time-limit', '4s');
    const why = /out of time on key "x" after \d+ of 41 operations/;
    expect(lines(stdout)[0]).toMatchObject({ verdict: 'undecided', why: expect.stringMatching(why) });
    expect(code).toBe(2);
  });

  test('the memory limit applies to the whole process', async () => {
    const { stdout, code } = await checkAlone(hopeless(), '--model', switches, '--json', '--memory-limit', '130M');
    expect(lines(stdout)[0]).toMatchObject({ verdict: 'undecided', why: expect.stringMatching(/out of memory/) });
    expect(code).toBe(2);
  });

  test('the memory limit also applies while reading the history', async () => {
    const { stdout, code } = await checkAlone(hopeless(), '--model', switches, '--json', '--memory-limit', '10M');
    expect(lines(stdout)[0]).toMatchObject({
      verdict: 'undecided',
      why: expect.stringMatching(/^out of memory while reading the history/),
      operations: 0,
    });
    expect(code).toBe(2);
  });

  test('Ctrl-C during a model step gives undecided and skips the other files', async () => {
    const raised = file('raised-too.jsonl', ['raise', 'x', 3], ['read', 'x', 3]);
    const started = start(['check', raised, raised, '--model', join(models, 'endless.ts'), '--json']);
    await started.said('stepping');
    started.child.kill('SIGINT');
    const { stdout, stderr, code } = await started.ended;
    expect(lines(stdout)).toMatchObject([{ verdict: 'undecided', why: 'cancelled' }]);
    expect(stderr).toContain('1 of 2 files were not checked');
    expect(code).toBe(2);
  });
});
