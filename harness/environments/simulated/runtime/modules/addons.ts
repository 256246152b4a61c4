import { basename, dirname } from 'node:path';
import { descriptorsOf } from '../fs/fs-module.ts';
import { Refusal } from '../refusal.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { betterSqliteAddonOf } from '../sqlite/better-sqlite3.ts';
import { packageScopeOf } from './packages.ts';

/** By the name of the package that has the binary, which may include the platform. */
const replacements: readonly (readonly [owner: RegExp, advice: string])[] = [
  [/^(@node-rs\/)?bcrypt/, 'use bcryptjs'],
  [/^(@node-rs\/)?argon2/, 'use argon2id of hash-wasm'],
  [/sqlite3|^@libsql\//, 'use better-sqlite3 or node:sqlite'],
  [/^leveldown$/, 'use memdown if the data need not survive a restart'],
  [/^classic-level$/, 'use memory-level if the data need not survive a restart'],
  [/^(@img\/)?sharp/, 'use jimp'],
];

const ownerOf = (file: string): string | undefined => packageScopeOf(dirname(file))?.name;

/** The program may catch this refusal, since many packages fall back to JavaScript if their addon does not load. */
export function refuseAddon(process: SimulatedProcess, file: string): never {
  const owner = ownerOf(file);
  const what = `loads a native addon (${basename(file)}${owner ? ` of ${owner}` : ''})`;
  const advice = replacements.find(([pattern]) => pattern.test(owner ?? ''))?.[1];
  const refusal = new Refusal(process.name, what, undefined, advice);
  process.softRefusal = refusal;
  process.log(`${refusal.message}\n`);
  throw refusal;
}

/** Returns the exports of an addon that the simulation can control, and refuses any other. */
export function loadAddon(process: SimulatedProcess, file: string, builtin: (name: string) => unknown): unknown {
  const files = ownerOf(file) === 'better-sqlite3' ? descriptorsOf(builtin('fs')) : undefined;
  return files === undefined ? refuseAddon(process, file) : betterSqliteAddonOf(files, file);
}
