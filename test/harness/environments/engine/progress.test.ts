import { afterEach, expect, test, vi } from 'vitest';
import { withProgress } from '../../../../harness/environments/engine/progress.ts';

afterEach(() => vi.useRealTimers());

test('long work prints progress until it finishes', async () => {
  vi.useFakeTimers();
  const messages: string[] = [];
  const work = new Promise((resolve) => setTimeout(resolve, 25_000, 'built'));
  const result = withProgress('building', (line) => messages.push(line), work);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await result).toBe('built');
  expect(messages).toEqual(['still building: 10 s', 'still building: 20 s']);
});
