import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { followFiles, watchedLogs } from '../../../../harness/environments/cluster/log-watch.ts';
import { sleep } from '../../../../harness/support/time.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
afterAll(() => rmSync(directory, { recursive: true }));

const pathOf = (node: string): string => join(directory, `${node}.log`);

/** Searches while `b` logs these pieces. `a` has no log yet. */
async function matchIn(pieces: readonly string[], pattern: string) {
  const time = new VirtualTime();
  const redact = (text: string): string => text.replaceAll('hunter2', '[secret]');
  const over = new AbortController();
  writeFileSync(pathOf('b'), 'an old snapshot\n');
  const match = watchedLogs(['a', 'b'], followFiles(pathOf, time), { redact }).nextMatch(pattern, over.signal);
  for (const piece of pieces) {
    appendFileSync(pathOf('b'), piece);
    await time.run(sleep(time, 5));
  }
  over.abort();
  return match;
}

test('ignores earlier lines', async () => {
  expect(await matchIn(['other\n'], '/snapshot/')).toBeUndefined();
});

test('matches a whole line without its colors, and redacts it', async () => {
  const pieces = ['other\n\x1b[32mSnap', 'shot\x1b[0m for hunter2\r\n'];
  expect(await matchIn(pieces, '/^snapshot for .*2$/i')).toEqual({ node: 'b', line: 'Snapshot for [secret]' });
});

test('shortens a long line around the match', async () => {
  const match = await matchIn([`${'x'.repeat(1000)} snapshot ${'y'.repeat(1000)}\n`], '/snapshot/');
  expect(match?.line).toMatch(/^…x{1,100} snapshot y{1,300}…$/);
});
