import { expect, onTestFinished, test, vi } from 'vitest';
import { LiveStatus } from '../../../harness/support/live-status.ts';

test('a pipe gets the current status as a line in each period, until the status is disposed', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const written: string[] = [];
  const pipe = { write: (text: string) => written.push(text) };
  const statuses = ['1 of 3', undefined, '2 of 3', '3 of 3'];
  const status = new LiveStatus(() => statuses.shift(), 30_000, pipe as never);
  vi.advanceTimersByTime(90_000);
  status[Symbol.dispose]();
  vi.advanceTimersByTime(90_000);
  expect(written).toEqual(['1 of 3\n', '2 of 3\n']);
});
