/** Redirects over real sockets. Their rules are tested in test/system-under-test/define/redirects.test.ts. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { systemNamed } from '../../../harness/config/systems.ts';
import { localEnvironment } from '../../../harness/environments/local/local.ts';

/** The key of a read names the address to which n1 redirects it. n2 returns the token that it receives. */
const server = `
import { createServer } from 'node:http';
const [name, port, peer] = process.argv.slice(2);
createServer(({ url, headers }, response) => {
  const key = decodeURIComponent(url.slice(1));
  if (name === 'n2' || key === '') return response.end(JSON.stringify(headers['x-token']));
  response.writeHead(307, { location: 'http://' + (key === 'peer' ? peer : key) + url }).end();
}).listen(port, '127.0.0.1');
`;

const file = `name: redirecting
summary: n1 redirects
start: { command: [node, server.mjs, '{{node}}', '{{clientPort}}', '{{nodes[1].peer}}'] }
headers: { x-token: mine }
operations:
  read:
    request: { path: '/{{$encodeUrlComponent(key)}}' }
    answers: [{ when: status = 200, ok: body }]
`;

test.each([
  ['in the harness', { clientProcesses: 0 }],
  ['in a process, behind proxies', { clientProcesses: 1, proxiesClients: true }],
])('a client %s follows redirects only to nodes, over its own route', async (_, clients) => {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const name = join(directory, 'redirecting.yaml');
  writeFileSync(name, file);
  writeFileSync(join(directory, 'server.mjs'), server);

  let strayConnections = 0;
  const stranger = createServer((_, response) => response.end('1')).on('connection', () => strayConnections++);
  await once(stranger.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void stranger.close());

  const plan = {
    system: systemNamed(name),
    reference: { name, options: {} },
    nodes: ['n1', 'n2'],
    options: {},
    bugs: [],
    seed: 1,
    runDirectory: join(directory, 'run'),
    storeDirectory: directory,
    ...clients,
  };
  const running = await localEnvironment().start(plan, new AbortController().signal);
  const client = running.client(0, 0);
  try {
    const read = (key: string) => client.perform({ node: 'n1', operation: { f: 'read', key }, timeoutMs: 10_000 });
    const { addressOf, partitioning, processes } = running.cluster;
    const served = { kind: 'ok', value: 'mine', servedBy: 'n2' };
    await partitioning!.cut([
      { from: 'n1', to: 'n2' },
      { from: 'n2', to: 'n1' },
    ]);
    expect(await read('peer')).toMatchObject(served);
    expect(await read(`localhost:${addressOf!('n2')!.port}`)).toMatchObject(served);

    const elsewhere = `127.0.0.1:${(stranger.address() as AddressInfo).port}`;
    const error = expect.stringContaining(`redirects to ${elsewhere}, which is not the address of a node`);
    expect(await read(elsewhere)).toMatchObject({ kind: 'info', error });
    expect(strayConnections).toBe(0);

    await processes!.kill('n2');
    expect(await read('peer')).toMatchObject({ kind: 'info', error: 'no-address, after a redirect from n1' });
  } finally {
    await client.close();
    await running.stop();
  }
});
