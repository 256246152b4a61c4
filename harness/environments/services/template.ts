/** Keeps a server's newly initialized files in the user's cache. `initdb` takes ten times as long as unpacking them. */
import { createHash, randomUUID } from 'node:crypto';
import { chmodSync, chownSync, existsSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { userIdsOf } from '../../support/os-user.ts';
import { privateCache } from '../../support/private-cache.ts';
import type { Server } from './drivers/server.ts';
import { osUserOf } from './server-command.ts';

const hashOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16);

/**
 * Copies the archive to `path`, where the server's user can read it. Resolves to false if that fails. The server's
 * script then initializes the files itself, and reports its own errors in the node's log.
 */
export async function copyTemplate(server: Server, program: string, path: string): Promise<boolean> {
  if (server.initialize === undefined) return false;
  if (existsSync(path)) return true;
  try {
    await copyFile(await cachedArchive(server, program), path);
    chmodSync(path, 0o644);
    return true;
  } catch {
    rmSync(path, { force: true });
    return false;
  }
}

async function cachedArchive(server: Server, program: string): Promise<string> {
  const cache = privateCache('databases');
  const { size, ctimeMs } = statSync(program);
  // PostgreSQL imports the machine's locales as collations.
  const { stdout: locales } = await execa('locale', ['-a'], { reject: false });
  const prefix = hashOf(program);
  const name = `${prefix}-${hashOf([size, ctimeMs, locales, server.initialize])}.tar`;
  const archive = join(cache, name);
  if (existsSync(archive)) return archive;
  for (const other of readdirSync(cache))
    if (other.startsWith(prefix) && !other.startsWith(name)) rmSync(join(cache, other), { force: true });
  await writeArchive(server, program, archive);
  return archive;
}

async function writeArchive(server: Server, program: string, archive: string): Promise<void> {
  const user = userIdsOf(osUserOf(server));
  const directory = mkdtempSync(join(tmpdir(), 'faultline-template-'));
  const staging = `${archive}.${randomUUID()}`;
  try {
    if (user !== undefined) chownSync(directory, user.uid, user.gid);
    const script = `set -eu\numask 077\n{ ${server.initialize}\n} >&2\ntar -cf - new`;
    await execa('/bin/sh', ['-c', script], {
      ...user,
      cwd: directory,
      env: { server: program, password: randomUUID() },
      stdout: { file: staging },
      buffer: false,
    });
    renameSync(staging, archive);
  } finally {
    rmSync(staging, { force: true });
    rmSync(directory, { recursive: true, force: true });
  }
}
