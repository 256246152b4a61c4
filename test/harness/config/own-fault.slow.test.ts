import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { launcher, temporaryStore } from '../../support/command-line.ts';

const root = join(import.meta.dirname, '../../..');
const place = temporaryStore();
afterAll(() => place.remove());

/** A single-node store with a switch that slows it down. */
const server = `
import { createServer } from 'node:http';
const [host, port] = process.argv.slice(2);
const values = new Map([['/admin/slow', '0']]);
createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (request.method === 'PUT') values.set(request.url, body);
  const delayMs = request.url.startsWith('/admin') ? 0 : Number(values.get('/admin/slow'));
  const answer = values.get(request.url) ?? 'null';
  setTimeout(() => response.end(answer), delayMs);
}).listen(Number(port), host);
`;
const store = `
import { defineSystem } from 'faultline';
export const store = defineSystem({
  name: 'my-store',
  start: ({ host, port }) => [process.execPath, 'server.mjs', host, port],
  connect: ({ host, port }) => \`http://\${host}:\${port}\`,
  operations: {
    read: async (url, { key }) => (await fetch(\`\${url}/\${key}\`)).json(),
    write: (url, { key, value }) => fetch(\`\${url}/\${key}\`, { method: 'PUT', body: JSON.stringify(value) }),
  },
});
`;

const faultline = (...args: string[]): Promise<readonly [code: number, output: string]> =>
  new Promise((resolve) => {
    execFile(process.execPath, [launcher, ...args], { cwd: place.path }, (error, stdout, stderr) =>
      resolve([Number(error?.code ?? 0), stdout + stderr]),
    );
  });
const run = (nemesis: string) =>
  faultline(
    'run',
    ...['--system', 'my-store', '--workload', 'register', '--nemesis', nemesis, '--nodes', '1'],
    '--time-limit',
    '3s',
  );

describe('the fault of the manual', () => {
  beforeAll(() => {
    const manual = readFileSync(join(root, 'docs/guide/typescript.md'), 'utf8');
    const [, example] = /## defineFault[\s\S]*?```ts\n([\s\S]*?)```/.exec(manual)!;
    writeFileSync(join(place.path, 'faultline.config.ts'), example!);
    writeFileSync(join(place.path, 'store.ts'), store);
    writeFileSync(join(place.path, 'server.mjs'), server);
  });

  test('is known by name like a built-in fault', async () => {
    expect((await faultline('list', 'faults'))[1]).toMatch(/^slow-queries +every query takes 50 ms longer/m);
    expect((await run('slow-querys'))[1]).toContain("unknown fault 'slow-querys': did you mean 'slow-queries'?");
  });

  test('takes effect in a run, which cannot be replayed', async () => {
    const [code, output] = await run('slow-queries');
    expect([code, output]).toEqual([0, expect.stringMatching(/^slow-queries +(\d+) of \1 injections proven/m)]);
    const runs = join(place.path, 'store/my-store-register-slow-queries');
    const [again, replayOutput] = await faultline('replay', join(runs, readdirSync(runs)[0]!));
    expect([again, replayOutput.replaceAll(/\s+/g, ' ')]).toEqual([
      2,
      expect.stringContaining('a replay cannot repeat a fault defined in a config file'),
    ]);
  });
});
