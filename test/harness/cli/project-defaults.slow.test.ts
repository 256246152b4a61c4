import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { exitCodes } from '../../../harness/support/exit-codes.ts';
import { start } from '../../support/command-line.ts';
import { type Files, projectWith } from '../extensions/web-apps/init/projects.ts';

function project(files: Files = {}) {
  const cwd = projectWith(files);
  return {
    faultline: (line: string) => start(line.split(' '), { cwd }).ended,
    read: (file: string) => readFileSync(join(cwd, file), 'utf8'),
  };
}

const config = (...systems: string[]): Files => ({
  'faultline.config.mjs': `export default ${JSON.stringify({ systems })};`,
});

test.each<[string, Files]>([
  ['found no faultline.yaml', {}],
  ['several systems: faultline.yaml, b', { 'faultline.yaml': 'name: a', 'b.yaml': 'name: b', ...config('b.yaml') }],
  ['b.yaml:1:', { 'b.yaml': 'name: b', ...config('b.yaml') }],
  ['faultline.yaml:1:', { 'faultline.yaml': 'name: a', ...config('faultline.yaml') }],
])('without --system, a command loads the only system or refuses: %s', async (message, files) => {
  const { code, stderr } = await project(files).faultline('simulate --seeds 1');
  expect(stderr).toContain(message);
  expect(code).toBe(exitCodes.usage);
});

test.each([
  ['init', /faultline.yaml:\d+:\d+: field 'roles.app.command': .*FILL-IN/],
  ['init --command ./no-such-server', /no-such-server' not found/],
])('the last line of %s starts the draft', async (line, expected) => {
  const { faultline } = project();
  expect((await faultline(line)).stdout).toMatch(/npx faultline system check\n$/);
  const { stdout, stderr } = await faultline('system check');
  expect(stdout + stderr).toMatch(expected);
});

const simulated = '--system raft-kv --environment simulated --seed 1 --rate 50';

test.each([
  ['pass', `${simulated} --workload register --nemesis none --time-limit 5s`, /failures="0" errors="0"/],
  ['violation', `${simulated} --bug stale-follower-read`, /<failure.*repeat .*--seed 1/s],
  ['undecided', `${simulated} --workload register --nemesis kill --time-limit 10ms`, /<error[^>]*undecided/],
  ['usage', '--system nosuch', /<error[^>]*unknown system/],
] as const)('run --junit: %s', async (outcome, flags, expected) => {
  const { faultline, read } = project();
  expect(await faultline(`run --junit junit.xml ${flags}`)).toMatchObject({ code: exitCodes[outcome] });
  expect(read('junit.xml')).toMatch(expected);
});

test('run --junit reports a draft that cannot start', async () => {
  const { faultline, read } = project();
  await faultline('init');
  expect(await faultline('run --junit junit.xml')).toMatchObject({ code: exitCodes.error });
  expect(read('junit.xml')).toMatch(/<error[^>]*roles.app.command/);
});
