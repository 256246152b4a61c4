import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runsIn } from '../../../../../harness/campaign/merge/merge-runs.ts';
import { readSoakRecord } from '../../../../../harness/extensions/simulation/soak/record.ts';
import { faultline, temporaryStore } from '../../../../support/command-line.ts';

const directory = temporaryStore();
afterAll(directory.remove);

const simulate = (options: string, ...more: string[]) =>
  faultline(...`simulate --system raft-kv ${options} --store`.split(' '), directory.path, ...more);

test('a soak finds a planted bug, and stores its shrunk example', async () => {
  const junit = join(directory.path, 'junit.xml');
  const { code, stdout } = await simulate(
    '--workload set --nemesis kill --nodes 3 --time-limit 2s --rate 200 --bug ack-before-fsync --for 1h --seeds 296319447 --stop-after 1 --jobs 1 --json',
    ...['--junit', junit],
  );
  const { id, groups, ...summary } = JSON.parse(stdout);
  expect([code, summary]).toMatchObject([1, { verdict: 'violation', state: 'ended', firstSeed: 296319447 }]);
  expect(groups).toMatchObject([{ workload: 'set', checker: 'set-full', kind: 'lost write', count: 1 }]);
  const { replay, shrunk } = groups[0].example;
  expect(await runsIn(directory.path)).toEqual([shrunk.run]);
  expect(replay).toMatch(new RegExp(`^npx faultline replay .*${shrunk.run}$`));
  const { diagnosis } = JSON.parse(readFileSync(join(directory.path, shrunk.run, 'verdict.json'), 'utf8'));
  expect(diagnosis.kind).toBe('lost write');
  expect(readFileSync(junit, 'utf8')).toContain('name="set kill ack-before-fsync: lost write (set, set-full)"');
  expect(await readSoakRecord(directory.path, id)).toMatchObject({ workers: [{ slots: 1, finished: summary.seeds }] });
  expect(existsSync(join(directory.path, '.resume'))).toBe(false);
});

test.each([
  ['--swarm', 'simulate needs --seeds with a range such as 1..1000, or --for'],
  ['--swarm --for 1m --seeds 1..5', '--seeds: with --for, expected only the first seed'],
])('refuses %s', async (options, message) => {
  expect((await simulate(options)).stderr).toContain(message);
});
