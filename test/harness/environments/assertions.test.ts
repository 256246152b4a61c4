import { appendFileSync, closeSync, ftruncateSync, openSync, readdirSync, statSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { AssertionTally, assertionLimits } from '../../../harness/environments/cluster/assertions/tally.ts';
import { fileChannel } from '../../../harness/environments/local/assertions/channels.ts';
import { startsGo } from '../../../harness/environments/local/assertions/go-program.ts';
import { LocalAssertions } from '../../../harness/environments/local/assertions/local-assertions.ts';
import { assertionCheckers } from '../../../harness/run/verdict/assertions.ts';
import { writeProject } from '../../support/project.ts';

const variable = 'ANTITHESIS_SDK_LOCAL_OUTPUT';
const goProgram = '\x7fELF\x04\0\0\0Go\0\0';

/** A failed `always`, unless `fields` says otherwise. */
const line = (message: string, fields: object = {}): string =>
  `${JSON.stringify({
    antithesis_assert: {
      id: message,
      message,
      assert_type: 'always',
      must_hit: true,
      hit: true,
      condition: false,
      details: null,
      location: { file: 'file:///app/src/a.js', begin_line: 7 },
      ...fields,
    },
  })}\n`;

function judged(text: string, redact?: (text: string) => string) {
  const tally = new AssertionTally({ directory: '/app', redact });
  const stream = tally.stream('n1');
  for (let at = 0; at < text.length; at += 5000) stream.write(text.slice(at, at + 5000), 1e9);
  stream.end(1e9);
  const { results, notes } = tally.report;
  const findings = assertionCheckers(results).map(({ check }) => check(undefined as never, undefined as never));
  return {
    verdicts: findings.map(({ verdict }) => (verdict.kind === 'pass' ? 'pass' : verdict.why)),
    notes: [...notes, ...findings.flatMap(({ details }) => (details?.notes ?? []) as string[])],
  };
}

const failed = (message: string, details = ''): string =>
  `always "${message}" failed at src/a.js:7, on n1 at 1.000 s${details && `: ${details}`}`;

describe('judging', () => {
  const optional = { must_hit: false };
  const sometimes = { assert_type: 'sometimes' };
  const reachable = { assert_type: 'reachability', condition: true };
  const unreachable = { assert_type: 'reachability', must_hit: false };
  const declared = { hit: false };
  const holds = { condition: true };

  test.each<[object[], string, string?]>([
    [[holds], 'pass'],
    [[holds, {}, holds], failed('m')],
    [[declared], 'pass', 'always "m" at src/a.js:7 was never reached'],
    [[{ ...optional, ...declared }], 'pass'],
    [[optional], 'alwaysOrUnreachable "m" failed at src/a.js:7, on n1 at 1.000 s'],
    [[sometimes], 'pass', 'sometimes "m" at src/a.js:7 never held'],
    [[sometimes, { ...sometimes, ...holds }, sometimes], 'pass'],
    [[{ ...reachable, ...declared }], 'pass', 'reachable "m" at src/a.js:7 was never reached'],
    [[{ ...reachable, ...declared }, reachable], 'pass'],
    [[{ ...unreachable, ...declared }], 'pass'],
    [[{ ...unreachable, location: null }], 'unreachable "m" was reached, on n1 at 1.000 s'],
  ])('%j', (lines, verdict, note) => {
    const text = lines.map((fields) => line('m', fields)).join('');
    expect(judged(text)).toEqual({ verdicts: [verdict], notes: note === undefined ? [] : [note] });
  });

  test('other records are not assertions, and a node without output adds nothing to the verdict', () => {
    const others = '{"antithesis_guidance":{"hit":true}}\n{"antithesis_setup":{}}\n\n{"my event":{"a":1}}\n';
    expect(judged(others)).toEqual({ verdicts: [], notes: [expect.stringContaining('no assertion was evaluated')] });
    expect(judged('')).toEqual({ verdicts: [], notes: [] });
  });

  test('details keep NaN and 64-bit integers', () => {
    const text = line('m', { details: 'X' }).replace('"X"', '{"a": NaN, "b": 9223372036854775809, "c": "\\" NaN"}');
    expect(judged(text).verdicts).toEqual([failed('m', '{"a":"NaN","b":"9223372036854775809","c":"\\" NaN"}')]);
  });

  test('a secret is redacted, also where the text is truncated', () => {
    const details = 'x'.repeat(assertionLimits.textLength - 4);
    const text = line('a hunter2', { details: `${details}hunter2 and more` }) + line('hunter2').slice(0, -9);
    const result = judged(text, (text) => text.replaceAll('hunter2', '***'));
    expect(result.verdicts).toEqual([failed('a ***', `"${details}***…`)]);
    expect(JSON.stringify(result)).not.toContain('hun');
  });

  test('unreadable, long and torn lines are counted, and hide no other record', () => {
    const long = line('long', { details: 'x'.repeat(assertionLimits.lineLength) });
    const mixed = line('torn').slice(0, 50) + line('a').trim() + line('b');
    expect(judged(`text\n${line('odd', { assert_type: 'new' })}${long}${mixed}{"anti`)).toEqual({
      verdicts: [failed('a'), failed('b')],
      notes: [
        'assertions of n1: ignored 3 lines not in the format of the SDKs, and 1 line longer than 1 MiB, and 1 line incomplete when the process ended',
      ],
    });
  });

  test('a failure counts after the limit on assertions is reached', () => {
    const many = Array.from({ length: assertionLimits.assertions + 1 }, (_, at) => line(`${at}`, holds));
    expect(judged(many.join('') + line('last'))).toEqual({
      verdicts: [failed('last')],
      notes: ['assertions of n1: ignored 1 line beyond the limit of 10,000 different assertions'],
    });
  });
});

describe('collecting', () => {
  function collector() {
    const folder = writeProject({ server: goProgram });
    const plan = { system: { processes: { folder } }, runDirectory: folder };
    const assertions = new LocalAssertions(plan, { nowNs: () => 0 }, folder);
    onTestFinished(() => assertions.close());
    const start = async (program: string, environment = {}): Promise<string> =>
      (await assertions.environmentFor('n1', { program, arguments: [], environment }))[variable]!;
    const end = () => {
      assertions.close();
      return { messages: assertions.report.results.map(({ message }) => message), notes: assertions.report.notes };
    };
    return { folder, start, end, loss: () => assertions.report.loss };
  }

  test('processes that truncate the output lose nothing, together or after a restart', async () => {
    const { folder, start, end } = collector();
    const path = await start('node');
    const first = openSync(path, 'w');
    writeSync(first, line('a'));
    const second = openSync(path, 'w');
    writeSync(second, line('b'));
    writeSync(first, `${line('c')}{"torn`);
    for (const file of [first, second]) closeSync(file);
    appendFileSync(await start('node'), line('d'), { flag: 'w' });
    expect(end()).toEqual({ messages: ['a', 'b', 'c', 'd'], notes: [expect.stringContaining('1 line incomplete')] });
    expect(readdirSync(folder)).toEqual(['server']);
  });

  test.each([
    ['a line that a kill tore', '{"torn', false],
    ['a malformed line', 'garbage\n', true],
    ['a torn buffer', '{"antithesis_sdk":{"language":{"name":"C++"}}}\n{"torn', true],
  ])('whether %s may hide an assertion', async (_, text, isLost) => {
    const { start, end, loss } = collector();
    appendFileSync(await start('./server'), text);
    end();
    expect(loss() !== undefined).toBe(isLost);
  });

  test('each process of a Go program gets a regular file', async () => {
    const { start, end } = collector();
    const path = await start('./server');
    const first = openSync(path, 'w');
    ftruncateSync(first);
    await vi.waitFor(() => expect(statSync(path, { throwIfNoEntry: false })).toBeUndefined(), { interval: 5 });
    appendFileSync(path, line('b'), { flag: 'w' });
    writeSync(first, line('a'));
    closeSync(first);
    appendFileSync(await start('./server'), line('c'), { flag: 'w' });
    expect(end()).toEqual({ messages: ['a', 'b', 'c'], notes: [] });
  });

  test('an overwritten file is read again, with a note', () => {
    const path = join(writeProject({}), 'out');
    const tally = new AssertionTally({ directory: '/app' });
    const note = (text: string): void => tally.note('n1', text);
    const channel = fileChannel({ path, stream: () => tally.stream('n1'), nowNs: () => 0, note });
    const writers = [openSync(path, 'w'), openSync(path, 'w')];
    for (const [at, file] of writers.entries()) {
      writeSync(file, line(`${at}`));
      closeSync(file);
      channel.poll();
    }
    channel.close();
    expect(tally.report).toMatchObject({
      results: [{ message: '0' }, { message: '1' }],
      notes: [expect.stringContaining('overwrote each other')],
    });
  });

  test('a Go program that rejects the pipe causes a note, and gets a file at its restart', async () => {
    const { folder, start, end } = collector();
    appendFileSync(join(folder, 'n1.log'), `Failed to truncate file at ${await start('launcher')}: invalid argument\n`);
    const path = await start('launcher');
    appendFileSync(path, line('a'));
    expect(statSync(path).isFile()).toBe(true);
    expect(end()).toEqual({ messages: ['a'], notes: [expect.stringContaining('Go program')] });
  });

  test('output that stays in a buffer causes a note', async () => {
    const { start, end } = collector();
    const file = openSync(await start('native'), 'w');
    onTestFinished(() => closeSync(file));
    expect(end().notes).toEqual([expect.stringContaining('opened the output but wrote nothing')]);
  });

  test("the system's own variable is kept, and its output counts as lost", async () => {
    const { start, end, loss } = collector();
    expect(await start('node', { [variable]: 'mine.jsonl' })).toBeUndefined();
    expect(end().notes).toEqual([`assertions of n1: not checked, because the system sets ${variable} itself`]);
    expect(loss()).toContain(variable);
  });

  test.each<[string[], boolean, Record<string, string>?]>([
    [['server'], true],
    [['sh', '-c', 'cd . && exec bin/server --port=1'], true],
    [['./go.sh'], true],
    [['./other.sh'], false],
    [['npm', 'start'], false],
    [['make', 'run'], false],
    [['make', 'run'], true, { 'go.mod': '' }],
  ])('%j starts a Go program: %s', (command, expected, more = {}) => {
    const scripts = { 'go.sh': '#!/bin/sh\nexec "server" "$@"\n', 'other.sh': '#!/bin/sh\n# not server\nnode a.js\n' };
    const folder = writeProject({ 'bin/server': goProgram, ...scripts, ...more });
    expect(startsGo(command, folder, 'bin')).toBe(expected);
  });
});
