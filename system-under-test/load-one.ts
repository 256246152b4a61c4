/** For processes that need one reference system. Importing `catalogue.ts` would double the time of their start. */
import type { System } from './contract/system.ts';

const loaders: Readonly<Record<string, () => Promise<System>>> = {
  balancer: async () => (await import('./reference/balancer/system.ts')).balancer,
  'chunk-store': async () => (await import('./reference/chunk-store/system.ts')).chunkStore,
  ledger: async () => (await import('./reference/ledger/system.ts')).ledger,
  'map-reduce': async () => (await import('./reference/map-reduce/system.ts')).mapReduce,
  paxos: async () => (await import('./reference/paxos/system.ts')).paxos,
  'paxos-kv': async () => (await import('./reference/paxos-kv/system.ts')).paxosKv,
  'pn-counter': async () => (await import('./reference/pn-counter/system.ts')).pnCounter,
  'raft-kv': async () => (await import('./reference/raft-kv/system.ts')).raftKv,
  redlock: async () => (await import('./reference/redlock/system.ts')).redlock,
  saga: async () => (await import('./reference/saga/system.ts')).saga,
  'sharded-kv': async () => (await import('./reference/sharded-kv/system.ts')).shardedKv,
  snapshot: async () => (await import('./reference/snapshot/system.ts')).snapshot,
  snowflake: async () => (await import('./reference/snowflake/system.ts')).snowflake,
  tcc: async () => (await import('./reference/tcc/system.ts')).tcc,
  'three-phase-commit': async () => (await import('./reference/three-phase-commit/system.ts')).threePhaseCommit,
  'two-phase-commit': async () => (await import('./reference/two-phase-commit/system.ts')).twoPhaseCommit,
  'vr-kv': async () => (await import('./reference/vr-kv/system.ts')).vrKv,
  'work-queue': async () => (await import('./reference/work-queue/system.ts')).workQueue,
  'zookeeper-lock': async () => (await import('./reference/zookeeper-lock/system.ts')).zookeeperLock,
};

/** Undefined if no reference system has this name. */
export const loadReferenceSystem = async (name: string): Promise<System | undefined> =>
  Object.hasOwn(loaders, name) ? loaders[name]?.() : undefined;
