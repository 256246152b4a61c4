/** Negative controls on real programs: a fault that misses the system is never proven, and one that hits it is. */

import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import type { RunSummary } from '../../../../harness/store/run-summary.ts';
import { faultline, summaryOfRun, temporaryStore } from '../../../support/command-line.ts';
import { inBackground } from '../../../support/in-background.ts';
import { nightly, nightlyFor } from '../../../support/nightly.ts';
import { engineFor } from '../engine/need-engine.ts';
import { hasNamespaces } from '../namespaces/agents.ts';
import { canTrace } from '../tracer/traced.ts';

const system = join(import.meta.dirname, 'system.yaml');
const store = temporaryStore();
afterAll(store.remove);

const common = ['--system', system, '--store', store.path, '--workload', 'register', '--rate', '60'];

/** `where` is an environment, or a network of local processes. */
function run(where: string, nemesis: string, option: string, nodes = 2): Promise<RunSummary> {
  const flag = ['proxies', 'namespaces'].includes(where) ? '--network' : '--environment';
  const settings = `${flag} ${where} --nemesis ${nemesis} --option ${option} --nodes ${nodes}`;
  const timeLimit = nemesis.includes(',') || nemesis === 'all' ? '8s' : '4s';
  return summaryOfRun(...common, ...settings.split(' '), '--seed', '1', '--time-limit', timeLimit);
}

function expectMissed({ verdict, faults }: RunSummary, reason: RegExp) {
  expect(verdict).not.toBe('pass');
  expect(faults).not.toEqual([]);
  for (const { name, proven, evidence } of faults) {
    expect(proven, name).toBe(0);
    expect(evidence).toContainEqual(
      expect.objectContaining({ what: expect.stringMatching(reason), remedy: expect.any(String) }),
    );
  }
}

async function expectPass(...settings: Parameters<typeof run>) {
  const summary = await run(...settings);
  expect(summary.verdict, summary.why).toBe('pass');
  return summary;
}

const failedWrites = ({ operations }: RunSummary) => operations.load!.write!.unknown;

/** A copy of the system whose nodes advertise their addresses by default. */
function advertisingSystem(name: string, startField = ''): string {
  const copy = join(store.path, `${name}.yaml`);
  const text = readFileSync(system, 'utf8').replace('default: given', 'default: advertised');
  writeFileSync(copy, text.replace(/^start:$/m, `start:\n  ${startField}`));
  copyFileSync(join(import.meta.dirname, 'server.mjs'), join(store.path, 'server.mjs'));
  return copy;
}

// The node cannot restart, since its first server keeps the port. So the run waits for its timeouts.
const outsideWrapper = inBackground(() => run('local', 'kill,pause', 'start=daemon', 1));

describe.runIf(canTrace)('proxies under the tracer', () => {
  beforeAll(() => void vi.stubEnv('FAULTLINE_NAMESPACES', 'off'));
  afterAll(() => void vi.unstubAllEnvs());

  test.each([
    ['partition', 'second-port'],
    ['partition:one-way', 'udp'],
  ])('%s cuts the route %s', async (nemesis, route) => {
    expect(failedWrites(await expectPass('proxies', nemesis, `route=${route}`))).toBeGreaterThan(0);
  });

  nightlyFor('udp-connected', 'udp-idle', 'link:delay').each([
    ['partition', 'udp-connected', /n2 connects a UDP socket to port \d+ of n1/],
    ['partition', 'udp-idle', /no datagram between it and another node was intercepted/],
    ['partition', 'unix', /n2 connects to the Unix socket/],
    ['link:delay', 'udp', /UDP port \d+, which cannot be slowed down/],
  ])('%s misses the route %s', async (nemesis, route, reason) => {
    expectMissed(await run('proxies', nemesis, `route=${route}`), reason);
  });

  test('with start.direct, links get faults only by name', nightly, async () => {
    const direct = `route=advertised --system ${advertisingSystem('direct', 'direct: true')}`;
    await expectPass('proxies', 'link:delay', direct);
    const { skippedFaults } = await run('proxies', 'all', direct);
    for (const name of ['partition', 'link'])
      expect(skippedFaults).toContainEqual(expect.objectContaining({ name, remedy: 'name it in --nemesis' }));
  });

  test('system check accepts advertised addresses', async () => {
    const { stdout } = await faultline('system', 'check', advertisingSystem('traced'));
    expect(stdout).toMatch(/ok +the nodes do not bypass the link proxies/);
  });
});

describe.runIf(process.platform === 'linux')('proxies without the tracer', () => {
  beforeAll(() => {
    vi.stubEnv('FAULTLINE_TRACER', 'off');
    vi.stubEnv('FAULTLINE_NAMESPACES', 'off');
    vi.stubEnv('FAULTLINE_ALLOW_OUTSIDE', 'all');
  });
  afterAll(() => void vi.unstubAllEnvs());

  test(
    'a partition of nodes that advertise their addresses is undecided, also when checked or replayed',
    nightly,
    async () => {
      const summary = await run('proxies', 'partition', 'route=advertised');
      expectMissed(summary, /n2 connects directly to port \d+ of n1/);
      expect(summary.why).toMatch(/fault 'partition' is unproven: .* --environment docker/);
      expect((await faultline('check', summary.dir)).code).toBe(2);
      const replay = await faultline('replay', summary.dir, '--environment', 'local', '--store', store.path);
      expect(replay.stdout).toMatch(/replayed\sfault\sis\sunproven/);
      expect(replay.code).toBe(2);
    },
  );

  nightlyFor('client-port-short', 'udp', 'none', 'second-port').each([
    ['partition', 'client-port-short', /bypass(es)? the link proxies/],
    ['partition', 'fallback', /connects directly/],
    ['partition', 'udp', /n1 listens on UDP port/],
    ['partition', 'none', /n1 and n2 sent nothing/],
    ['link,connection-reset:n1-n2,lost-reply:n1-n2', 'second-port', /connects directly/],
  ])('%s misses the route %s', async (nemesis, route, reason) => {
    expectMissed(await run('proxies', nemesis, `route=${route}`), reason);
  });

  test('a partition hits nodes that open a proxied connection for each request', nightly, async () => {
    expect(failedWrites(await expectPass('proxies', 'partition', 'route=given-short'))).toBeGreaterThan(0);
  });

  test('system check reports a bypass', async () => {
    const { stdout } = await faultline('system', 'check', advertisingSystem('untraced'));
    expect(stdout).toMatch(/no {2}the nodes do not bypass the link proxies\n.*connects directly.*--environment docker/);
  });
});

describe.runIf(hasNamespaces)('namespaces', () => {
  nightlyFor('udp-connected').each([
    ['partition', 'second-port'],
    ['partition:one-way', 'udp-connected'],
    ['link:loss', 'udp'],
  ])('%s hits the route %s', async (nemesis, route) => {
    expect(failedWrites(await expectPass('namespaces', nemesis, `route=${route}`))).toBeGreaterThan(0);
  });

  nightlyFor('link:duplicate', 'unix').each([
    ['partition', 'none', /n1 and n2 sent nothing/],
    ['partition', 'unix', /n2 connects to the Unix socket/],
    ['link:duplicate', 'given', /sent no datagram/],
  ])('%s misses the route %s', async (nemesis, route, reason) => {
    expectMissed(await run('namespaces', nemesis, `route=${route}`), reason);
  });
});

describe.runIf(process.platform === 'linux')('local processes', () => {
  test('kill and pause miss a server that has left its wrapper', async () => {
    expectMissed(await outsideWrapper(), /outside the process tree of n1/);
  });

  test('an upgrade misses nodes that do not get the option', nightly, async () => {
    expectMissed(await run('local', 'upgrade', 'unused=1..2', 1), /did not change the start command/);
  });

  test('all lists the faults that it skips', async () => {
    const { why, faults, skippedFaults, dir } = await expectPass('local', 'all', 'route=given', 1);
    expect(why).not.toContain('every kind of fault');
    expect(faults.map(({ name }) => name)).toEqual([
      'kill',
      'pause',
      'clock',
      'lost-reply',
      'connection-reset',
      'graceful-restart',
    ]);
    for (const name of ['power', 'slow-disk', 'stuck-disk', 'disk'])
      expect(skippedFaults).toContainEqual(expect.objectContaining({ name, remedy: 'name it in --nemesis' }));
    expect(JSON.parse(readFileSync(join(dir, 'run.json'), 'utf8')).skippedFaults).toEqual(skippedFaults);
  });
});

describe('containers', () => {
  beforeEach(async (context) => void (await engineFor(context)));

  nightlyFor('storage=memory', 'route=none').each([
    ['power,disk:full', 'storage=elsewhere', 1, /n1 writes \/tmp\/registers, outside/],
    ['power,disk:full', 'storage=memory', 1, /wrote no file in the data directory|no write of n1 met the full disk/],
    ['partition', 'route=none', 2, /never exchanged data/],
    ['link', 'route=second-port', 2, /port that has no proxy/],
  ])('%s misses a system with %s', async (nemesis, option, nodes, reason) => {
    expectMissed(await run('docker', nemesis, option, nodes), reason);
  });

  test('a one-way partition cuts UDP', async () => {
    expect(failedWrites(await expectPass('docker', 'partition:one-way', 'route=udp'))).toBeGreaterThan(0);
  });

  test('disk faults hit a node that is traced for its clock', nightly, async () => {
    await expectPass('docker', 'clock:drift,slow-disk,stuck-disk,disk:full', 'storage=directory', 1);
  });
});

describe('simulation', () => {
  test.each([
    ['disk:full,slow-disk', 'storage=memory', /met the full disk|synced no file/],
    ['partition,link', 'route=none', /never exchanged data/],
  ])('%s miss a system with %s', async (nemesis, option, reason) => {
    expectMissed(await run('simulated', nemesis, option), reason);
  });

  test('disk faults hit a synced log', async () => {
    await expectPass('simulated', 'disk:full,slow-disk', 'storage=directory', 1);
  });
});
