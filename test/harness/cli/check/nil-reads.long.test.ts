import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { faultline } from '../../../support/command-line.ts';

const directory = mkdtempSync(join(tmpdir(), 'faultline-nil-reads-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Writes a history of sequential calls. */
function file(name: string, calls: readonly (readonly [f: string, value: number | null])[]): string {
  const events = calls.flatMap(([f, value], process) => [
    { process, type: 'invoke', f, value: f === 'read' ? null : value },
    { process, type: 'ok', f, value },
  ]);
  const path = join(directory, name);
  writeFileSync(path, events.map((event, index) => `${JSON.stringify({ index, time: index, ...event })}\n`).join(''));
  return path;
}

const nil = file('nil.jsonl', [
  ['write', 1],
  ['read', null],
  ['read', 1],
]);
const unread = file('unread.jsonl', [
  ['write', 1],
  ['write', 2],
]);

test('a violation that depends on a nil read suggests --nil-reads', async () => {
  const asked = ['check', nil, '--model', 'register', '--json'];
  const violated = await faultline(...asked);
  expect(JSON.parse(violated.stdout)).toMatchObject({
    verdict: 'violation',
    why: expect.stringMatching(/--nil-reads/),
  });
  for (const how of [[], ['--consistency', 'sequential'], ['--follow', '--idle', '10ms']]) {
    const { stdout, code } = await faultline(...asked, '--nil-reads', 'unknown', ...how);
    expect([JSON.parse(stdout).verdict, code], how.join(' ')).toEqual(['pass', 0]);
  }
});

test('is undecided without any known read, with or without --follow', async () => {
  for (const how of [[], ['--consistency', 'sequential'], ['--follow', '--idle', '10ms']]) {
    const { stdout, code } = await faultline('check', unread, '--model', 'register', '--json', ...how);
    expect(JSON.parse(stdout), how.join(' ')).toMatchObject({
      verdict: 'undecided',
      why: expect.stringMatching(/only write succeeded/),
    });
    expect(code).toBe(2);
  }
});

test('the option does not apply to reads within transactions', async () => {
  const { stderr, code } = await faultline('check', nil, '--model', 'multi-register', '--nil-reads', 'unknown');
  expect(stderr).toMatch(/--nil-reads unknown .*multi-register/);
  expect(code).toBe(64);
});
