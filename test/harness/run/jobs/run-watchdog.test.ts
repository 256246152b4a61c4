import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { RunWatchdog } from '../../../../harness/run/jobs/run-watchdog.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }));
afterEach(() => void vi.useRealTimers());

test('only a run that has reported, and then falls silent outside its check, is killed', () => {
  const kill = vi.fn();
  using watchdog = new RunWatchdog(kill);
  vi.advanceTimersByTime(600_000);
  watchdog.onStatus({ isChecking: true });
  vi.advanceTimersByTime(600_000);
  for (let beat = 0; beat < 10; beat++) {
    watchdog.onStatus({ isChecking: false, wait: { what: 'the setup', leftMs: 1 } });
    vi.advanceTimersByTime(50_000);
  }
  expect(kill).not.toHaveBeenCalled();
  vi.advanceTimersByTime(600_000);
  expect(kill).toHaveBeenCalledOnce();
  expect(watchdog.why).toContain('while it waited for the setup');
});
