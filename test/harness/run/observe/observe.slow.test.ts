/** Each kind of observation reaches the verdict of a real run. The rules themselves have scripts. */

import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { faultline, summaryOfRun, temporaryStore } from '../../../support/command-line.ts';
import { nightly } from '../../../support/nightly.ts';
import { checkStored } from '../verdict/stored.ts';

const project = temporaryStore();
afterAll(project.remove);
for (const file of ['server.mjs', 'server.yaml']) cpSync(join(import.meta.dirname, file), join(project.path, file));

const argumentsOf = (flags: string, system = join(project.path, 'server.yaml')) =>
  `--workload register --rate 50 --seed 1 ${flags}`
    .split(' ')
    .concat('--system', system, '--store', join(project.path, 'store'));

async function run(flags: string) {
  const summary = await summaryOfRun(...argumentsOf(flags));
  expect((await checkStored(summary.dir)).kind).toBe(summary.verdict);
  return { ...summary, stored: (name: string) => readFileSync(join(summary.dir, name), 'utf8') };
}

test('statuses that conflict only for a while', async () => {
  const { stored } = await run('--nodes 2 --option mode=conflicts --time-limit 5s');
  const { findings } = JSON.parse(stored('verdict.json'));
  for (const checker of ['replicas agree', 'one leader per term'])
    expect(findings).toContainEqual(expect.objectContaining({ checker, verdict: 'violation' }));
});

test('a crash is not excused by its message, and no file has its password', async () => {
  const { why, dir, stored } = await run('--nodes 1 --option mode=leaks --stop-on-violation');
  expect(why).toMatch(/^n1 crashed .* ENOSPC for \*\*\*/);
  expect(stored('history.jsonl')).toContain('no session for ***');
  expect(globSync('*', { cwd: dir }).filter((name) => stored(name).includes('made-up'))).toEqual([]);
  const { processes, logs } = JSON.parse(stored('observations.json'));
  expect(processes).toMatchObject([{ event: 'start' }, { event: 'exit', how: 'exit code 1' }]);
  expect(logs.nodes.n1.arrivals.at(-1)[0]).toBe(stored('n1.log').split('\n').length - 1);
});

test('the log of a failed start has no password', async () => {
  const { stderr } = await faultline('run', ...argumentsOf('--nodes 1 --option mode=no-start'));
  const [path = ''] = /\S+n1\.log/.exec(stderr) ?? [];
  for (const text of [stderr, readFileSync(path, 'utf8')]) expect(text).toContain('Error: wrong password ***');
});

test('a node that an upgrade stops need not serve, and its waits for a CPU are measured', nightly, async () => {
  const flags = '--nodes 1 --nemesis upgrade --option mode=slow-shutdown..none --progress-within 3s --time-limit 10s';
  const { verdict, why, stored } = await run(flags);
  expect(verdict, why).toBe('pass');
  const { samples } = JSON.parse(stored('observations.json')).host;
  expect(samples).toContainEqual(expect.objectContaining({ cpuWaitMs: { n1: expect.any(Number) } }));
});

test('data that the project already has is no violation', async () => {
  const flags = '--nodes 1 --option mode=shared-file --time-limit 3s';
  const { dir, verdict: first } = await run(flags);
  expect([first, (await run(flags)).verdict]).toEqual(['pass', 'pass']);
  const keys = readFileSync(join(dir, 'history.jsonl'), 'utf8').matchAll(/"key":"([^"]+)"/g);
  writeFileSync(join(project.path, 'data'), Array.from(keys, ([, key]) => `${key} 77\n`).join(''));
  const { verdict, notes } = await run(flags);
  expect(verdict).not.toBe('violation');
  expect(notes).toContainEqual(expect.stringMatching(/^the store was not empty/));
});

test('a value for every missing key is no old data', async () => {
  const { verdict, why } = await run('--nodes 1 --option mode=invents --time-limit 2s');
  expect(verdict, why).toBe('violation');
});

test('a campaign shows the warnings of its runs', async () => {
  const system = join(project.path, 'without-group.yaml');
  const text = readFileSync(join(project.path, 'server.yaml'), 'utf8');
  writeFileSync(system, text.replace('term: body.term', 'group: body.group'));
  const { stdout } = await faultline('campaign', ...argumentsOf('--nodes 1 --nemesis none --time-limit 2s', system));
  expect(stdout).toMatch(/^(note)? +status.group has no value.*\s+.*\(1 run\)$/m);
});
