import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { CommandHost } from '../../../support/command-host.ts';
import { temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
const host = new CommandHost();
afterAll(() => {
  host.end();
  store.remove();
});

type Event = readonly [process: number, type: string, f: string, value?: unknown, more?: object];

const call = (process: number, f: string, input: unknown, output = input, end = 'ok'): Event[] => [
  [process, 'invoke', f, input],
  [process, end, f, output],
];

let files = 0;

function file(events: readonly Event[]): string {
  const name = `${files++}.jsonl`;
  const lines = events.map(([process, type, f, value, more], index) =>
    JSON.stringify({ index, time: index * 1000, process, type, f, value, ...more }),
  );
  writeFileSync(join(store.path, name), `${lines.join('\n')}\n`);
  return name;
}

const run = (...words: string[]) => host.run({ directory: store.path, words });
const check = (events: readonly Event[], options: string) => run('check', file(events), ...options.split(' '));
const pass = 0;
const violation = 1;
const undecided = 2;
const refused = 64;

test('--no-explain gives the same verdict and names the key, without shrinking', async () => {
  const onKey = (events: Event[]) =>
    events.map(([process, type, f, value]): Event => [process, type, f, value, { key: 'x' }]);
  // Unique values are decided by zones, and repeated ones by the search.
  for (const written of [
    [1, 2],
    [1, 1, 2],
  ]) {
    const writes = written.flatMap((value) => call(0, 'write', value));
    const reading = (seen: number) => onKey([...writes, ...call(1, 'read', null, seen)]);
    const answer = async (seen: number, option: string) =>
      JSON.parse((await check(reading(seen), `--model kv --json --per-key ${option}`)).stdout);
    expect(await answer(2, '--no-explain')).toMatchObject({ verdict: 'pass' });
    const full = await answer(1, '--explain');
    const brief = await answer(1, '--no-explain');
    expect(full).toMatchObject({ verdict: 'violation', weaker: expect.any(String), perKey: [{ shrunk: {} }] });
    expect(brief).toMatchObject({ verdict: 'violation', why: expect.stringContaining('"x"'), perKey: [{ key: 'x' }] });
    expect(brief.notes).toEqual([expect.stringContaining('without --no-explain')]);
    expect(brief).not.toHaveProperty('weaker');
    expect(brief.perKey[0]).not.toHaveProperty('shrunk');
  }
});

describe('--rename and --ignore', () => {
  const history = (seen: number): Event[] => [
    [0, 'invoke', 'warm-up'],
    ...call(0, 'store', 1),
    ...call(0, 'store', 2),
    ...call(1, 'stats', null, 7),
    ...call(1, 'fetch', null, seen),
  ];
  const options = '--model register --rename :store=:write --rename fetch=get --ignore warm-up,:stats';

  test.each(['', ' --follow --idle 1ms'])('adapt a history%s', async (follow) => {
    const passed = await check(history(2), options + follow);
    expect(passed.code).toBe(pass);
    expect(passed.stderr).not.toContain('warning');
    expect(await check(history(1), options + follow)).toMatchObject({ code: violation });
  });

  test('adapt an export', async () => {
    const { stdout } = await run('export', file(history(2)), '--format', 'jepsen', ...options.split(' ').slice(2));
    expect(stdout.match(/(?<=:f :)\w+/g)).toEqual(['write', 'write', 'write', 'write', 'read', 'read']);
  });

  test('warn of a name that does not occur', async () => {
    const { code, stderr } = await check(history(2), `${options} --ignore setup --rename lod=read`);
    expect(code).toBe(pass);
    expect(stderr).toContain('no operation is named "setup", so none was ignored');
    expect(stderr).toContain('no operation is named "lod", so none was renamed');
  });

  test.each([
    '--rename a',
    '--rename a=',
    '--rename a=b=c',
    '--rename a=b,a=c',
    '--rename a=b --ignore a',
    '--ignore a,',
  ])('%s is rejected', async (option) => {
    const { code, stderr } = await check(history(2), `--model register ${option}`);
    expect(code).toBe(refused);
    expect(stderr).toMatch(/--rename|--ignore/);
  });

  test('are suggested for unknown names, if the verdict is undecided', async () => {
    const { code, stderr } = await check(history(2).slice(1), '--model cas-register');
    expect(code).toBe(undecided);
    for (const option of ['--rename store=write', '--rename fetch=read', '--ignore stats'])
      expect(stderr).toContain(option);
    expect((await check(call(0, 'put', 1), '--model mutex')).stderr).toContain('--ignore put');
    expect((await check(call(0, 'tx', [['append', 1, 1]]), '--model list-append')).stderr).toContain('tx=txn');
  });
});

describe('final reads', () => {
  test.each(['final-read', 'final_read'])('%s is recognised', async (f) => {
    const events = (sum: number) => [...call(0, 'add', 5), ...call(1, f, null, sum)];
    expect(await check(events(5), '--model pn-counter')).toMatchObject({ code: pass });
    expect(await check(events(4), '--model pn-counter')).toMatchObject({ code: violation });
  });

  test.each([
    [{ final: true }, { final: true }, violation],
    [{}, { final: true }, violation],
    [{ final: true, phase: null }, {}, violation],
    [{ final: false }, { final: false }, undecided],
  ])('marked by %o and %o', async (onInvocation, onCompletion, code) => {
    const read: Event[] = [
      [1, 'invoke', 'read', null, onInvocation],
      [1, 'ok', 'read', 4, onCompletion],
    ];
    expect(await check([...call(0, 'add', 5), ...read], '--model pn-counter')).toMatchObject({ code, stderr: '' });
  });
});

describe('transactions with a key', () => {
  const history = (write: string, read: string, seen: number, argument: unknown = [['r', 'a', null]]) => [
    ...call(0, write, [3, [['w', 'a', 1]]]),
    ...call(0, write, [4, [['w', 'a', 2]]]),
    ...call(1, read, [3, argument], [3, [['r', 'a', seen]]]),
  ];

  test.each([
    ['write', 'read'],
    ['txn', 'txn'],
  ])('named %s and %s', async (write, read) => {
    const options = '--model multi-register --keyed';
    expect(await check(history(write, read, 1), options)).toMatchObject({ code: pass });
    expect(await check(history(write, read, 2), options)).toMatchObject({ code: violation });
    expect((await check(history(write, read, 1), '--model multi-register')).stderr).toMatch(/hint: .*add --keyed/);
  });

  test('a read may be invoked with nil', async () => {
    expect(await check(history('write', 'read', 1, null), '--model multi-register')).toMatchObject({ code: pass });
    expect(await check(history('write', 'read', 2, null), '--model multi-register')).toMatchObject({ code: violation });
  });

  test('for a register they are plain values', async () => {
    const events = [...call(0, 'write', [['w', 'a', 1]]), ...call(0, 'read', null, [['w', 'a', 1]])];
    expect(await check(events, '--model register')).toMatchObject({ code: pass });
  });
});

describe.each(['total-queue', 'queue', 'unordered-queue'])('dequeues inside a drain, for %s', (model) => {
  const enqueued = ['a', 'b'].flatMap((element) => call(0, 'enqueue', element));
  const invoked: Event = [2, 'invoke', 'drain', null];
  const exhausted: Event = [2, 'ok', 'drain', 'exhausted'];
  const whole = (elements: readonly string[], reason: string | null = null): Event[] => [
    invoked,
    ...elements.flatMap((element) => call(2, 'dequeue', null, element)),
    ...call(2, 'dequeue', null, reason, 'fail'),
    exhausted,
  ];
  const completionsOnly = (elements: readonly string[]): Event[] => [
    ...elements.flatMap((element): Event[] => [invoked, [2, 'ok', 'dequeue', element]]),
    exhausted,
  ];
  const codeOf = async (drain: readonly Event[]) => (await check([...enqueued, ...drain], `--model ${model}`)).code;

  test.each([whole, completionsOnly])('%#: all elements pass, and a missing one is lost', async (drain) => {
    expect(await codeOf(drain(['b', 'a']))).toBe(pass);
    expect(await codeOf(drain(['b']))).toBe(violation);
  });

  test('with keys in the values', async () => {
    const keyed = (drain: readonly Event[]) =>
      [...enqueued, ...drain].map(([process, type, f, value]): Event => [process, type, f, [9, value]]);
    expect(await check(keyed(whole(['a', 'b'])), `--model ${model}`)).toMatchObject({ code: pass });
    expect(await check(keyed(whole(['a'])), `--model ${model}`)).toMatchObject({ code: violation });
  });

  test('a timeout proves no loss', async () => {
    const abandoned: Event[] = [invoked, [2, 'invoke', 'dequeue', null], [2, 'info', 'drain', 'timeout']];
    for (const drain of [whole(['b'], 'timeout'), abandoned]) expect([pass, undecided]).toContain(await codeOf(drain));
  });
});

describe('a process that continues after an unknown outcome', () => {
  const events = (seen: readonly number[]) => [
    ...call(0, 'add', 1),
    ...call(0, 'add', 2, 2, 'info'),
    ...call(0, 'add', 3),
    ...call(0, 'read', null, seen),
  ];

  test('is accepted with a warning', async () => {
    const stderr = expect.stringContaining(':5: warning: process 0 continues after an unknown outcome');
    expect(await check(events([1, 3]), '--model set-full')).toMatchObject({ code: pass, stderr });
    expect(await check(events([2, 3]), '--model set')).toMatchObject({ code: violation, stderr });
    expect(await run('export', file(events([])), '--format', 'jepsen')).toMatchObject({ code: pass, stderr });
  });

  test.each(['monotonic-writes', 'read-your-writes', 'set --consistency sequential'])(
    'is rejected for %s',
    async (model) => {
      expect(await check(events([1, 3]), `--model ${model}`)).toMatchObject({ code: refused });
    },
  );

  test.each(['strong-session-serializable', 'strong-session-snapshot-isolation'])(
    'may commit late under %s, while its committed transactions keep their order',
    async (level) => {
      const read = (process: number, list: readonly number[]) =>
        call(process, 'txn', [['r', 'x', null]], [['r', 'x', list]]);
      const append = (element: number, end: string) => call(0, 'txn', [['append', 'x', element]], undefined, end);
      const options = `--model list-append --isolation ${level}`;
      const late = [...append(1, 'info'), ...append(2, 'ok'), ...read(0, [2]), ...read(1, [2, 1])];
      expect(await check(late, options)).toMatchObject({ code: pass });
      const stale = [...append(1, 'ok'), ...append(2, 'info'), ...read(0, []), ...read(1, [1])];
      expect(await check(stale, options)).toMatchObject({ code: violation });
    },
  );
});
