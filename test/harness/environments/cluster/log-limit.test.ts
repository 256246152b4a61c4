import {
  appendFileSync,
  closeSync,
  openSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import {
  consumeTail,
  gapMarker,
  limitedLogStream,
  logLimit,
  trimLog,
  watchLogSize,
} from '../../../../harness/environments/cluster/log-limit.ts';
import { exitMessage, logTail } from '../../../../harness/environments/cluster/node-log.ts';
import { LogRelay } from '../../../../harness/environments/docker/inside/log-relay.ts';
import { scratchDirectory } from '../../../system-under-test/kit/world/scratch.ts';

const small = { maxBytes: 1000, headBytes: 300, tailBytes: 200 };
const marker = gapMarker(small.maxBytes);
const bursts = fc.array(fc.string({ maxLength: 1500, size: 'max' }), { maxLength: 8 });
const runs = { seed: 1, numRuns: 60 };

afterEach(() => vi.useRealTimers());

function expectHeadAndTail(log: string, written: string): void {
  if (written.length <= small.maxBytes) {
    expect(log).toBe(written);
    return;
  }
  expect(log.length).toBeLessThanOrEqual(small.maxBytes);
  const [head, tail = ''] = log.split(marker);
  expect(head).toBe(written.slice(0, small.headBytes));
  expect(tail.length).toBeGreaterThanOrEqual(small.tailBytes);
  expect(written.endsWith(tail)).toBe(true);
}

test('a log that a node holds open keeps its head and its tail', () => {
  const path = join(scratchDirectory(), 'n1.log');
  fc.assert(
    fc.property(bursts, (texts) => {
      writeFileSync(path, '');
      const file = openSync(path, 'a');
      for (const text of texts) {
        writeSync(file, text);
        trimLog(path, small);
      }
      closeSync(file);
      expectHeadAndTail(readFileSync(path, 'utf8'), texts.join(''));
    }),
    runs,
  );
});

test('the log of a container keeps its head and its tail, and stays small inside', async () => {
  vi.useFakeTimers({ toFake: ['setInterval'] });
  const folder = scratchDirectory();
  const inside = join(folder, 'node.log');
  const outside = join(folder, 'n1.log');
  await fc.assert(
    fc.asyncProperty(bursts, async (texts) => {
      for (const path of [inside, outside]) writeFileSync(path, '');
      const stream = limitedLogStream(outside, small);
      const relay = new LogRelay(inside, stream, small);
      for (const text of texts) {
        appendFileSync(inside, text);
        trimLog(inside, small);
        relay.relay();
        expect(statSync(inside).size).toBeLessThanOrEqual(small.headBytes);
      }
      await finished(stream.end());
      const log = readFileSync(outside, 'utf8');
      const written = texts.join('');
      if (written.length <= small.maxBytes) expect(log).toBe(written);
      expect(log.length).toBeLessThanOrEqual(small.maxBytes);
      expect(log.slice(0, small.headBytes)).toBe(written.slice(0, small.headBytes));
      expect(log.slice(-small.tailBytes)).toBe(written.slice(-small.tailBytes));
    }),
    runs,
  );
});

test('the relay forwards what a node logs while forwarding blocks', () => {
  vi.useFakeTimers({ toFake: ['setInterval'] });
  const path = join(scratchDirectory(), 'node.log');
  let received = '';
  const slow = new Writable({
    write(chunk, _, done) {
      if (received === '') appendFileSync(path, `${'y'.repeat(5000)}panic`);
      received += chunk;
      done();
    },
  });
  writeFileSync(path, 'x'.repeat(400));
  new LogRelay(path, slow, small).relay();
  expect(received).toContain(marker);
  expect(received).toMatch(/panic$/);
});

test('the end is kept if a node floods its log and crashes while the tail is copied', () => {
  const path = join(scratchDirectory(), 'n1.log');
  writeFileSync(path, 'x'.repeat(2000));
  const floods = [`${'y'.repeat(5000)}panic`];
  const file = openSync(path, 'r');
  const tail = consumeTail(file, 0, small.tailBytes, (chunks) => {
    appendFileSync(path, floods.pop() ?? '');
    return Buffer.concat([...chunks]).toString();
  });
  closeSync(file);
  expect(tail).toMatch(/^y{195}panic$/);
});

test('a watched log is trimmed while the node runs and when it exits', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const path = join(scratchDirectory(), 'n1.log');
  writeFileSync(path, '');
  const stop = watchLogSize(path);
  for (const trigger of [() => vi.advanceTimersToNextTimer(), stop]) {
    truncateSync(path, 8 * logLimit.maxBytes);
    appendFileSync(path, '\npanic: out of memory\n');
    trigger();
    expect(statSync(path).size).toBeLessThan(logLimit.maxBytes);
    expect(exitMessage(logTail(path))).toBe('panic: out of memory');
  }
});

test('the tail of a log is short even if its last line is not', () => {
  const path = join(scratchDirectory(), 'n1.log');
  writeFileSync(path, `started\nError: bad state ${'x'.repeat(9000)}\n`);
  expect(logTail(path)).toMatch(/^Error: bad state x{1983}$/);
  writeFileSync(path, `${'x'.repeat(1e6)}panic`);
  expect(logTail(path)).toMatch(/^x{1995}panic$/);
});
