import { createRequire } from 'node:module';
import { basename, dirname } from 'node:path';
import { outsideSimulation } from '../current.ts';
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

function describeLoad(file: string): string {
  const owner = ownerOf(file);
  return `loads a native addon (${basename(file)}${owner ? ` of ${owner}` : ''})`;
}

/** The program may catch this refusal, since many packages fall back to JavaScript if their addon does not load. */
export function refuseAddon(process: SimulatedProcess, file: string): never {
  const advice = replacements.find(([pattern]) => pattern.test(ownerOf(file) ?? ''))?.[1];
  const refusal = new Refusal(process.name, describeLoad(file), undefined, advice);
  process.softRefusal = refusal;
  process.log(`${refusal.message}\n`);
  throw refusal;
}

/** Returns the exports of an addon. Only clients may load one that the simulation cannot control. */
export function loadAddon(process: SimulatedProcess, file: string, builtin: (name: string) => unknown): unknown {
  const files = ownerOf(file) === 'better-sqlite3' ? descriptorsOf(builtin('fs')) : undefined;
  if (files !== undefined) return betterSqliteAddonOf(files, file);
  if (!process.loadsAddons) return refuseAddon(process, file);
  process.noteUnseeded(describeLoad(file));
  // An addon cannot be unloaded, so all seeds of a thread share one instance.
  return outsideSimulation(() => createRequire(file)(file));
}
