import { get } from 'node:http';
import { createRequire } from 'node:module';
import { json } from 'node:stream/consumers';
import type { defineSystem } from '../../../../../../harness/api/index.ts';

const server = `${import.meta.dirname}/server.mjs`;

/** Unlike modules, the environment outlives a seed. */
function countConnection(): number {
  process.env.CONNECTIONS = String(Number(process.env.CONNECTIONS ?? 0) + 1);
  return Number(process.env.CONNECTIONS);
}

/** Rolldown's parser is a native addon. */
function parsedByAddon(text: string): string {
  const { parseAst } = createRequire(import.meta.url)('rolldown/parseAst');
  return parseAst(JSON.stringify(text)).body[0].expression.value;
}

const request = (url: string): Promise<number | null> =>
  new Promise((resolve, reject) => {
    get(url, (response) => resolve(json(response) as Promise<number | null>)).on('error', reject);
  });

/** The name selects the defect. The client of `drifts` keeps state from one run to the next. */
export const systemNamed = (define: typeof defineSystem, name: string) =>
  define({
    name,
    nodes: 1,
    start: ({ port }) => ['node', server, port, name],
    connect: ({ host, port }) => ({
      url: `http://${name === 'addon' ? parsedByAddon(host) : host}:${port}/`,
      delayMs: name === 'drifts' ? countConnection() : 0,
    }),
    status: async ({ url }) => (await request(url)) === null,
    operations: {
      read: ({ url }, { key }) => request(`${url}?key=${key}`),
      async write({ url, delayMs }, { key, value }) {
        if (delayMs > 0) await new Promise((resolve) => setTimeout(resolve, delayMs));
        await request(`${url}?key=${key}&value=${value}`);
      },
    },
  });
