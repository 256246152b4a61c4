import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { DeliveryQueue } from '../../../../../harness/extensions/maelstrom/environment/delivery-queue.ts';
import { messageOf } from '../../../../../harness/extensions/maelstrom/environment/message.ts';
import { Router } from '../../../../../harness/extensions/maelstrom/environment/router.ts';
import { settingsOf } from '../../../../../harness/extensions/maelstrom/system.ts';
import { Simulation } from '../../../../../harness/extensions/simulation/simulator/core/simulation.ts';
import { sleep } from '../../../../../harness/support/time.ts';

function network(settings = {}, runDirectory = '') {
  const time = new Simulation();
  const arrived: { number: number; ms: number }[] = [];
  const router = new Router({ seed: 1, runDirectory } as never, {
    settings: { ...settingsOf({}), ...settings },
    time,
    schedule: new DeliveryQueue(time).schedule,
    overheadMs: () => 0,
    accepts: ({ dest }) => dest !== 'n9',
    deliver: ({ body }) => arrived.push({ number: body.number as number, ms: time.nowMs() }),
    print: () => undefined,
  });
  const send = (src: string, dest: string, count = 1) => {
    for (let number = 0; number < count; number++) router.send(messageOf(src, dest, { type: 'x', number }));
  };
  return { router, arrived, send, wait: (ms: number) => time.drive(sleep(time, ms)) };
}

const link = [{ from: 'n0', to: 'n1' }];
const isSorted = (arrived: { number: number }[]) => arrived.every(({ number }, at) => number === at);

describe('the router', () => {
  it.each([
    ['constant', 100, 100],
    ['uniform', 100, 200],
    ['exponential', 69, Number.POSITIVE_INFINITY],
  ])('draws %s latencies', async (latencyDistribution, median, max) => {
    const { send, wait, arrived } = network({ latencyMs: 100, latencyDistribution });
    send('n0', 'n1', 2000);
    await wait(5000);
    expect(Math.abs(arrived.reduce((sum, { ms }) => sum + ms, 0) / 2000 - 100)).toBeLessThan(6);
    expect(Math.abs(arrived[1000]!.ms - median)).toBeLessThan(8);
    expect(arrived.at(-1)!.ms).toBeLessThanOrEqual(max);
    expect(isSorted(arrived)).toBe(latencyDistribution === 'constant');
  });

  it('drops what arrives over a cut link, in one direction, and records and counts every message', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'faultline-router-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const { router, send, wait } = network({ latencyMs: 100 }, directory);
    for (const dest of ['n1', 'n9', 'c1', 'lin-kv']) send('n0', dest);
    send('n1', 'n0');
    await wait(50);
    router.links.cut(link);
    await wait(100);
    send('n1', 'n0');
    router.close();
    const journal = readFileSync(join(directory, 'messages.jsonl'), 'utf8').trim().split('\n');
    expect(journal.map((line) => JSON.parse(line)).map(({ dest, fate, endNs }) => [dest, fate, endNs / 1e6])).toEqual([
      ['c1', 'delivered', 0],
      ['n1', 'cut', 100],
      ['n9', 'down', 100],
      ['lin-kv', 'delivered', 100],
      ['n0', 'delivered', 100],
      ['n0', 'in-flight', 150],
    ]);
    expect(router.counts).toEqual({ clients: { sent: 1, received: 1 }, servers: { sent: 5, received: 2 } });
  });

  it.each([
    [{ loss: 0.3 }, 700],
    [{ duplication: 0.3 }, 1300],
    [{ reordering: 0.3 }, 1000],
  ])('applies %o to messages', async (quality, expected) => {
    const { router, send, wait, arrived } = network();
    router.links.shape(link, quality);
    send('n0', 'n1', 1000);
    await wait(2000);
    expect(Math.abs(arrived.length - expected)).toBeLessThan(50);
    expect(isSorted(arrived)).toBe(false);
    router.links.unshape();
    arrived.length = 0;
    send('n0', 'n1', 100);
    expect([arrived.length, isSorted(arrived)]).toEqual([100, true]);
  });
});
