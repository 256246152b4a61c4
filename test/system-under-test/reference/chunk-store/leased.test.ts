import { expect, test } from 'vitest';
import { type Change, Copies } from '../../../../system-under-test/reference/chunk-store/leased/copies.ts';
import { LeaseMachine } from '../../../../system-under-test/reference/chunk-store/leased/machine.ts';
import type { LeaseOperation } from '../../../../system-under-test/reference/chunk-store/leased/operation.ts';
import { parseOptions } from '../../../../system-under-test/reference/chunk-store/options.ts';
import { chunkStore } from '../../../../system-under-test/reference/chunk-store/system.ts';
import { nodes, withCluster } from '../../../harness/environments/with-cluster.ts';
import { diskWith } from '../../kit/coordination/disk.ts';

/** The metadata of five nodes, with a function that reports whether an operation took effect. */
function metadata() {
  const machine = new LeaseMachine({
    members: nodes,
    answered: () => undefined,
    heard: () => undefined,
    changed: () => undefined,
    reached: () => undefined,
  });
  const apply = (operation: LeaseOperation): boolean => {
    const before = [machine.chunks, machine.leaseOf('n1')];
    machine.apply({ index: machine.applied + 1, term: 1 }, { operation });
    return machine.chunks !== before[0] || machine.leaseOf('n1') !== before[1];
  };
  const renew = (hears: readonly string[] = nodes, lacks: readonly number[] = []): boolean =>
    apply({ op: 'renew', node: 'n1', hears, lacks });
  const appoint = (heirs: readonly string[], lease: number): boolean =>
    apply({ op: 'appoint', chunk: 0, nodes: heirs, changed: machine.chunks[0]!.changed, lease });
  return { machine, apply, renew, appoint };
}

test('a primary whose lease was renewed in the meantime is not replaced', () => {
  const { machine, renew, appoint } = metadata();
  renew();
  const lease = machine.leaseOf('n1');
  renew();
  expect(appoint(['n2', 'n3', 'n4'], lease)).toBe(false);
  expect(appoint(['n1', 'n3', 'n4'], lease)).toBe(true);
  expect(appoint(['n2', 'n3', 'n4'], machine.leaseOf('n1'))).toBe(true);
});

test('holders are activated unless a later appointment supersedes them', () => {
  const { machine, apply, appoint } = metadata();
  appoint(['n1', 'n3', 'n4'], 0);
  const { version } = machine.chunks[0]!.next!;
  appoint(['n1', 'n3', 'n5'], 0);
  expect(apply({ op: 'activate', chunk: 0, version })).toBe(false);
  expect(apply({ op: 'activate', chunk: 0, version: machine.chunks[0]!.next!.version })).toBe(true);
  expect(machine.chunks[0]!.inForce.nodes).toEqual(['n1', 'n3', 'n5']);
});

test('a primary that has lost its chunk or cannot reach a majority gets no lease', () => {
  const { renew } = metadata();
  expect(renew(nodes, [0])).toBe(false);
  expect(renew(['n1', 'n2'])).toBe(false);
  expect(renew(['n1', 'n2', 'n3'])).toBe(true);
});

test.each([
  [{ chunks: 'moving' }, 'chunks must be one of immutable, leased'],
  [{ 'lease-ms': '50' }, 'lease-ms must be at least 100'],
])('%j is refused: %s', (given, why) => expect(() => parseOptions(given)).toThrow(why));

const change = (value: number, order: Change['entry']['order'], version = 0): Change => ({
  chunk: 0,
  version,
  file: 'f',
  entry: { value, order },
});

test('a change applies only to its own holder set, and never replaces a later one', async () => {
  const records: unknown[] = [];
  const start = () =>
    Copies.start({
      disk: diskWith(records),
      chunks: 1,
      isLost: false,
      fatal: (error) => expect.unreachable(String(error)),
      reached: () => undefined,
    });
  const copies = await start();
  expect(await copies.change(change(2, [1, 2]))).toBe(true);
  expect(await copies.change(change(1, [1, 1]))).toBe(true);
  expect(copies.read(0, 'f')).toBe(2);
  const late = copies.change(change(3, [2, 1]));
  await copies.replace({ chunk: 0, version: 7, files: copies.filesOf(0) });
  expect(await late).toBe(false);
  expect(await copies.change(change(4, [2, 2]))).toBe(false);
  for (const life of [copies, await start()]) expect([life.versionOf(0), life.read(0, 'f')]).toEqual([7, 2]);
});

test('a partitioned primary refuses reads before a new primary accepts changes', () =>
  withCluster(
    chunkStore.configured!({ chunks: 'leased' }),
    async ({ perform, cluster, sleep }) => {
      const ask = (key: string, value: { readonly file: string }, node: string) =>
        perform({ f: 'ask', key, value }, node);
      await perform({ f: 'write', key: 'f', value: 1 });
      const { value: old } = (await ask('locate', { file: 'f' }, 'n1')) as { readonly value: string };
      const others = nodes.filter((node) => node !== old);
      const cut = others.flatMap((other) => [
        { from: old, to: other },
        { from: other, to: old },
      ]);
      await cluster.partitioning!.cut(cut);
      expect(await ask('get', { file: 'f' }, old)).toMatchObject({ kind: 'ok', value: 1 });
      const wrote = async () => (await perform({ f: 'write', key: 'f', value: 2 }, others[0])) as { kind: string };
      for (let tries = 0; (await wrote()).kind !== 'ok'; tries++) {
        expect(tries).toBeLessThan(100);
        await sleep(50);
      }
      expect(await ask('get', { file: 'f' }, old)).toMatchObject({
        kind: 'fail',
        error: expect.stringContaining('not-primary'),
      });
      expect(await perform({ f: 'read', key: 'f' }, old)).toMatchObject({ kind: 'ok', value: 2 });
    },
    { chunks: 'leased' },
  ));
