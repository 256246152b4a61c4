import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { systemNamed } from '../../../../harness/config/systems.ts';
import { LocalClients } from '../../../../harness/environments/processes/clients.ts';
import { realTime } from '../../../../harness/support/real-time.ts';
import { engineFor } from '../../../harness/environments/engine/need-engine.ts';
import { summaryOfRun, temporaryStore } from '../../../support/command-line.ts';
import { nightly } from '../../../support/nightly.ts';
import { needs } from '../../plug-in/need-program.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const load = ['--workload', 'register', '--rate', '60', '--seed', '1', '--store', store.path];
const yaml = ['--system', join(import.meta.dirname, 'sealed.yaml')];

test.concurrent.for([
  ['YAML', [...yaml, '--nemesis', 'kill=300ms+2s']],
  ['YAML, in a container', [...yaml, '--nemesis', 'kill=300ms+2s', '--environment', 'docker']],
  [
    'TypeScript',
    ['--config', join(import.meta.dirname, 'sealed.config.ts'), '--system', 'sealed', '--nemesis', 'kill=300ms+2s'],
  ],
] as const)('%s: a node gets its files and certificates, and is unsealed again', async ([name, words], context) => {
  const { expect } = context;
  needs('openssl')(context);
  if (name.includes('container')) await engineFor(context);
  const { verdict, why, dir: directory } = await summaryOfRun(...words, ...load, '--time-limit', '6s');
  expect(verdict, why).toBe('pass');
  const read = (name: string): string => readFileSync(join(directory, name), 'utf8');
  expect(read('history.jsonl')).toContain('*** may not do that');
  expect(read('n1.log')).toContain('initialized with ***');
  const files = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isFile());
  expect(files.map(({ name }) => name).filter((name) => /(token|key)-0\./.test(read(name)))).toEqual([]);
});

test('a client process gets the saved secrets', async () => {
  const server = createServer((request, response) => response.end(JSON.stringify(request.headers.authorization)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const system = systemNamed(yaml[1]!);
  system.savedSecrets!.save({ token: 'the-token' });
  const plan = {
    system,
    nodes: ['n1'],
    clientProcesses: 1,
    runDirectory: store.path,
    reference: { name: yaml[1], options: {} },
  };
  const addressOf = () => ({ host: '127.0.0.1', port: (server.address() as AddressInfo).port });
  const clients = new LocalClients({
    plan,
    time: realTime(),
    headers: {},
    addressOf,
    addressBook: () => ({}),
  } as never);
  const outcome = await clients
    .client(0)
    .perform({ node: 'n1', operation: { f: 'read', key: 'r1' }, timeoutMs: 30_000 });
  await clients.end();
  server.close();
  // The server returns the header, and only the right value is redacted.
  expect(outcome).toMatchObject({ kind: 'ok', value: '***' });
});

const hasVault = spawnSync('sh', ['-c', 'command -v vault']).status === 0;
if (!hasVault) console.warn('skipped: there is no vault on the PATH (conda-forge package vault)');

test.runIf(hasVault)(
  'the Vault example forms a cluster over TLS, and survives the kill of its leader',
  nightly,
  async () => {
    const system = ['--system', join(import.meta.dirname, '../../../../examples/vault/vault.yaml'), '--nodes', '3'];
    const { verdict, why } = await summaryOfRun(
      ...system,
      ...load,
      '--nemesis',
      'kill:leader=1s+8s',
      '--time-limit',
      '10s',
    );
    expect(verdict, why).toBe('pass');
  },
);
