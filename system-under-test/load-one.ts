/** Loads a reference system by its name. `catalogue.ts` imports all of them, which only lists and tests need. */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { System } from './contract/system.ts';

/** The bundler makes an entry point of each of these URLs. */
const modules: Readonly<Record<string, URL>> = {
  'raft-kv': new URL('./reference/raft-kv/system.ts', import.meta.url),
  'paxos-kv': new URL('./reference/paxos-kv/system.ts', import.meta.url),
  'vr-kv': new URL('./reference/vr-kv/system.ts', import.meta.url),
  paxos: new URL('./reference/paxos/system.ts', import.meta.url),
  'pn-counter': new URL('./reference/pn-counter/system.ts', import.meta.url),
  snowflake: new URL('./reference/snowflake/system.ts', import.meta.url),
  redlock: new URL('./reference/redlock/system.ts', import.meta.url),
  'sharded-kv': new URL('./reference/sharded-kv/system.ts', import.meta.url),
  'zookeeper-lock': new URL('./reference/zookeeper-lock/system.ts', import.meta.url),
  'chunk-store': new URL('./reference/chunk-store/system.ts', import.meta.url),
  snapshot: new URL('./reference/snapshot/system.ts', import.meta.url),
  saga: new URL('./reference/saga/system.ts', import.meta.url),
  ledger: new URL('./reference/ledger/system.ts', import.meta.url),
  'map-reduce': new URL('./reference/map-reduce/system.ts', import.meta.url),
  tcc: new URL('./reference/tcc/system.ts', import.meta.url),
  balancer: new URL('./reference/balancer/system.ts', import.meta.url),
  'two-phase-commit': new URL('./reference/two-phase-commit/system.ts', import.meta.url),
  'three-phase-commit': new URL('./reference/three-phase-commit/system.ts', import.meta.url),
  'work-queue': new URL('./reference/work-queue/system.ts', import.meta.url),
};

export const referenceNames: readonly string[] = Object.keys(modules);

export const isReference = (name: string): boolean => Object.hasOwn(modules, name);

const require = createRequire(import.meta.url);

/** Undefined if no reference system has this name. It is synchronous, because planning a run is. */
export function loadReferenceSystem(name: string): System | undefined {
  if (!isReference(name)) return undefined;
  const exported: Readonly<Record<string, System>> = require(fileURLToPath(modules[name]!));
  return Object.values(exported).find((system) => system.name === name);
}
