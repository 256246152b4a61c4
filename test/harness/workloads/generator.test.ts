import { describe, expect, test } from 'vitest';
import type { ClientResult } from '../../../harness/client/client.ts';
import { drive } from '../../../harness/run/clients/workers.ts';
import { randomFrom } from '../../../harness/support/random.ts';
import { nsPerSecond } from '../../../harness/support/time.ts';
import {
  each,
  eachProcess,
  insist,
  limit,
  list,
  mix,
  perKey,
  phases,
  stagger,
  until,
} from '../../../harness/workloads/generator/combinators.ts';
import type { ClientOperation, Generator } from '../../../harness/workloads/generator/generator.ts';
import { withNewClients } from '../../../harness/workloads/generator/new-clients.ts';
import { VirtualTime } from '../../support/virtual-time.ts';

interface Performed {
  readonly worker: number;
  readonly process: number;
  readonly operation: ClientOperation;
  readonly fromNs: number;
  readonly toNs: number;
  readonly result: ClientResult;
}

const ok: ClientResult = { type: 'ok', node: 'n1' };

/** Drives a generator over workers that take `latencyMs` for everything. */
async function performed(
  generator: Generator,
  options: {
    workers?: number;
    latencyMs?: number;
    seed?: number;
    result?: (operation: ClientOperation, count: number) => ClientResult;
  } = {},
): Promise<Performed[]> {
  const time = new VirtualTime();
  const { workers = 3, latencyMs = 5, seed = 1, result = () => ok } = options;
  const all: Performed[] = [];
  let begun = 0;
  const driving = drive({
    generator,
    workers,
    time,
    random: randomFrom(seed, 'test'),
    processes: Array.from({ length: workers }, (_, i) => i),
    signal: new AbortController().signal,
    perform(worker, process, operation) {
      const fromNs = time.nowNs();
      const count = begun++;
      return new Promise((resolve) => {
        time.after(latencyMs, () => {
          const ended = result(operation, count);
          all.push({ worker, process, operation, fromNs, toNs: time.nowNs(), result: ended });
          resolve(ended);
        });
      });
    },
  });
  await time.run(driving);
  return all;
}

const reads = each(() => ({ f: 'read' }));

describe('generators', () => {
  test('until: nothing starts at or after the end, and everything started completes', async () => {
    const all = await performed(until(nsPerSecond, reads), { latencyMs: 7 });
    expect(all.length).toBeGreaterThan(3 * 140);
    expect(Math.max(...all.map(({ fromNs }) => fromNs))).toBeLessThan(nsPerSecond);
  });

  test('limit: emits exactly that many operations', async () => {
    expect(await performed(limit(17, reads))).toHaveLength(17);
  });

  test('stagger: keeps the requested average rate, without bursts to catch up', async () => {
    const all = await performed(until(20 * nsPerSecond, stagger(200, reads)), { workers: 10, latencyMs: 2 });
    expect(all.length).toBeGreaterThan(3700);
    expect(all.length).toBeLessThan(4300);
    const slow = await performed(until(20 * nsPerSecond, stagger(200, reads)), { workers: 1, latencyMs: 50 });
    expect(slow.length).toBeLessThanOrEqual(401);
  });

  test('phases: the second starts when the first has completed', async () => {
    const all = await performed(
      phases([
        limit(10, reads),
        limit(
          5,
          each(() => ({ f: 'write' })),
        ),
      ]),
    );
    const lastRead = Math.max(...all.filter(({ operation }) => operation.f === 'read').map(({ toNs }) => toNs));
    const firstWrite = Math.min(...all.filter(({ operation }) => operation.f === 'write').map(({ fromNs }) => fromNs));
    expect(all).toHaveLength(15);
    expect(firstWrite).toBeGreaterThanOrEqual(lastRead);
  });

  test('list: in order, each once', async () => {
    const all = await performed(list([{ f: 'a' }, { f: 'b' }, { f: 'c' }]), { workers: 1 });
    expect(all.map(({ operation }) => operation.f)).toEqual(['a', 'b', 'c']);
  });

  test('insist: retries a failed operation after a pause, up to its attempts', async () => {
    const operations = ['a', 'b', 'c'].map((f) => ({ f }));
    const all = await performed(insist(operations, { attempts: 4, restMs: 100 }), {
      workers: 2,
      result: ({ f }, count) =>
        f === 'c' || (f === 'b' && count < 4) ? { type: 'fail', error: 'no', node: 'n1' } : ok,
    });
    const tries = (f: string) => all.filter(({ operation }) => operation.f === f);
    expect(tries('a')).toHaveLength(1);
    expect(tries('b').at(-1)!.result.type).toBe('ok');
    expect(tries('c')).toHaveLength(4);
    expect(tries('c')[1]!.fromNs - tries('c')[0]!.fromNs).toBeGreaterThanOrEqual(100e6);
  });

  test('insist: gets every operation through a system that refuses concurrent ones', async () => {
    let generator = insist(
      Array.from({ length: 500 }, (_, key) => ({ f: 'read', key })),
      { attempts: 2, restMs: 100 },
    );
    const served = new Set<unknown>();
    // Each round starts all operations that the generator allows, and serves only the last of them.
    for (let nowNs = 0, isDone = false; !isDone; nowNs += 1e6) {
      const open: ClientOperation[] = [];
      while (open.length < 20) {
        const next = generator.next({ nowNs, free: [open.length] } as never);
        isDone = next.kind === 'done';
        if (next.kind !== 'operation') break;
        open.push(next.operation);
        generator = next.rest;
      }
      for (const operation of open) {
        const type = operation === open.at(-1) ? 'ok' : 'fail';
        if (type === 'ok') served.add(operation.key);
        generator = generator.update({ operation, type } as never);
      }
    }
    expect(served.size).toBe(500);
  });

  test('insist: does not wait for each operation in turn if all are refused', async () => {
    const operations = Array.from({ length: 50 }, (_, key) => ({ f: 'read', key }));
    const all = await performed(insist(operations, { attempts: 5, restMs: 100 }), {
      workers: 50,
      result: () => ({ type: 'fail', error: 'down', node: 'n1' }),
    });
    expect(all).toHaveLength(250);
    expect(new Set(all.map(({ fromNs }) => fromNs)).size).toBeLessThan(12);
  });

  test('mix: draws by weight, and the others continue when one ends', async () => {
    const parts = [
      { weight: 3, generator: each(() => ({ f: 'read' })) },
      {
        weight: 1,
        generator: limit(
          50,
          each(() => ({ f: 'write' })),
        ),
      },
    ];
    const all = await performed(limit(1000, mix(parts)));
    expect(all.filter(({ operation }) => operation.f === 'write')).toHaveLength(50);
    const first = all.slice(0, 100).filter(({ operation }) => operation.f === 'write').length;
    expect(first).toBeGreaterThan(10);
    expect(first).toBeLessThan(45);
  });

  test('perKey: uses few keys at a time, and replaces each after its operations', async () => {
    const start = (number: number) => each(() => ({ f: 'read', key: `k${number}` }));
    const all = await performed(limit(1000, perKey({ active: 3, operationsPerKey: 40, start })));
    const counts = new Map<string, number>();
    for (const { operation } of all)
      counts.set(operation.key as string, (counts.get(operation.key as string) ?? 0) + 1);
    expect(Math.max(...counts.values())).toBe(40);
    expect([...counts.values()].filter((count) => count < 40).length).toBeLessThanOrEqual(3);
  });

  test('eachProcess: a process that takes over after an indeterminate operation starts a new script', async () => {
    const begun: number[] = [];
    const script = (process: number): Generator => {
      begun.push(process);
      return list([{ f: `first of ${process}` }, { f: `second of ${process}` }]);
    };
    const all = await performed(eachProcess(script), {
      workers: 2,
      result: (operation) => (operation.f === 'first of 1' ? { type: 'info', error: 'timeout', node: 'n1' } : ok),
    });
    expect([...new Set(begun)].sort()).toEqual([0, 1, 3]);
    expect(all.map(({ operation }) => operation.f)).toContain('second of 3');
    expect(all.map(({ operation }) => operation.f)).not.toContain('second of 1');
  });

  test("withNewClients: replaces every worker's client once", async () => {
    const script = (process: number): Generator => list([{ f: `first of ${process}` }, { f: `second of ${process}` }]);
    const all = await performed(withNewClients(eachProcess(script)), { workers: 2 });
    expect(all.map(({ process, operation }) => `${operation.f}, by ${process}`).sort()).toEqual([
      ...['first of 2, by 2', 'first of 3, by 3', 'second of 2, by 2', 'second of 3, by 3'],
    ]);
  });

  test('equal seeds give equal operations', async () => {
    const plan = () =>
      limit(
        300,
        stagger(
          500,
          perKey({
            active: 2,
            operationsPerKey: 30,
            start: (n) => each((_, { random }) => ({ f: random() < 0.5 ? 'a' : 'b', key: n })),
          }),
        ),
      );
    const one = await performed(plan(), { seed: 9 });
    const two = await performed(plan(), { seed: 9 });
    const other = await performed(plan(), { seed: 10 });
    expect(two).toEqual(one);
    expect(other).not.toEqual(one);
  });
});

describe('drive', () => {
  test('idle workers take turns', async () => {
    const all = await performed(limit(400, stagger(100, reads)), { workers: 4, latencyMs: 1 });
    for (const worker of [0, 1, 2, 3]) expect(all.filter((one) => one.worker === worker).length).toBeGreaterThan(80);
  });

  test('a process is never reused after an indeterminate operation', async () => {
    const all = await performed(limit(200, reads), {
      workers: 4,
      result: (_, count) => (count % 3 === 0 ? { type: 'info', error: 'timeout', node: 'n1' } : ok),
    });
    for (const worker of [0, 1, 2, 3]) {
      let process = worker;
      for (const one of all.filter((other) => other.worker === worker)) {
        expect(one.process).toBe(process);
        if (one.result.type === 'info') process += 4;
      }
      expect(process).toBeGreaterThan(worker + 4 * 10);
    }
  });

  test('an aborted load starts nothing new and waits for in-flight operations', async () => {
    const time = new VirtualTime();
    const stop = new AbortController();
    let open = 0;
    let begun = 0;
    time.after(100, () => stop.abort());
    await time.run(
      drive({
        generator: reads,
        workers: 5,
        time,
        random: randomFrom(1, 'test'),
        processes: [0, 1, 2, 3, 4],
        signal: stop.signal,
        perform: () => {
          open++;
          begun++;
          expect(time.nowNs()).toBeLessThanOrEqual(100e6);
          return new Promise((resolve) => {
            time.after(30, () => {
              open--;
              resolve(ok);
            });
          });
        },
      }),
    );
    expect(open).toBe(0);
    expect(begun).toBeGreaterThan(10);
  });
});
