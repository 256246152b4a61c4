import { describe, expect, test } from 'vitest';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { Operation } from '../../../../system-under-test/contract/operation.ts';
import { chunkStore } from '../../../../system-under-test/reference/chunk-store/system.ts';
import { nodes, type RunningNodes, withCluster } from '../../../harness/environments/with-cluster.ts';

const withStore = (work: (store: RunningNodes) => Promise<void>, options: Readonly<Record<string, string>> = {}) =>
  withCluster(chunkStore.configured!(options), work, options);

const write = (key: string, value: Json): Operation => ({ f: 'write', key, value });
const read = (key: string): Operation => ({ f: 'read', key });
const text = 'a value of many chunks, with ünusual 𝓉ext';

describe.each(['immutable', 'leased'])('%s chunks', (chunks) => {
  const options = { chunks };

  test('a value of any number of chunks reads back unchanged on every node', () =>
    withStore(async ({ perform }) => {
      expect(await perform(read('f'))).toMatchObject({ kind: 'ok', value: null });
      expect(await perform(write('f', text))).toMatchObject({ kind: 'ok' });
      for (const node of nodes) expect(await perform(read('f'), node)).toMatchObject({ kind: 'ok', value: text });
      expect(await perform({ f: 'cas', key: 'f', value: ['other', 1] })).toMatchObject({ kind: 'ok', result: false });
      expect(await perform({ f: 'cas', key: 'f', value: [text, 1] })).toMatchObject({ kind: 'ok', result: true });
      expect(await perform(read('f'))).toMatchObject({ kind: 'ok', value: 1 });
    }, options));

  test('files survive the loss of two of five disks, and of two more once the first are restored', () =>
    withStore(async ({ perform, cluster, sleep }) => {
      await perform(write('f', text));
      for (const lost of [
        ['n1', 'n2'],
        ['n3', 'n4'],
      ]) {
        for (const node of lost) await cluster.dataLoss!.destroy(node);
        await expect(cluster.dataLoss!.destroy('n5')).rejects.toThrow();
        await Promise.all(lost.map((node) => cluster.processes!.start(node)));
        for (let tries = 0; (await cluster.dataLoss!.missing()).length > 0 && tries < 50; tries++) await sleep(100);
        expect(await perform(read('f'), 'n5')).toMatchObject({ kind: 'ok', value: text });
      }
      expect(await cluster.dataLoss!.missing()).toEqual([]);
      expect(await perform(read('f'))).toMatchObject({ kind: 'ok', value: text });
    }, options));
});

test('no write waits for nodes that can send but not receive', () =>
  withStore(async ({ perform, cluster, sleep }) => {
    const deaf = ['n4', 'n5'];
    await cluster.partitioning!.cut(
      deaf.flatMap((to) => nodes.filter((from) => from !== to).map((from) => ({ from, to }))),
    );
    await sleep(3000);
    for (let file = 0; file < 10; file++) expect(await perform(write(`f${file}`, text))).toMatchObject({ kind: 'ok' });
  }));

test('a late commit fails definitely', () =>
  withStore(
    async ({ perform, sleep }) => {
      const begun = await perform({ f: 'ask', key: 'begin', value: { length: 1 } });
      const { version, parts } = (begun as { value: { version: number; parts: Json } }).value;
      await sleep(2000);
      const commit = { f: 'ask', key: 'commit', value: { file: 'f', version, parts } };
      expect(await perform(commit)).toMatchObject({ kind: 'fail', error: expect.stringContaining('write-revoked') });
      expect(await perform(read('f'))).toMatchObject({ kind: 'ok', value: null });
    },
    { 'write-timeout-ms': '500' },
  ));

test('a drained node holds no chunk, and nothing is lost', () =>
  withStore(async ({ perform, cluster }) => {
    await perform(write('f', text));
    expect(await cluster.administration!.carryOut('drain', 0)).toContain('chunks of n1 were moved');
    const found = await perform({ f: 'ask', key: 'find', value: { file: 'f' } });
    expect(JSON.stringify(found)).not.toContain('n1/');
    expect(await perform(read('f'))).toMatchObject({ kind: 'ok', value: text });
  }));

test.each([
  ['begin', { length: 0 }, '"length" must be a whole number'],
  ['store', { chunks: 1, copies: 1 }, '"chunks" must be a list'],
  [
    'store',
    { chunks: [{ file: 'f', part: 0, version: 1, volume: 'n9/a', data: '1', checksum: 1 }], copies: 1 },
    'there is no volume n9/a',
  ],
  ['commit', { file: 'f', version: 1, parts: [1] }, '"parts" must list the volumes'],
  ['find', { file: 'f', at: 1 }, 'unknown field "at"'],
  ['release', { node: 'n9' }, 'there is no node n9'],
  ['rename', {}, 'unknown operation "rename"'],
])('%s %j is refused: %s', (key, value, why) =>
  withStore(async ({ perform }) => {
    expect(await perform({ f: 'ask', key, value })).toMatchObject({
      kind: 'fail',
      error: expect.stringContaining(why),
    });
  }),
);
