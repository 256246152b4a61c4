import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { faultline, temporaryStore } from '../../../../support/command-line.ts';

const directory = temporaryStore();
afterAll(directory.remove);

const simulate = (store: string, ...more: string[]) =>
  faultline(
    ...'simulate --system raft-kv --workload set --nemesis kill --nodes 3 --time-limit 2s --bug ack-before-fsync'.split(
      ' ',
    ),
    ...'--seeds 1..5 --stop-after 9 --no-shrink --jobs 1 --json --store'.split(' '),
    join(directory.path, store),
    ...more,
  );

test('merged seed shards give the same result as an unsharded simulation', async () => {
  const whole = JSON.parse((await simulate('whole', '--junit', join(directory.path, 'junit.xml'))).stdout);
  expect(whole.seeds).toBe(5);
  expect(whole.violations.length).toBeGreaterThan(0);
  expect(readFileSync(join(directory.path, 'junit.xml'), 'utf8')).toContain(
    '<testcase classname="raft-kv.simulate" name="set kill ack-before-fsync"',
  );
  const first = JSON.parse((await simulate('a', '--shard', '1/2')).stdout);
  expect(first.seeds).toBe(2);
  const merge = (...stores: string[]) =>
    faultline(
      'merge',
      ...stores.map((store) => join(directory.path, store)),
      '--store',
      join(directory.path, 'all'),
      '--json',
    );
  const half = await merge('a');
  expect([half.code, half.stderr]).toEqual([1, 'missing: shard 2 of 2\n']);
  await simulate('b', '--shard', '2/2');
  const { code, stdout, stderr } = await merge('b');
  expect([code, stderr]).toEqual([1, '']);
  const { wallSeconds: _, ...facts } = JSON.parse(stdout);
  const { wallSeconds: __, ...expected } = whole;
  expect(facts).toEqual(expected);
}, 120_000);
