import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { nightly } from '../../../../support/nightly.ts';
import '../../../../../harness/api/vitest.ts';
import { defineSystem, simulate } from '../../../../../harness/api/index.ts';
import { faultline, temporaryStore } from '../../../../support/command-line.ts';
import { systemNamed } from './own/systems.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const config = join(import.meta.dirname, 'own/faultline.config.mjs');
const common = ['--config', config, '--store', store.path, '--time-limit', '3s', '--rate', '100'];
const simulateCommand = (system: string, ...more: string[]) =>
  faultline('simulate', ...common, '--system', system, '--workload', 'register', ...more);

describe('faultline simulate with a system from the config', () => {
  test('has the same digest on one thread and on two', nightly, async () => {
    const on = async (jobs: string) =>
      JSON.parse((await simulateCommand('correct', '--seeds', '1..4', '--jobs', jobs, '--json')).stdout);
    const one = await on('1');
    const two = await on('2');
    expect(one).toMatchObject({ verdict: 'pass', seeds: 4, digest: two.digest });
    expect(one).not.toHaveProperty('nondeterministic');
  });

  test('reports a client that keeps state between runs, and does not pass', async () => {
    const junit = join(store.path, 'junit.xml');
    const { code, stdout } = await simulateCommand('drifts', '--seeds', '1', '--junit', junit);
    expect(stdout).toMatch(
      /^not deterministic {2}seed 1: two runs differ at event \d+.*\n {2}first run: .*\n {2}second/,
    );
    expect(stdout).not.toContain('npx faultline');
    expect(code).toBe(2);
    expect(readFileSync(junit, 'utf8')).toContain('two runs differ at event');
  });

  test("keeps a refusal's message and exit code, and names the seed", async () => {
    const { code, stderr } = await simulateCommand('spawns', '--seeds', '3..8', '--jobs', '2');
    expect(stderr).toMatch(
      /^faultline: seed 3: cannot simulate: n1 .*server\.mjs:\d+; .*use faultline run --config \S+ --system \S+ --workload \S+ --environment local\n$/,
    );
    expect(code).toBe(64);
  });

  test('runs a client that first loads an addon in connect', async () => {
    const { code, stdout, stderr } = await simulateCommand('addon', '--seeds', '1..2', '--jobs', '1');
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/^note {2}seed 1: a client loads a native addon .*may not replay exactly$/m);
  });

  test('shrinks a failure to a run that replays with the same digest, on any number of threads', async () => {
    const { shrunk } = JSON.parse((await simulateCommand('forgets', '--seeds', '1', '--jobs', '2', '--json')).stdout);
    const serial = JSON.parse((await simulateCommand('forgets', '--seeds', '1', '--jobs', '1', '--json')).stdout);
    expect(serial.shrunk).toEqual({ ...shrunk, replay: expect.any(String) });
    expect(shrunk.to.operations).toBeLessThan(10);
    const directory = /^npx faultline replay (\S+)/.exec(shrunk.replay)![1]!;
    const { stdout } = await faultline('replay', directory, '--config', config, '--store', store.path, '--json');
    expect(JSON.parse(stdout)).toMatchObject([{ violations: 1, digest: shrunk.digest }]);
  });

  test('replays a seed of a swarm', nightly, async () => {
    const { stdout } = await faultline('replay', '2', '--swarm', '--system', 'correct', '--times', '2', ...common);
    expect(stdout).toMatch(/the same history each time\ndigest {2}[0-9a-f]{16}\n/);
  });
});

describe('simulate()', () => {
  const options = { workload: 'register', timeLimit: '3s', rate: 100, store: store.path };

  test('gives an inline system the digest that the named one has in threads', nightly, async () => {
    const named = await simulate({ ...options, system: 'correct', config, seeds: '1..3', jobs: 2 });
    const inline = await simulate({ ...options, system: systemNamed(defineSystem, 'correct'), seeds: 3 });
    expect(inline).toPass();
    expect(inline).toMatchObject({ seeds: 3, failures: [], digest: named.digest });
  });

  test('reports a crash with its seed, and explains it', async () => {
    const result = await simulate({ ...options, system: systemNamed(defineSystem, 'crashes'), seeds: 5 });
    expect(result.failures).toMatchObject([{ seed: 1, replay: expect.stringContaining('--seed 1') }]);
    expect(result.shrunk?.replay).toContain('faultline replay');
    expect(() => expect(result).toPass()).toThrow(/seed 1: .*the third write[\s\S]*Smallest failing run/);
  });

  test('ends a seed at its crash, and reports that shrinking stopped at its limit', async () => {
    const system = systemNamed(defineSystem, 'crashes');
    const { shrunk, explanation } = await simulate({ ...options, system, timeLimit: '1m', seeds: 1, shrinkRuns: 2 });
    expect(shrunk?.stoppedEarly).toBe('run-limit');
    expect(explanation).toMatch(
      /raise --shrink-runs.\nPartly shrunk run: .* had 0 faults, \d\d? operations; shrunk in 2 runs/,
    );
    expect(explanation).not.toMatch(/smallest|coverage/i);
  });

  test('rejects invalid options', async () => {
    await expect(simulate({ ...options, system: 'raft-kv', seeds: 0 })).rejects.toThrow('seeds: expected an integer');
    await expect(simulate({ system: 'raft-kv', seeds: 1 })).rejects.toThrow('missing workload');
  });
});
