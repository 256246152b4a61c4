import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { systemNamed } from '../../../harness/config/systems.ts';
import { localEnvironment } from '../../../harness/environments/local/local.ts';
import { untilReady, untilRecovered } from '../../../harness/run/phases/readiness.ts';
import { faultline } from '../../support/command-line.ts';
import { nightlyFor } from '../../support/nightly.ts';
import { needs } from './need-program.ts';

beforeEach(needs('etcd'));

test('members of etcd are replaced and made leader; a removed member has no process until it is added', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  const environment = localEnvironment();
  const { signal } = new AbortController();
  const nodes = ['n1', 'n2', 'n3'];
  const where = { runDirectory: join(directory, 'run'), storeDirectory: directory };
  const plan = { system: systemNamed('etcd'), nodes, options: {}, bugs: [], seed: 1, clientProcesses: 0, ...where };
  const running = await environment.start(plan, signal);
  const wait = { running, health: plan.system.health, nodes, time: environment.time, limitMs: 15_000, signal };
  try {
    expect((await untilReady(wait)).missing).toBeUndefined();
    const { membership, processes, leader } = running.cluster;
    expect(await membership!.voters()).toEqual(nodes);
    expect(membership).not.toHaveProperty('remove');

    for (const node of ['n2', 'n3']) {
      await membership!.handOver!(node);
      expect(await leader()).toBe(node);
    }
    await membership!.replace('n3'); // the leader
    expect(await membership!.voters()).toEqual(['n1', 'n2']);
    await processes!.start('n3');
    expect(await processes!.state('n3')).toBe('gone');

    for (const node of nodes) await membership!.add(node);
    expect(await membership!.voters()).toEqual(nodes);
    // A new member keeps its data like any other.
    await processes!.kill('n3');
    await processes!.start('n3');
    expect((await untilRecovered(wait)).missing).toBeUndefined();
    expect(running.crashes()).toEqual([]);
  } finally {
    await running.stop();
    rmSync(directory, { recursive: true, force: true });
  }
});

const whole = readFileSync(join(import.meta.dirname, '../../../system-under-test/plug-in/etcd.yaml'), 'utf8');

nightlyFor('remove').each([
  ['voters', '$substringAfter(peerURLs[0], "//")', 'peerURLs[0]', /voters \[\]/],
  ['remove', '/v3/cluster/member/remove', '/v3/cluster/member/removed', /remove n\d: .* 404/],
])('a mistake in %s is reported with its line', async (field, right, wrong, message) => {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  const path = join(directory, 'etcd.yaml');
  const [withoutOperations] = whole.split('\noperations:') as [string];
  expect(withoutOperations).toContain(right);
  writeFileSync(
    path,
    withoutOperations.replace(right, () => wrong),
  );
  const { code, stdout } = await faultline('system', 'check', path);
  const [, place, why] = /no {2}a member can be removed and added\n\s+(\S+): (.*)/.exec(stdout) ?? ['', '', stdout];
  expect(why).toMatch(message);
  const line = withoutOperations.split('\n').findIndex((text) => text.startsWith(`  ${field}:`)) + 1;
  expect(place).toBe(`${path}:${line}:3`);
  expect(code).toBe(1);
  rmSync(directory, { recursive: true });
});
