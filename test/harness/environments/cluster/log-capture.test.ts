import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LogCapture, outputPathOf, rawPathOf } from '../../../../harness/environments/cluster/log-capture.ts';
import { trimLog } from '../../../../harness/environments/cluster/log-limit.ts';
import { readLog } from '../../../../harness/environments/cluster/node-log.ts';
import { Redactor } from '../../../../harness/run/recording/redactor.ts';

let directory: string;
let log: string;
const stored = (): string => readFileSync(log, 'utf8');
const copyTwice = (): void => void vi.advanceTimersByTime(500);

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  log = join(directory, 'n1.log');
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true });
});

test('the stored log never has a part of a secret, however the output is split', () => {
  const output =
    'é invented-4711\n-----BEGIN PRIVATE KEY-----\ninvented\n-----END PRIVATE KEY-----\nlast invented-4711';
  const shown = 'é ***\n***\n\n\nlast ***';
  const bytes = Buffer.from(output);
  fc.assert(
    fc.property(fc.array(fc.nat(bytes.length)), (cuts) => {
      rmSync(log, { force: true });
      const redactor = new Redactor({});
      redactor.learnEnvironment({ ANYTHING: 'invented-4711' });
      {
        using _ = new LogCapture(directory, redactor).follow();
        let from = 0;
        for (const to of [...cuts.toSorted((a, b) => a - b), bytes.length]) {
          appendFileSync(outputPathOf(log), bytes.subarray(from, to));
          from = to;
          copyTwice();
          expect(shown.startsWith(stored())).toBe(true);
        }
        expect(stored()).toBe('é ***\n***\n\n\n');
        expect(readdirSync(directory)).toEqual(['n1.log']);
      }
      expect(stored()).toBe(shown);
    }),
  );
});

test('readers get the output at once, and a quotation is redacted', () => {
  using _ = new LogCapture(directory, new Redactor({}, { password: 'invented' }));
  appendFileSync(outputPathOf(log), 'panic: invented');
  expect(readFileSync(rawPathOf(log), 'utf8')).toBe('panic: invented');
  expect(readLog(log)).toEqual({ path: log, text: 'panic: ***' });
});

test('a secret that is learned later is removed from the stored log', () => {
  const redactor = new Redactor({});
  using _ = new LogCapture(directory, redactor).follow();
  appendFileSync(outputPathOf(log), 'issued invented-4711\n');
  copyTwice();
  redactor.learnEnvironment({ ISSUED: 'invented-4711' });
  copyTwice();
  expect(stored()).toBe('issued ***\n');
});

test('an existing log is continued, and the size limit applies to the copy', () => {
  writeFileSync(log, 'earlier\n');
  {
    using _ = new LogCapture(directory, new Redactor({}));
    appendFileSync(outputPathOf(log), `${'x'.repeat(1000)}\nlast\n`);
    trimLog(log, { maxBytes: 500, headBytes: 8, tailBytes: 5 });
  }
  expect(stored()).toMatch(/^earlier\n\n\[faultline: output was dropped here.*\nlast\n$/);
});
