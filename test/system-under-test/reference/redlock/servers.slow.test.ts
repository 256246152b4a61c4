import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { loadConfig } from '../../../../harness/config/load.ts';
import { localEnvironment } from '../../../../harness/environments/local/local.ts';
import { untilReady } from '../../../../harness/run/phases/readiness.ts';
import { Trial } from '../../../../harness/run/system-check/experiment.ts';
import { systemIn } from '../../../../system-under-test/define/system-in.ts';
import { needs } from '../../plug-in/need-program.ts';

// A plain import would give the example the package's bundle instead of these sources.
const example = join(import.meta.dirname, '../../../../examples/redlock/faultline.config.ts');
const config = await loadConfig(example, () => import('../../../../harness/api/index.ts'));

beforeEach(needs('redis-server'));

/** Longer than this test takes on any host. */
const ttlMs = 60_000;
const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];

test.each([
  ['always', 'fail'],
  ['none', 'ok'],
])(
  'with persistence %s, a second client asks for the lock after three servers have restarted: %s',
  async (persistence, expected) => {
    const options = { persistence };
    const system = systemIn(config.systems![0]!).configured!(options);
    const environment = localEnvironment();
    const { time } = environment;
    const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
    const { signal } = new AbortController();
    const where = { runDirectory: directory, storeDirectory: directory };
    const running = await environment.start(
      { system, nodes, options, bugs: [], seed: 1, clientProcesses: 0, ...where },
      signal,
    );
    try {
      const ready = () => untilReady({ running, health: system.health, nodes, time, limitMs: 30_000, signal });
      const { kill, start } = running.cluster.processes!;
      const trial = new Trial({ system, running, series: '1', time });
      const acquire = async (owner: string) =>
        (await trial.perform(['lease-acquire', 'l', { owner, ttlMs }])).outcome.kind;
      await ready();
      expect(await acquire('a')).toBe('ok');
      for (const node of nodes.slice(0, 3)) await kill(node).then(() => start(node));
      await ready();
      expect(await acquire('b')).toBe(expected);
    } finally {
      await running.stop();
      rmSync(directory, { recursive: true });
    }
  },
);
