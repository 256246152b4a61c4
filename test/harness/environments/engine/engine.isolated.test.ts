import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { engine } from '../../../../harness/environments/engine/image.ts';
import { EnvironmentError } from '../../../../harness/support/errors.ts';
import { start } from '../../../support/command-line.ts';

/** The messages that a user without an engine sees. Needs no engine. */
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'faultline-engine-'));
  vi.stubEnv('DOCKER_HOST', `unix://${directory}/docker.sock`);
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

test('no engine: prints one line with the install command, and exits with 3', async () => {
  const { code, stdout, stderr } = await start(['docker', 'build']).ended;
  expect({ code, stdout }).toEqual({ code: 3, stdout: '' });
  expect(stderr).toMatch(/^faultline: no Docker engine is running at .*docker\.sock: .*sudo docker\/engine\.sh .*\n$/);
});

test('no permission: prints the command that grants it', async () => {
  const server = createServer().listen(`${directory}/docker.sock`);
  await new Promise((resolve) => server.once('listening', resolve));
  chmodSync(`${directory}/docker.sock`, 0);
  const root = process.geteuid!() === 0;
  try {
    // Root can connect to any socket.
    if (root) process.seteuid!(65534);
    const refused = engine();
    await expect(refused).rejects.toThrow(EnvironmentError);
    await expect(refused).rejects.toThrow(/^no permission .*: sudo usermod -aG docker "\$USER"/);
  } finally {
    if (root) process.seteuid!(0);
    server.close();
  }
});
