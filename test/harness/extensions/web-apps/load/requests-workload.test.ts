import { expect, test } from 'vitest';
import { withRequestsOf } from '../../../../../harness/extensions/web-apps/load/requests-workload.ts';
import { drive } from '../../../../../harness/run/clients/workers.ts';
import { randomFrom } from '../../../../../harness/support/random.ts';
import { sleep } from '../../../../../harness/support/time.ts';
import { limit, stagger } from '../../../../../harness/workloads/generator/combinators.ts';
import type { Generator } from '../../../../../harness/workloads/generator/generator.ts';
import type { Application, RequestChoice } from '../../../../../system-under-test/contract/application.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

const workloadOf = (...requests: object[]) =>
  withRequestsOf({
    requests: requests.map((request) => ({ weight: 1, retries: 0, needs: [], ...request })),
  } as unknown as Application);

/** `errorOf` returns nothing for a success. */
async function sent(generator: Generator, errorOf = (_f: string, _node?: string): string | undefined => undefined) {
  const time = new VirtualTime();
  const all: (RequestChoice & { f: string; node: string | undefined; ns: number })[] = [];
  await time.run(
    drive({
      generator,
      time,
      workers: 4,
      processes: [0, 1, 2, 3],
      random: randomFrom(1, 'load'),
      signal: new AbortController().signal,
      async perform(_worker, _process, { f, node, value }) {
        all.push({ f, node, ns: time.nowNs(), ...(value as RequestChoice) });
        await sleep(time, 1);
        const error = errorOf(f, node);
        return error === undefined
          ? { type: 'ok', node: 'a' }
          : { type: error === 'timeout' ? 'info' : 'fail', error, node: 'a' };
      },
    }),
  );
  return all;
}

test('follows the weights and the rate, and starts pairs together', async () => {
  const workload = workloadOf({ name: 'rare' }, { name: 'common', weight: 3 });
  const all = await sent(limit(2000, stagger(100, workload.load())));
  expect(all.filter(({ f }) => f === 'common').length / all.length).toBeCloseTo(0.75, 1);
  expect(all.length / (all.at(-1)!.ns / 1e9) / 100).toBeCloseTo(1, 1);
  const pairs = [...Map.groupBy(all.slice(0, -1), ({ group }) => group)].filter(([group]) => group !== undefined);
  expect(pairs.length).toBeGreaterThan(200);
  expect(pairs.filter(([, pair]) => new Set(pair.map(({ ns }) => ns)).size > 1)).toEqual([]);
  expect(new Set(all.map(({ seed }) => seed)).size).toBe(all.length);
});

test('sends a request only after those that it needs have succeeded', async () => {
  const workload = workloadOf({ name: 'book' }, { name: 'cancel', needs: ['book'] });
  const names = async (error?: string) =>
    new Set((await sent(limit(50, workload.load()), () => error)).map(({ f }) => f));
  expect(await names('HTTP 409')).toEqual(new Set(['book']));
  expect(await names()).toEqual(new Set(['book', 'cancel']));
});

test.each([
  ['timeout', [undefined, 1, 2]],
  ['refused', [undefined, 1, 2]],
  ['HTTP 409', [undefined]],
])('after %s, the attempts are %j', async (error, attempts) => {
  const all = await sent(limit(50, workloadOf({ name: 'book', retries: 2 }).load()), () => error);
  expect(all.filter(({ seed }) => seed === all[0]!.seed).map(({ retry }) => retry)).toEqual(attempts);
});

test('finally tries each node until it answers', async () => {
  const errors: Record<string, string> = { refusing: 'HTTP 409', down: 'refused' };
  const all = await sent(
    workloadOf({ name: 'book' }).final(['up', 'refusing', 'down'], []),
    (_, node) => errors[node!],
  );
  const tries = Array.from(
    Map.groupBy(all, ({ node }) => node),
    ([node, own]) => [node, own.length],
  );
  expect(Object.fromEntries(tries)).toEqual({ up: 1, refusing: 1, down: 40 });
});
