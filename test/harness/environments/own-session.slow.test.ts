import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { canIdentifySocketOwners } from '../../../harness/environments/network/socket-owners.ts';
import { cleanUpRun, liveDirectoryOf } from '../../../harness/environments/processes/live-registry.ts';
import { readLive } from '../../../harness/environments/processes/read-live.ts';
import { server, startServers, statusQueries } from './two-servers.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

/** `script` starts "$@". */
function start(script: string) {
  const words = `'${server}', '{{host}}', '{{clientPort}}', '{{peerPort}}', '{{nodes[0].peer}}'`;
  return startServers(directory, `{ command: [sh, -c, '${script}', ${directory}, '${process.execPath}', ${words}] }`);
}

/** Finds processes by this test's directory, which appears in the command line of everything it started. */
const leftBehind = (): string =>
  execFileSync('ps', ['-eo', 'pid=,stat=,args='], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.includes(server) && line.includes(directory))
    .join('\n');

describe.runIf(canIdentifySocketOwners)('a server in its own session', () => {
  test.each([
    ['beside its start script', 'setsid "$@" "$0" & wait'],
    ['without the environment of its parent', 'env -i setsid "$@" "$0" & wait'],
    ['whose parents have ended', '(setsid sh -c "\\"\\$@\\" & exit" sh "$@" "$0" &); exec sleep 600'],
  ])('%s is partitioned, paused, killed and stopped with its node', async (_, script) => {
    const running = await start(script);
    try {
      const { partitioning, processes } = running.cluster;
      const { ask, until } = statusQueries(running);
      await until('n2', 404);
      await partitioning!.cut([{ from: 'n2', to: 'n1' }]);
      expect(await ask('n1')).toBe(404);
      expect(await ask('n2')).not.toBe(404);
      await partitioning!.cut([]);
      await until('n2', 404);
      await processes!.pause('n1');
      expect(await ask('n1')).not.toBe(404);
      await processes!.resume('n1');
      await until('n1', 404);
      await processes!.kill('n1');
      expect(await ask('n1')).not.toBe(404);
      await processes!.start('n1');
      await until('n1', 404);
      expect(leftBehind()).not.toBe('');
    } finally {
      await running.stop();
    }
    expect(leftBehind()).toBe('');
  });

  test('is rejected if it hides its ancestry, since no fault would reach it', async () => {
    await expect(start('(env -i setsid "$@" "$0" &); exec sleep 600')).rejects.toThrow(
      /is served by process \d+, which is outside the node's process tree/,
    );
    // The guard's tracer ends it.
    await expect.poll(leftBehind, { timeout: 60_000 }).toBe('');
  });

  test.each(['', 'env -i '])('exits when the harness is killed: %ssetsid', async (hiding) => {
    const running = await start(`${hiding}setsid "$@" "$0" & wait`);
    const { path, run } = readLive(liveDirectoryOf(directory)).find((file) => file.kind === 'run')!;
    expect(leftBehind()).not.toBe('');
    cleanUpRun(path, run);
    expect(leftBehind()).toBe('');
    await running.stop();
  });
});
