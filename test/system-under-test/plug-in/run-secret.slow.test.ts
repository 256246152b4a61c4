import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { faultline } from '../../support/command-line.ts';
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
  const [file, store] = [join(folder, 'guarded.yaml'), join(folder, 'store')];
  writeFileSync(join(folder, 'server.mjs'), server);
  writeFileSync(file, system);
  await faultline(
    'run',
    '--system',
    file,
    '--workload',
    'lock',
    '--nodes',
    '1',
    '--concurrency',
    '2',
    '--time-limit',
    '1s',
    '--store',
    store,
  );
  const log = readFileSync(join(store, 'latest/n1.log'), 'utf8');
  expect(log).toContain('/v1/acquire accepted');
  expect(log).not.toContain('denied');
  expect(filesWithSecrets(store)).toEqual([]);
});
