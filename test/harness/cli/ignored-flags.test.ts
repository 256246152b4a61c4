import { afterEach, expect, test, vi } from 'vitest';
import { warnIgnoredChecks } from '../../../harness/cli/check/ignored-flags.ts';
import { propertyCheckOf } from '../../../harness/cli/check/property-check.ts';
import { warnIgnoredSettings } from '../../../harness/cli/ignored-settings.ts';
import { replayRequest } from '../../../harness/cli/replay-settings.ts';
import { runRequest } from '../../../harness/cli/run-options.ts';
import { plan } from '../../../harness/run/plan.ts';

afterEach(() => void vi.restoreAllMocks());

const flagIn = (line: unknown) => /--([\w-]+)/.exec(String(line))![1];

function warnedBy(work: () => unknown) {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  work();
  return write.mock.calls.map(([line]) => flagIn(line));
}

test.each([
  [{ workload: 'fenced-lock', concurrency: '20' }, ['concurrency']],
  [{ workload: 'fenced-lock', nodes: 7, 'base-port': 4000 }, []],
])('run with %j warns about %j', (given, flags) => {
  const args = { system: 'raft-kv', ...given };
  expect(warnedBy(() => warnIgnoredSettings(args, plan(runRequest(args, 1))))).toEqual(flags);
});

test('a replay applies --bug and --isolation', () => {
  const stored = runRequest({ system: 'raft-kv', workload: 'multi-register' }, 1);
  const request = replayRequest(stored, 'latest', { bug: 'stale-follower-read', isolation: 'serializable' });
  expect(request).toEqual({ ...stored, bugs: ['stale-follower-read'], isolation: 'serializable' });
});

test.each([
  [{ model: 'list-append', 'per-key': true, explain: false }, ['per-key', 'no-explain']],
  [{ model: 'counter', 'nil-reads': 'unknown' }, ['nil-reads']],
  [{ model: 'mutex', 'failed-cas': 'assert', 'nil-reads': 'unknown' }, ['failed-cas', 'nil-reads']],
  [{ model: 'cas-register', 'failed-cas': 'assert', 'nil-reads': 'unknown', 'per-key': true }, []],
])('check with %j warns about %j', async (args, flags) => {
  const property = (await propertyCheckOf(args))!;
  expect(warnedBy(() => warnIgnoredChecks(args, 'file', [property]))).toEqual(flags);
});
