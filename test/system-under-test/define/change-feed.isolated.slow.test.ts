import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { defineSystem, simulate } from '../../../harness/api/index.ts';
import { temporaryStore } from '../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const directory = join(import.meta.dirname, '../../../examples/change-feed');
const settings = { workload: 'watch', seeds: 1, jobs: 1, shrink: false, store: store.path };
const system = join(directory, 'change-feed.yaml');

/** The same server, with a TypeScript client. */
const inTypeScript = defineSystem({
  name: 'change-feed',
  nodes: 1,
  directory,
  start: ({ host, port, directory }) => ['node', 'server.mjs', host, port, directory],
  connect: ({ host, port }) => `http://${host}:${port}`,
  status: async (url) => (await fetch(`${url}/health`)).ok,
  operations: {
    async 'feed-put'(url, { key, value }) {
      const response = await fetch(`${url}/items?key=${key}`, { method: 'PUT', body: JSON.stringify({ value }) });
      return ((await response.json()) as { position: number }).position;
    },
    async *'feed-watch'(url, { prefix, after }, { signal }) {
      const headers = after === null ? {} : { 'last-event-id': String(after) };
      const { body } = await fetch(`${url}/events?prefix=${prefix}`, { headers, signal });
      yield { created: true };
      let partial = '';
      for await (const chunk of body!) {
        const blocks = (partial + Buffer.from(chunk).toString()).split('\n\n');
        partial = blocks.pop()!;
        for (const [, id, data] of blocks.map((block) => /^id: (\d+)\ndata: (.*)$/.exec(block)!))
          yield { events: [{ position: Number(id), ...JSON.parse(data!) }] };
      }
    },
  },
});

test('the example loses the changes made while it replays the backlog', async () => {
  const result = await simulate({
    ...settings,
    system,
    nemesis: 'none',
    timeLimit: '2s',
    rate: 100,
    options: { bug: 'replay-then-subscribe' },
  });
  expect(result).toMatchObject({ verdict: 'violation', nondeterministic: [] });
});

test.each([
  ['YAML', system],
  ['TypeScript', inTypeScript],
])('the fixed example passes with kills, deterministically, in %s', async (_, system) => {
  const result = await simulate({ ...settings, system, nemesis: 'kill', timeLimit: '4s' });
  expect(result, result.explanation).toMatchObject({ verdict: 'pass', nondeterministic: [] });
});
