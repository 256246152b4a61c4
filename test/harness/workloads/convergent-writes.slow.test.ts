/** A store that resolves conflicts, with planted defects. On virtual time, a busy machine cannot change a verdict. */

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { checkedIn } from '../../../harness/run/verdict/promises.ts';
import { faultline, temporaryStore } from '../../support/command-line.ts';

const temporary = temporaryStore();
afterAll(temporary.remove);
const directory = join(temporary.path, 'system');
const store = ['--store', join(temporary.path, 'store')];
cpSync(join(import.meta.dirname, '../../testdata/systems/convergent'), directory, { recursive: true });

function variant(name: string, change: (text: string) => string): string {
  const path = join(directory, `${name}.yaml`);
  writeFileSync(path, change(readFileSync(join(directory, 'convergent.yaml'), 'utf8')));
  return path;
}

const systems = {
  convergent: join(directory, 'convergent.yaml'),
  siblings: variant('siblings', (text) =>
    text.replace('writes: convergent', 'writes: siblings').replace('body.values[0]', 'body.values'),
  ),
  lastWriter: variant('last-writer', (text) =>
    text.replace('writes: convergent', 'writes: siblings').replace(/^ {2}cas:\n( {4}.*\n)+/m, ''),
  ),
  undeclared: variant('undeclared', (text) => text.replace('writes: convergent', 'reads: eventual')),
  unsure: variant('unsure', (text) => text.replace('status = 409, ok: false', `status = 409, unknown: '"conflict"'`)),
  unbounded: variant('unbounded', (text) => text.replace(/^progress: .*\n/m, '')),
};

async function run(system: keyof typeof systems, flags: string, nemesis = 'partition') {
  const words = `--environment simulated --nodes 3 --rate 60 --time-limit 6s --seed 1 --json ${flags}`.split(' ');
  const { stdout, stderr } = await faultline(
    'run',
    '--system',
    systems[system],
    '--nemesis',
    nemesis,
    ...store,
    ...words,
  );
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout);
}

const brokenIn = (dir: string) => checkedIn(JSON.parse(readFileSync(join(dir, 'verdict.json'), 'utf8')), 0).broken;

test.each([
  ['convergent', 'register+deletes+keyspace'],
  ['siblings', 'register+deletes --option value-bytes=100'],
] as const)(
  'the correct store passes under partitions with writes: %s, also in a later check',
  async (system, load) => {
    const { verdict, why } = await run(system, `--workload ${load}`);
    expect(verdict, why).toBe('pass');
    const stored = readFileSync(join(temporary.path, 'store', 'latest', 'verdict.json'), 'utf8');
    expect(stored).toMatch(/conflicting writes that both took effect: [1-9]/);
    expect(await faultline('check', 'latest', ...store)).toMatchObject({ code: 0 });
  },
);

test('unknown outcomes of conflicting writes are no outage', async () => {
  const { verdict, why } = await run('unsure', '--workload register');
  expect(verdict, why).toBe('pass');
});

test('without the declaration, its conflicts are violations', async () => {
  expect(await run('undeclared', '--workload register')).toMatchObject({ verdict: 'violation' });
});

test('a store that never returns siblings does not pass as one that keeps them', async () => {
  const { verdict, why } = await run('lastWriter', '--workload register --option defect=last-writer-wins');
  expect([verdict, why]).toEqual(['undecided', expect.stringContaining("declare 'writes: convergent'")]);
});

const survive = 'acknowledged writes survive';

test.each([
  ['never-resends', 'convergent', 'register', /replicas did not converge/, 'replicas converge'],
  ['never-resends', 'convergent', 'deletes', /lost|returned/, 'replicas converge'],
  ['ignores-ancestry', 'convergent', 'register', /lost to (a value|values) that (it|they) had replaced/, survive],
  ['purges-tombstones', 'convergent', 'deletes', /deleted key.* returned/, 'deleted keys stay deleted'],
  ['drops-siblings', 'siblings', 'register', /acknowledged write.* lost/, survive],
] as const)('finds the defect %s with writes: %s and %s', async (defect, system, workload, headline, promise) => {
  const { verdict, why, diagnosis, dir } = await run(system, `--workload ${workload} --option defect=${defect}`);
  expect(verdict, why).toBe('violation');
  expect(diagnosis.headline).toMatch(headline);
  expect(brokenIn(dir)).toContain(promise);
});

test('without a bound, replicas that stay apart are a suspect', async () => {
  const { verdict, why } = await run('unbounded', '--workload deletes --option defect=never-resends');
  expect([verdict, why]).toEqual(['undecided', expect.stringContaining('the replicas still differed')]);
});

test('with a wrong clock, a write that loses to its predecessor proves nothing', async () => {
  const { verdict, why } = await run('convergent', '--workload register --option defect=ignores-ancestry', 'clock');
  expect([verdict, why]).toEqual(['undecided', expect.stringContaining('a clock was wrong')]);
});

test('stronger reads contradict the declaration', async () => {
  const system = variant('contradictory', (text) => `${text}reads: sequential\n`);
  const { stderr } = await faultline('run', '--system', system, '--workload', 'register', ...store);
  expect(stderr).toContain("expected eventual, which 'writes: convergent' implies");
});
