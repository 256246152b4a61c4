import { chownSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Command } from '../../../system-under-test/contract/nodes.ts';
import type { UserIds } from '../../support/os-user.ts';

/**
 * Writes the files of one node's commands. A file is written again only if its text has changed, because some programs,
 * such as Redis Sentinel, keep their state in their configuration file.
 */
export class ConfigFiles {
  readonly #written = new Map<string, string>();

  write({ files = {} }: Pick<Command, 'files'>, owner?: UserIds, isPublic = false): void {
    for (const [path, text] of Object.entries(files)) {
      if (this.#written.get(path) === text) continue;
      const firstCreated = mkdirSync(dirname(path), { recursive: true, mode: isPublic ? 0o755 : 0o700 });
      // The files may hold secrets, and many servers refuse a key that others can read.
      writeFileSync(path, text, { mode: isPublic ? 0o644 : 0o600 });
      this.#written.set(path, text);
      if (owner === undefined) continue;
      for (let created = path; created.startsWith(firstCreated ?? path); created = dirname(created))
        chownSync(created, owner.uid, owner.gid);
    }
  }

  /** A command may name the directory without having files, as the place for a socket. */
  createDirectory(path: string, owner?: UserIds, isPublic = false): void {
    const isNew = mkdirSync(path, { recursive: true, mode: isPublic ? 0o755 : 0o700 }) !== undefined;
    if (isNew && owner !== undefined) chownSync(path, owner.uid, owner.gid);
  }

  /** A node that has lost its data gets its original files. */
  reset(): void {
    this.#written.clear();
  }
}
