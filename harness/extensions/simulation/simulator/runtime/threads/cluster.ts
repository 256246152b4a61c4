/** A node's `cluster` is Node's own source, evaluated for each process on top of the simulated `fork` and `net`. */
import assert from 'node:assert';
import hostCluster from 'node:cluster';
import { compileFunction } from 'node:vm';
import { currentProcess } from '../current.ts';
import { binding } from '../net/bindings.ts';
import { currentHost } from '../net/host.ts';
import type { SocketHandle } from '../net/socket-handle.ts';
import type { Program } from './program.ts';

type OnHandle = (errno: number, handle: object | null) => void;

interface WorkerSide {
  _setupWorker(): void;
  _getServer(server: object, query: object, done: OnHandle): void;
}

const ownerSymbol = Symbol('server');
const membership = (): { cluster?: WorkerSide } => ({});
const clusterOfWorker = (): WorkerSide | undefined => currentProcess()?.local(membership).cluster;
const compiled = new Map<string, ReturnType<typeof compileFunction>>();

/** What that source needs from Node's other internal modules and bindings. */
const internals: Readonly<Record<string, object>> = {
  'internal/assert': assert,
  'internal/async_hooks': { symbols: { owner_symbol: ownerSymbol } },
  'internal/errors': { codes: { ERR_SOCKET_BAD_PORT: RangeError } },
  'internal/timers': { TIMEOUT_MAX: 2 ** 31 - 1 },
  'internal/util': { kEmptyObject: {} },
  'internal/util/inspector': { isUsingInspector: () => false },
};
const internalBinding = (name: string): object =>
  name === 'errors' ? { exitCodes: { kNoFailure: 0 } } : binding(name);

/** Resolves names such as `SafeMap`, `ObjectKeys` and `ArrayPrototypePush`. */
function primordial(name: string): unknown {
  const [, global, prototype, rest] = /^(?:Safe)?([A-Z][a-z]+)(Prototype)?(.*)/.exec(name)!;
  const holder = prototype ? Reflect.get(globalThis, global!).prototype : Reflect.get(globalThis, global!);
  if (!rest) return holder;
  const member = holder[rest[0]!.toLowerCase() + rest.slice(1)];
  return prototype ? Function.prototype.call.bind(member) : member;
}
const primordials = new Proxy({}, { get: (_, name: string) => primordial(name) });

export function clusterOf({ node, process, builtin }: Pick<Program, 'node' | 'process' | 'builtin'>): object {
  const modules = new Map(Object.entries(internals));
  const require = (id: string): object => {
    if (!id.startsWith('internal/')) return builtin(id) as object;
    // With SCHED_NONE the kernel may pick any worker, so also each in turn.
    if (id === 'internal/cluster/shared_handle') return require('internal/cluster/round_robin_handle');
    if (modules.has(id)) return modules.get(id)!;
    if (!/^internal\/(cluster\/|linkedlist)/.test(id))
      node.refuse(`uses cluster on Node ${process.version}, where it needs ${id}`, 'use Node 24');
    const scope = { module: { exports: {} }, require, process, primordials, internalBinding };
    if (!compiled.has(id)) {
      const source = binding<Record<string, string>>('natives')[id]!;
      compiled.set(id, compileFunction(source, Object.keys(scope), { filename: `node:${id}` }));
    }
    compiled.get(id)!(...Object.values(scope));
    modules.set(id, scope.module.exports);
    return scope.module.exports;
  };
  if (!process.connected || !process.env.NODE_UNIQUE_ID) return require('internal/cluster/primary');
  const cluster = require('internal/cluster/child') as WorkerSide;
  cluster._setupWorker();
  delete process.env.NODE_UNIQUE_ID;
  node.local(membership).cluster = cluster;
  return cluster;
}

/** Makes a worker's stand-in for the listening handle take over the connections that the primary sends. */
function acceptingHandle(standIn: object, server: object): object {
  const handle = Object.assign(Object.create(standIn), { isOfPrimary: true });
  const onconnection = (status: number, { original }: { original: SocketHandle }): void => {
    // The primary goes on to close its own descriptor.
    original.close = () => undefined;
    handle.onconnection(status, original.moveTo(currentHost()!));
  };
  Object.assign(standIn, { [ownerSymbol]: server, onconnection });
  return handle;
}

/** Node's `net` asks the host's `cluster` whether to listen through a primary. */
export function patchCluster(): void {
  const { isPrimary, _getServer: real } = hostCluster as typeof hostCluster & Partial<WorkerSide>;
  const getServer: WorkerSide['_getServer'] = (server, query, done) => {
    const cluster = clusterOfWorker();
    if (cluster === undefined) real!(server, query, done);
    else cluster._getServer(server, query, (errno, handle) => done(errno, handle && acceptingHandle(handle, server)));
  };
  Object.defineProperty(hostCluster, 'isPrimary', {
    get: () => (currentProcess() === undefined ? isPrimary : clusterOfWorker() === undefined),
  });
  // Inherited, because a primary has no such member.
  Reflect.deleteProperty(hostCluster, '_getServer');
  Object.setPrototypeOf(hostCluster, { __proto__: Object.getPrototypeOf(hostCluster), _getServer: getServer });
}
