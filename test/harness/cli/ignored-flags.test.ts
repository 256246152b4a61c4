import { afterEach, expect, test, vi } from 'vitest';
import { warnIgnoredChecks } from '../../../harness/cli/check/ignored-flags.ts';
import { propertyCheckOf } from '../../../harness/cli/check/property-check.ts';
import { warnIgnoredSettings } from '../../../harness/cli/ignored-settings.ts';
import { replayRequest } from '../../../harness/cli/replay-settings.ts';
import { runRequest } from '../../../harness/cli/run-options.ts';
import { parseFlags, testFlags } from '../../../harness/extensions/maelstrom/cli/flags.ts';
import { flagWarnings } from '../../../harness/extensions/maelstrom/cli/ignored-flags.ts';
import { requestOf } from '../../../harness/extensions/maelstrom/cli/request.ts';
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
  [{ model: 'mutex', 'failed-cas': 'assert', 'nil-reads': 'unknown' }, ['failed-cas', 'nil-reads']],
  [{ model: 'cas-register', 'failed-cas': 'assert', 'nil-reads': 'unknown', 'per-key': true }, []],
])('check with %j warns about %j', async (args, flags) => {
  const property = (await propertyCheckOf(args))!;
  expect(warnedBy(() => warnIgnoredChecks(args, 'file', [property]))).toEqual(flags);
});

test.each([
  ['-w broadcast --topology line --rest 1 --latency 5 --latency-dist uniform --nemesis kill --time-limit 8', []],
  ['-w echo --topology line --consistency-models serializable --no-ssh', ['topology', 'consistency-models', 'no-ssh']],
  ['--node-count 1 --nodes a,b --nemesis-interval 1 --rate 1 --rate 2', ['nodes', 'nemesis-interval', 'rate']],
  ['--nemesis kill --nemesis-interval 30', ['nemesis-interval']],
])('maelstrom test %s warns about %j', (words, flags) => {
  const given = parseFlags(['--bin', process.execPath, ...words.split(' ')], testFlags);
  const lines: string[] = [];
  const request = requestOf(given, 1, (line) => lines.push(line));
  expect([...lines, ...flagWarnings(given, request)].map(flagIn)).toEqual(flags);
});
