import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { configuredDockerHost, isRemoteHost } from '../../../../harness/environments/engine/context.ts';
import { engine } from '../../../../harness/environments/engine/engine.ts';

const home = mkdtempSync(join(tmpdir(), 'faultline-test-'));
afterAll(() => rmSync(home, { recursive: true }));

test('the engine comes from DOCKER_HOST, then the context, then the default', () => {
  expect(configuredDockerHost({}, home)).toBeUndefined();
  const socket = 'unix:///run/user/1000/docker.sock';
  const meta = join(home, '.docker/contexts/meta', createHash('sha256').update('rootless').digest('hex'));
  mkdirSync(meta, { recursive: true });
  writeFileSync(join(meta, 'meta.json'), JSON.stringify({ Name: 'rootless', Endpoints: { docker: { Host: socket } } }));
  expect(configuredDockerHost({ DOCKER_CONTEXT: 'rootless' }, home)).toBe(socket);
  writeFileSync(join(home, '.docker/config.json'), '{"currentContext": "rootless"}');
  expect(configuredDockerHost({}, home)).toBe(socket);
  expect(configuredDockerHost({ DOCKER_CONTEXT: 'default' }, home)).toBeUndefined();
  expect(configuredDockerHost({ DOCKER_HOST: 'tcp://127.0.0.1:2375' }, home)).toBe('tcp://127.0.0.1:2375');
});

test.each([
  ['unix:///var/run/docker.sock', false],
  ['tcp://localhost:2375', false],
  ['127.0.0.1:2375', false],
  ['tcp://10.0.0.7:2376', true],
  ['ssh://me@builder', true],
  ['ssh://me@localhost', false],
])('%s is remote: %s', (host, isRemote) => {
  expect(isRemoteHost(host)).toBe(isRemote);
});

test('connects to the engine of a context, including over TCP', async () => {
  const asked: string[] = [];
  const server = createServer(({ url }, response) => {
    asked.push(url!);
    response.end('OK');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const meta = join(home, 'tcp/contexts/meta', createHash('sha256').update('tunnel').digest('hex'));
  mkdirSync(meta, { recursive: true });
  const host = `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`;
  writeFileSync(join(meta, 'meta.json'), JSON.stringify({ Endpoints: { docker: { Host: host } } }));
  const environment = { DOCKER_HOST: '', DOCKER_CONFIG: join(home, 'tcp'), DOCKER_CONTEXT: 'tunnel' };
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  try {
    await engine();
    expect(asked).toEqual([expect.stringContaining('_ping')]);
  } finally {
    vi.unstubAllEnvs();
    server.close();
  }
});
