import { PassThrough } from 'node:stream';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { verdictLine } from '../../../harness/store/run-summary.ts';
import { wantsColour } from '../../../harness/support/terminal.ts';
import { sampleVerdict } from '../store/sample-run.ts';

test('a response from a system cannot move the cursor', () => {
  expect(verdictLine(sampleVerdict({ verdict: 'violation', why: 'read \u001b[2J\n  and more' }))).toBe(
    'violation: read \\u001b[2J and more',
  );
});

describe('colour', () => {
  test.each([
    ['a terminal', true, undefined, true],
    ['a pipe', false, undefined, false],
    ['a terminal under FORCE_COLOR=0', true, '0', false],
    ['a pipe under FORCE_COLOR=1', false, '1', true],
  ])('%s', (_, isTTY, force, wanted) => {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('NO_COLOR', undefined).stubEnv('FORCE_COLOR', force);
    expect(wantsColour(Object.assign(new PassThrough(), { isTTY }))).toBe(wanted);
  });
});
