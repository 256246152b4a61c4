import { expect, test } from 'vitest';
import { MaelstromCluster } from '../../../../../harness/extensions/maelstrom/environment/cluster.ts';
import { Simulation } from '../../../../../harness/extensions/simulation/simulator/core/simulation.ts';
import { sleep } from '../../../../../harness/support/time.ts';

/** One node that answers `init`, on a host whose backlog the test controls. */
async function started() {
  const time = new Simulation();
  const host = { isBehind: true, printed: [] as string[] };
  const plan = { options: {}, nodes: ['n0'], seed: 1, runDirectory: '', protocol: { client: () => undefined } };
  const cluster = new MaelstromCluster(
    plan as never,
    ({ onOutput }) =>
      ({
        time,
        schedule: (_: number, arrive: () => void) => arrive(),
        overheadMs: () => 0,
        start: async (_: string, onSpawn: () => void) => onSpawn(),
        state: () => 'running',
        print: (line: string) => host.printed.push(line),
        canWrite: () => true,
        hasBacklog: () => host.isBehind,
        write(src: string, text: string) {
          const body = { type: 'init_ok', in_reply_to: 1 };
          onOutput(src, `${JSON.stringify({ src, dest: JSON.parse(text).src, body })}\n`);
        },
      }) as never,
  );
  await cluster.start();
  const isReady = async () => (await cluster.status('n0')) !== undefined;
  return { cluster, host, isReady, wait: (ms: number) => time.drive(sleep(time, ms)) };
}

test('a backlog delays the recovery after the load, but not the start', async () => {
  const { cluster, host, isReady } = await started();
  expect(await isReady()).toBe(true);
  cluster.client(0);
  expect(await isReady()).toBe(false);
  host.isBehind = false;
  expect(await isReady()).toBe(true);
});

test('nodes that never catch up still recover, with a warning', async () => {
  const { cluster, host, isReady, wait } = await started();
  cluster.client(0);
  await wait(60_000);
  expect(await isReady()).toBe(false);
  await wait(10_000);
  expect([await isReady(), await isReady()]).toEqual([true, true]);
  expect(host.printed).toEqual([expect.stringContaining('messages are still queued')]);
});
