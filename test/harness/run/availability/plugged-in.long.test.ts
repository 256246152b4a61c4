/** A plugged-in store with planted bugs. It runs on virtual time, where a busy machine cannot change a verdict. */

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { faultline } from '../../../support/command-line.ts';
import { nightlyIf } from '../../../support/nightly.ts';

const directory = mkdtempSync(join(tmpdir(), 'small-raft-'));
cpSync(join(import.meta.dirname, '../../../testdata/systems/small-raft'), directory, { recursive: true });
afterAll(() => rmSync(directory, { recursive: true }));

const original = readFileSync(join(directory, 'small-raft.yaml'), 'utf8');
const store = ['--store', join(directory, 'store')];
let variants = 0;

function variant({ top = '', status = '', hasReplicas = true } = {}) {
  const path = join(directory, `variant-${variants++}.yaml`);
  const text = hasReplicas ? original : original.replace(/^ {2}(applied|digest): .*\n/gm, '');
  writeFileSync(path, `${text.replace('status:\n', `status:\n  ${status}\n`)}${top}\n`);
  return path;
}

const command = (system: string, flags: string) => [
  ...['run', '--system', system, ...store],
  ...`--workload register --nodes 3 --rate 30 --seed 1 ${flags}`.split(' '),
];

async function run(system: string, flags: string, environment = 'simulated') {
  const { stdout, stderr } = await faultline(...command(system, flags), '--environment', environment, '--json');
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout);
}

const bounded = variant({ top: 'progress: { within: 2s }' });
const failover = '--nemesis kill:leader=6s --time-limit 8s';

describe('a declared bound', () => {
  test('holds for the correct store, and the run reports its failover', async () => {
    const { verdict, why, availability, notes } = await run(bounded, failover);
    expect([verdict, notes], why).toEqual(['pass', undefined]);
    const kill = availability.faults.find(({ fault }: { fault: string }) => fault === 'kill');
    expect(kill.outages.write).toMatchObject({ healthy: { length: 2 } });
    expect(kill.outages.write.isOpen).toBeUndefined();
    expect(kill.leaderChanges).toBeGreaterThan(0);
  });

  test.each([
    ['no-failover', failover, /^No write succeeded for \d\.\d s with 2 of 3 nodes healthy$/],
    ['endless-elections', failover, /^No write succeeded for /],
    ['snapshot-stall', '--time-limit 8s', /^No write succeeded for .* with 3 of 3 nodes healthy$/],
  ])('is missed with the bug %s', async (bug, flags, headline) => {
    const { verdict, diagnosis } = await run(bounded, `--option bug=${bug} ${flags}`);
    expect(verdict).toBe('violation');
    expect(diagnosis.headline).toMatch(headline);
  });

  test('names a follower that never catches up, and its fault', async () => {
    const { diagnosis, faults } = await run(bounded, '--option bug=no-catch-up --nemesis kill:one=3s --time-limit 5s');
    const [victim] = faults[0].evidence[0].target.nodes;
    expect(diagnosis.headline).toMatch(`${victim} never caught up: its index is the same as at`);
    expect(JSON.stringify(diagnosis.story)).toMatch(`${victim} is killed`);
  });
});

describe('without a bound', () => {
  const leaderOnly = variant({ status: 'onlyLeaderServes: true' });

  test.each(['partition:leader-alone', 'kill:leader'])('a leader that is never replaced fails %s', async (nemesis) => {
    const flags = `--option followers=refuse --option bug=no-failover --nemesis ${nemesis} --time-limit 6s`;
    const { stdout, code } = await faultline(...command(leaderOnly, flags), '--environment', 'simulated');
    const text = stdout.trim().replaceAll(/\s+/g, ' ');
    expect(text).toMatch(/^undecided: no write succeeded for .* although 2 of 3 nodes were healthy/);
    expect(text).toContain('--nemesis kill:leader=30s');
    expect(code).toBe(2);
    expect((await faultline('check', 'latest', ...store)).code).toBe(2);
  });

  test('a system that needs its leader may stop while it is down', async () => {
    const system = variant({ top: 'progress: { within: 2s, needs: leader }', status: 'onlyLeaderServes: true' });
    const { verdict, why } = await run(system, `--option bug=no-failover --option followers=refuse ${failover}`);
    expect(verdict, why).toBe('pass');
  });
});

describe('followers that redirect', () => {
  const flags = `--option followers=redirect ${failover}`;

  test('pass, and each is measured as recovered although only the leader responds', async () => {
    const { verdict, why, availability } = await run(bounded, flags.replace('8s', '12s'));
    expect(verdict, why).toBe('pass');
    const { recovery } = availability.faults.find(({ fault }: { fault: string }) => fault === 'kill');
    expect(recovery).toEqual({ ms: expect.any(Number) });
  });

  test('miss the bound if they keep pointing to a dead leader', async () => {
    const { diagnosis } = await run(bounded, `--option bug=no-failover ${flags}`);
    expect(diagnosis.headline).toMatch(/^No write succeeded for \d\.\d s with 2 of 3 nodes healthy$/);
  });
});

test('replicas with equal indexes and different digests are a violation', async () => {
  const { diagnosis } = await run(variant(), '--option bug=diverges --time-limit 2s');
  expect(diagnosis.headline).toBe('n1 and n3 hold different states after the same entries');
});

test('a replay without the digests says that it checks less', async () => {
  const path = variant();
  const { dir } = await run(path, '--option bug=diverges --time-limit 2s');
  writeFileSync(path, readFileSync(path, 'utf8').replace('  digest: body.digest\n', ''));
  const { stdout } = await faultline('replay', dir, ...store);
  expect(stdout).toContain("This says nothing about a fix, because the status no longer has 'digest'.");
});

describe.each(['simulated', 'local'])('a panic in a log, %s', (environment) => {
  const options = nightlyIf(environment === 'local');
  const flags = '--option bug=logs-panic --time-limit 3s';
  const line = /^n2 logged at \d+\.\d+ s \(n2\.log:\d+\): thread 'wal' panicked at wal\.rs:7:1:/;

  test('is suspect by default', options, async () => {
    const { verdict, doubts } = await run(variant(), flags, environment);
    expect(verdict).toBe('undecided');
    expect(doubts).toContainEqual(expect.objectContaining({ kind: 'logged-panic', what: expect.stringMatching(line) }));
  });

  test('is a violation if the system lists it', async () => {
    const { verdict, why } = await run(variant({ top: "logErrors: ['wal\\.rs']" }), flags, environment);
    expect(verdict).toBe('violation');
    expect(why).toMatch(line);
  });
});

describe('followers that read locally', () => {
  const flags = '--option followers=read-locally --nemesis partition:leader-alone=3s --time-limit 5s';

  test('are not linearizable', async () => {
    expect((await run(variant(), flags)).diagnosis.kind).toBe('stale read');
  });

  test.each(['sequential', 'eventual'])('pass with reads: %s, also in a later check', async (reads) => {
    const { verdict, why, dir, notes = [] } = await run(variant({ top: `reads: ${reads}` }), flags);
    expect(notes.join().includes('checked only in part')).toBe(reads === 'sequential');
    expect(verdict, why).toBe('pass');
    expect((await faultline('check', dir)).code).toBe(0);
  });

  test('leave a replica that stays behind undecided without a bound, also in a later check', async () => {
    const system = variant({ top: 'reads: eventual', hasReplicas: false });
    const { verdict, why, dir } = await run(system, `${flags} --option bug=no-catch-up`);
    expect({ verdict, why }).toEqual({ verdict: 'undecided', why: expect.stringContaining('replicas still differed') });
    expect((await faultline('check', dir)).code).toBe(2);
  });

  test('show a replica that stays behind in the final reads, without any index', async () => {
    const system = variant({ top: 'reads: eventual\nprogress: { within: 5s }', hasReplicas: false });
    const { diagnosis } = await run(system, `${flags} --option bug=no-catch-up`);
    expect(diagnosis.kind).toBe('stale read');
    const [, node] = /The final reads differ on .* at (n\d)\./.exec(diagnosis.sentence) ?? [];
    expect(diagnosis.sentence).toMatch(new RegExp(`on ${node}\\. Faults between .*: partition`));
    expect(diagnosis.story).toContainEqual(
      expect.objectContaining({ text: expect.stringContaining(`${node} is partitioned`) }),
    );
  });
});

test('a system that needs its leader must report one', async () => {
  const path = variant({ top: 'progress: { needs: leader }' });
  writeFileSync(path, readFileSync(path, 'utf8').replace('  leads: body.leads\n', ''));
  await expect(run(path, '--time-limit 1s')).rejects.toThrow(/\.yaml:\d+:\d+: no node reports that it leads/);
});

test('a status whose index is missing is reported', async () => {
  const path = variant({ hasReplicas: false, status: 'applied: body.aplied' });
  const { verdict, why } = await run(path, '--time-limit 1s');
  expect([verdict, why]).toEqual(['undecided', expect.stringContaining('status.applied: expected a whole number')]);
});
