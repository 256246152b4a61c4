import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, expect, test } from 'vitest';
import { faultline, start, temporaryStore } from '../../../support/command-line.ts';

const directory = temporaryStore();
afterAll(() => directory.remove());

let index = 0;
const line = (process: number, type: string, f: string, value?: unknown): string =>
  `${JSON.stringify({ index, time: index++ * 1000, process, type, f, ...(value === undefined ? {} : { value }) })}\n`;
const write = (value: number): string => line(0, 'invoke', 'write', value) + line(0, 'ok', 'write', value);
const read = (value: number): string => line(1, 'invoke', 'read') + line(1, 'ok', 'read', value);

function file(name: string, content: string): string {
  const path = join(directory.path, name);
  writeFileSync(path, content);
  return path;
}

const follow = (path: string, ...args: string[]) => start(['check', '--follow', path, '--model', 'register', ...args]);

test('stops at a violation and explains it like an ordinary check', async () => {
  index = 0;
  const path = file('illegal.jsonl', write(1) + read(1));
  const { ended, child } = follow(path, '--json');
  await pause(1000);
  expect(child.exitCode).toBeNull();
  appendFileSync(path, write(2) + read(1) + write(3));
  const { code, stdout, stderr } = await ended;
  expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
  const offline = await faultline('check', path, '--model', 'register', '--json');
  const { parseMs: _, checkMs: __, ...same } = JSON.parse(offline.stdout);
  expect(JSON.parse(stdout)).toMatchObject(same);
});

test('Ctrl-C stops with the verdict so far and ignores an incomplete last line', async () => {
  index = 0;
  const path = file('so-far.jsonl', '');
  const { ended, child, said } = follow(path);
  appendFileSync(path, `${write(1) + line(0, 'invoke', 'write', 2) + read(2)}{"index":`);
  await said('Ctrl-C to stop');
  child.kill('SIGINT');
  await said('interrupted: checked');
  const { code, stdout } = await ended;
  expect(code).toBe(0);
  expect(stdout).toMatch(/^pass {2}.*so-far\.jsonl {2}3 operations, 1 key, \d+ ms {2}\(zones\)\n$/);
});

test('reports undecided and per-key results at the end', async () => {
  index = 0;
  const unknown = file('unknown.jsonl', write(1) + line(0, 'invoke', 'pop') + line(0, 'ok', 'pop'));
  const refused = await follow(unknown, '--idle', '300ms').ended;
  expect(refused).toMatchObject({ code: 2, stdout: expect.stringContaining('"pop" by process 0') });
  index = 0;
  const perKey = await follow(file('per-key.jsonl', write(1) + read(1)), '--idle', '300ms', '--json', '--per-key')
    .ended;
  expect(JSON.parse(perKey.stdout)).toMatchObject({ verdict: 'pass', perKey: [{ verdict: 'pass' }] });
});

test('checks whole-history properties at the end', async () => {
  index = 0;
  const read = (...elements: number[]) => line(1, 'invoke', 'read') + line(1, 'ok', 'read', elements);
  const path = file('late.jsonl', line(0, 'invoke', 'add', 1) + line(0, 'ok', 'add', 1) + read());
  const { ended, child } = start(['check', '--follow', path, '--model', 'set-full', '--idle', '2s']);
  await pause(1000);
  expect(child.exitCode).toBeNull();
  appendFileSync(path, read(1));
  expect(await ended).toMatchObject({ code: 0, stdout: expect.stringMatching(/^pass/) });
});

test('follows a run until it finishes, then applies its final checks', async () => {
  const run = join(directory.path, 'run');
  mkdirSync(run);
  index = 0;
  writeFileSync(join(run, 'history.jsonl'), write(1) + read(1));
  const phases = [{ name: 'stop', startNs: 1, endNs: 2 }];
  const record = {
    version: 2,
    faultline: { version: '0' },
    system: 's',
    workload: 'register',
    nemesis: 'none',
    environment: 'local',
    nodes: ['n1'],
    concurrency: 1,
    timeLimitMs: 1,
    seed: 1,
    bugs: [],
    options: {},
    startedAt: '2026-01-01T00:00:00.000Z',
    command: [],
    phases: [],
    operations: {},
    opsPerSecond: 0,
    faults: [],
    schedule: [],
  };
  writeFileSync(join(run, 'run.json'), JSON.stringify(record));
  const { ended, child } = start(['check', '--follow', run, '--json']);
  await pause(1500);
  expect(child.exitCode).toBeNull();
  writeFileSync(join(run, 'run.json'), JSON.stringify({ ...record, phases }));
  const { code, stdout } = await ended;
  expect({ code, ...JSON.parse(stdout) }).toMatchObject({
    code: 2,
    verdict: 'undecided',
    why: expect.stringContaining('the run has no verdict'),
  });
});

test('events out of index order are not a violation', async () => {
  index = 0;
  const first = write(1);
  const second = read(1);
  const { code, stdout } = await follow(file('turned.jsonl', second + first), '--idle', '300ms', '--json').ended;
  expect({ code, ...JSON.parse(stdout) }).toMatchObject({ code: 0, verdict: 'pass', operations: 2 });
});

test('rejects invalid arguments', async () => {
  const path = file('refused.jsonl', '');
  expect(await follow(path, '--format', 'edn').ended).toMatchObject({
    code: 64,
    stderr: expect.stringContaining('JSON lines only'),
  });
  const missing = await follow(join(directory.path, 'none.jsonl')).ended;
  expect(missing).toMatchObject({ code: 64, stderr: expect.stringContaining('no such file after 5 s') });
});
