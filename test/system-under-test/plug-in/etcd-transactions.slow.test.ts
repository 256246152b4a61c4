import { expect, test } from 'vitest';
import { judge } from '../../../checkers/checker.ts';
import { readHistory } from '../../../checkers/history/format.ts';
import { pass } from '../../../checkers/verdict.ts';
import { Client } from '../../../harness/client/client.ts';
import { DirectPerformer } from '../../../harness/client/performer.ts';
import type { Reply, Transport } from '../../../harness/client/transport.ts';
import { systemNamed } from '../../../harness/config/systems.ts';
import { drive } from '../../../harness/run/clients/workers.ts';
import { Recorder } from '../../../harness/run/recording/recorder.ts';
import { randomFrom } from '../../../harness/support/random.ts';
import { nsPerSecond } from '../../../harness/support/time.ts';
import { workloadNamed } from '../../../harness/workloads/catalogue.ts';
import { stagger, until } from '../../../harness/workloads/generator/combinators.ts';
import type { Json } from '../../../system-under-test/contract/json.ts';
import { VirtualTime } from '../../support/virtual-time.ts';

/** A fake of the parts of etcd that etcd.yaml needs for transactions. Requests are executed serially. */
class Store {
  readonly #held = new Map<string, Readonly<Record<string, Json>>>();
  #revision = 1;

  txn({ compare = [], success }: Txn): Json {
    if (compare.some(({ key, modRevision }) => modRevision !== (this.#held.get(key)?.mod_revision ?? '0'))) return {};
    const revision = String(++this.#revision);
    const responses = success.map(({ requestRange, requestPut }) => {
      if (requestPut !== undefined) {
        this.#held.set(requestPut.key, { ...requestPut, mod_revision: revision });
        return { response_put: {} };
      }
      const found = this.#held.get(requestRange!.key);
      return { response_range: found === undefined ? {} : { kvs: [found], count: '1' } };
    });
    return { succeeded: true, responses };
  }
}

interface Txn {
  readonly compare?: readonly { readonly key: string; readonly target: 'MOD'; readonly modRevision: string }[];
  readonly success: readonly {
    readonly requestRange?: { readonly key: string };
    readonly requestPut?: { readonly key: string; readonly value: string };
  }[];
}

/**
 * Runs a workload for three virtual seconds. One response in fifty is lost, whether or not its request was executed.
 */
async function verdictOf(name: string, transactions: string, seed: number) {
  const workload = workloadNamed(name);
  const time = new VirtualTime();
  const random = randomFrom(seed, 'network');
  const store = new Store();
  const wait = () => new Promise<void>((resolve) => time.after(1 + random() * 5, resolve));
  const transport: Transport = {
    async send(_, { path, body }): Promise<Reply> {
      expect(path).toBe('/v3/kv/txn');
      const fate = random();
      await wait();
      const answer = fate < 0.01 ? {} : store.txn(body as unknown as Txn);
      await wait();
      if (fate < 0.02) return { kind: 'info', error: 'timeout', detail: 'timeout' };
      return { kind: 'response', status: 200, headers: {}, body: answer };
    },
    close: async () => undefined,
  };
  const lines: string[] = [];
  const recorder = new Recorder(time, { append: (line) => lines.push(line) }, () => undefined);
  const system = systemNamed('etcd').configured!({ transactions });
  const { timeoutMs, attempts, object } = workload;
  const nodes = ['n1'];
  const performer = new DirectPerformer({ system, nodes, transport, time, pause: async () => undefined });
  const client = { performer, nodes, timeoutMs, attempts, sessions: false, object };
  const load = drive({
    generator: until(3 * nsPerSecond, stagger(300, workload.load())),
    workers: 6,
    time,
    random: randomFrom(seed, 'load'),
    async perform(_, process, operation) {
      recorder.invoke(process, operation);
      const result = await new Client(client).perform(operation);
      recorder.complete(process, operation, result);
      return result;
    },
    processes: [0, 1, 2, 3, 4, 5],
    signal: new AbortController().signal,
  });
  await time.run(load);
  const read = readHistory(`${lines.join('\n')}\n`, { format: 'jsonl' });
  if (read.kind !== 'history') throw new Error(JSON.stringify(read.problems));
  const limits = { timeMs: 1e9, memoryBytes: 1e9, now: () => 0 };
  return judge(workload.checkers(), read.history, limits)[0]!.verdict;
}

const workloads = ['append', 'wr', 'bank', 'multi-register', 'write-skew', 'long-fork'];

test.each(workloads)('transactions of %s are atomic, however their requests interleave', async (name) => {
  expect(await verdictOf(name, 'guarded', 1)).toEqual(pass);
});

test.each([
  ['append', 'lost-update'],
  ['wr', 'lost-update'],
  ['write-skew', 'lost-update'],
  ['bank', 'instead of 0'],
])('without the guard %s shows: %s', async (name, why) => {
  expect(await verdictOf(name, 'unguarded', 1)).toMatchObject({ kind: 'violation', why: expect.stringContaining(why) });
});
