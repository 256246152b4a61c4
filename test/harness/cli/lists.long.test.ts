import { expect, test } from 'vitest';
import { commands } from '../../../harness/cli/commands.ts';
import { builtInSystems } from '../../../harness/config/built-in-systems.ts';
import { faultline } from '../../support/command-line.ts';

const jsonOf = async (...args: string[]) => JSON.parse((await faultline(...args, '--json')).stdout);

test('systems prints one line per system, under the heading of its group', async () => {
  const { stdout } = await faultline('list', 'systems');
  const [reference, thirdParty, own] = stdout.split('\n\n').map((section) => section.split('\n'));
  const namesIn = (section: string[] = []) => section.slice(1).map((line) => line.split(' ')[0]);
  expect([...namesIn(reference), ...namesIn(thirdParty)]).toEqual(builtInSystems);
  expect(namesIn(reference)).toContain('raft-kv');
  expect(namesIn(thirdParty)).toContain('etcd');
  expect(own![0]).toBe('Your systems:');
});

test('systems NAME shows the workloads and options of one system', async () => {
  const { stdout } = await faultline('list', 'systems', 'raft-kv');
  expect(stdout).toMatch(/^ {2}fenced-lock /m);
  expect(stdout).toMatch(/^ {2}reads=read-index\|lease .*\(default read-index\)$/m);
  expect(stdout).not.toMatch(/^ {2}saga /m);
  expect(await jsonOf('list', 'systems', 'raft-kv')).toMatchObject({
    group: 'reference',
    environments: ['local', 'docker', 'simulated'],
    options: expect.arrayContaining([expect.objectContaining({ name: 'max-sessions', default: '10000' })]),
  });
  expect(await faultline('list', 'systems', 'raft-vk')).toMatchObject({
    code: 64,
    stderr: expect.stringContaining('raft-kv'),
  });
});

test.each(['systems', 'workloads', 'faults', 'models'])('%s --json has the items of the text', async (list) => {
  const [items, { stdout }] = await Promise.all([jsonOf('list', list), faultline('list', list)]);
  expect(items.length).toBeGreaterThan(10);
  const lines = stdout.split('\n').map((line) => line.trim().replace(/ +/, ' '));
  for (const { name, summary } of items) expect(lines).toContain(`${name} ${summary}`);
});

test('--help lists every command once, and each command shows its examples', async () => {
  const { stdout } = await faultline('--help');
  const lines = stdout.split('\n');
  for (const { usage } of commands) expect(lines.filter((line) => line.startsWith(`  ${usage}  `))).toHaveLength(1);
  expect((await faultline('replay', '--help')).stdout).toContain('Examples:\n  faultline replay latest\n');
});

test('bugs lists the named bugs, or those of one system', async () => {
  const names = ['leader-no-step-down', 'stale-follower-read'];
  const named: { name: string }[] = await jsonOf('list', 'bugs', ...names, '--system', 'raft-kv');
  expect(named.map(({ name }) => name).sort()).toEqual(names);
  const { stdout } = await faultline('list', 'bugs', '--system', 'paxos');
  expect(new Set(stdout.match(/run --system \S+/g))).toEqual(new Set(['run --system paxos']));
  expect((await faultline('list', 'bugs', 'paxos')).stdout).toBe(stdout);
});

test('list alone names its lists', async () => {
  const names = (await jsonOf('list')).map(({ name }: { name: string }) => name);
  expect(names).toEqual(['systems', 'workloads', 'faults', 'bugs', 'models']);
});

test.each([
  ['list sytems', /unknown list 'sytems'.*systems/],
  ['list faults kill', /unexpected argument 'kill'/],
  ['list systems etcd --system paxos', /unexpected argument 'paxos'/],
  ['system chek', /unknown action 'chek'.*check/],
])('%s is refused', async (line, message) => {
  expect(await faultline(...line.split(' '))).toMatchObject({ code: 64, stderr: expect.stringMatching(message) });
});
