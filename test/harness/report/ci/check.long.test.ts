import { execFile, execFileSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test, vi } from 'vitest';
import { start, temporaryStore } from '../../../support/command-line.ts';

const directory = temporaryStore();
afterAll(() => {
  vi.unstubAllEnvs();
  directory.remove();
});
const path = (name: string): string => join(directory.path, name);

/** A write of 1 followed by a read. */
const history = (seen: number): string =>
  [
    { index: 0, time: 1, process: 0, type: 'invoke', f: 'write', value: 1 },
    { index: 1, time: 2, process: 0, type: 'ok', f: 'write', value: 1 },
    { index: 2, time: 3, process: 1, type: 'invoke', f: 'read', value: null },
    { index: 3, time: 4, process: 1, type: 'ok', f: 'read', value: seen },
  ]
    .map((event) => `${JSON.stringify(event)}\n`)
    .join('');

test('reports each history as a case and annotates failures for GitHub', async () => {
  writeFileSync(path('good.jsonl'), history(1));
  writeFileSync(path('bad.jsonl'), history(2));
  writeFileSync(path('broken.jsonl'), '{"index":0,\n{}\n');
  const files = ['good.jsonl', 'bad.jsonl', 'broken.jsonl'].map(path);
  vi.stubEnv('GITHUB_ACTIONS', 'true');
  vi.stubEnv('GITHUB_STEP_SUMMARY', path('summary.md'));
  const { code, stderr } = await start(['check', '--model', 'register', ...files, '--junit', path('new/junit.xml')])
    .ended;
  expect(code).toBe(1);
  const junit = readFileSync(path('new/junit.xml'), 'utf8');
  expect(junit).toContain('tests="3" failures="1" errors="1"');
  expect(
    stderr.match(/^::error title=.*$/gm)?.map((line) => /title=(\w+)%3A .*\/(\w+\.jsonl)::/.exec(line)?.slice(1)),
  ).toEqual([
    ['violation', 'bad.jsonl'],
    ['error', 'broken.jsonl'],
  ]);
  expect(readFileSync(path('summary.md'), 'utf8')).toMatch(/^### faultline check: 3 files/);
});

test('rejects an unwritable output file before checking anything', async () => {
  writeFileSync(path('good.jsonl'), history(1));
  const check = (junit: string) => start(['check', '--model', 'register', path('good.jsonl'), '--junit', junit]).ended;
  expect(await check(directory.path)).toMatchObject({
    code: 64,
    stdout: '',
    stderr: expect.stringContaining('is a directory'),
  });
  expect(await check(path('good.jsonl/x.xml'))).toMatchObject({ code: 64, stdout: '' });
});

test('writes results to a pipe without replacing it', async () => {
  writeFileSync(path('good.jsonl'), history(1));
  execFileSync('mkfifo', [path('pipe')]);
  const reader = promisify(execFile)('cat', [path('pipe')]);
  const { code } = await start(['check', '--model', 'register', path('good.jsonl'), '--junit', path('pipe')]).ended;
  expect([code, (await reader).stdout]).toEqual([0, expect.stringMatching(/<testsuites .*failures="0"/)]);
  expect(statSync(path('pipe')).isFIFO()).toBe(true);
});
