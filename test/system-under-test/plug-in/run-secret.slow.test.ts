import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { start } from '../../support/command-line.ts';
import { filesWithSecrets } from './leaked-secrets.ts';

const server = `import { createServer } from 'node:http';
createServer((request, response) => {
  console.log(request.url, request.headers.authorization === process.env.PASSWORD ? 'accepted' : 'denied');
  response.end(JSON.stringify({ echo: request.headers.authorization }));
}).listen(process.argv[2], '127.0.0.1');`;

const system = `name: guarded
summary: logs whether requests have its password
start: { command: [node, server.mjs, '{{clientPort}}'], environment: { PASSWORD: '{{secrets.run}}' } }
headers: { authorization: '{{secrets.run}}' }
serves: [acquire, renew, release]
`;

test('clients in their own processes get the secret of the run', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'run-secret-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'guarded.yaml');
  const store = join(folder, 'store');
  writeFileSync(join(folder, 'server.mjs'), server);
  writeFileSync(file, system);
  const load = '--workload lock --nodes 1 --concurrency 2 --time-limit 5m'.split(' ');
  const { child, ended } = start(['run', '--system', file, ...load, '--store', store]);
  const log = () => globSync(join(store, '*/*/n1.log')).map((path) => readFileSync(path, 'utf8'));
  try {
    await expect.poll(() => log().join(), { timeout: 120_000 }).toContain('/v1/acquire accepted');
  } finally {
    child.kill('SIGINT');
    await ended;
  }
  expect(log().join()).not.toContain('denied');
  expect(filesWithSecrets(store)).toEqual([]);
});
