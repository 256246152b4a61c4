/** Distinguishes the sockets of a run on the machine's network from those of other programs. Linux only. */

import { readlinkSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { basename, dirname, join, resolve } from 'node:path';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { realPath, statsOf } from '../../../support/paths.ts';
import { textOf } from '../../../support/process-scan.ts';
import { socketsOf } from '../../network/socket-owners.ts';
import { isWildcard, readSocketTable, tcpListeners } from '../../network/socket-table.ts';
import { ifExists } from '../../tracer/disk/inodes.ts';
import { readSocketPath } from '../../tracer/network/socket-address.ts';

export interface RunSocketsOptions {
  /** Whether the harness has chosen this port, for a node or a proxy. */
  hasPort(port: number): boolean;
  /** Those of the nodes, the commands and the supervisor. It scans the machine. */
  pids(): readonly number[];
  /** Whether the TCP and UDP servers in this process, such as those of a config file, belong to the run. */
  ownsHarness(): boolean;
}

export class RunSockets {
  readonly #options: RunSocketsOptions;
  /** The inodes of the servers that have been found to be the run's. */
  readonly #own = new Set<string>();

  constructor(options: RunSocketsOptions) {
    this.#options = options;
  }

  /** Whether another program would receive what is sent to this address of the machine. */
  isForeign(protocol: 'tcp' | 'udp', to: Endpoint): boolean {
    if (this.#options.hasPort(to.port)) return false;
    const accepts = (local: Endpoint): boolean =>
      local.host === to.host || isWildcard(to) || local.host === '::' || (isWildcard(local) && isIPv4(to.host));
    const sockets = () =>
      protocol === 'tcp' ? tcpListeners() : readSocketTable('udp', ({ localPort }) => localPort === to.port);
    const servers = (): string[] =>
      sockets()
        .filter(({ local }) => local.port === to.port && accepts(local))
        .map(({ inode }) => inode);
    const found = servers();
    if (found.length === 0 || this.#hasAny(found)) return false;
    // A server may close its socket, or exit, while its owner is looked for.
    return !(this.#options.ownsHarness() && isOfHarness(found)) && servers().some((inode) => found.includes(inode));
  }

  /** `name` is a real path, or an abstract name. The server of a path may be in another network namespace. */
  isForeignUnix(name: string): boolean {
    const isAbstract = name.startsWith('@');
    if (!isAbstract && !statsOf(name)?.isSocket()) return false;
    const rows = textOf('/proc/net/unix').matchAll(/^(?:\S+ +){6}(\d+) (.+)$/gm);
    const found = [...rows].filter(([, , bound = '']) => bound === name || realPathOf(bound) === name);
    const inodes = found.map(([, inode = '']) => inode);
    return !(isAbstract && inodes.length === 0) && !isOfHarness(inodes) && !this.#hasAny(inodes);
  }

  #hasAny(inodes: readonly string[]): boolean {
    if (inodes.some((inode) => this.#own.has(inode))) return true;
    const open = new Set(this.#options.pids().flatMap(socketsOf));
    for (const inode of inodes) if (open.has(inode)) this.#own.add(inode);
    return inodes.some((inode) => open.has(inode));
  }
}

const isOfHarness = (inodes: readonly string[]): boolean => socketsOf(process.pid).some((one) => inodes.includes(one));

/** The path itself if the machine lacks it, as it does a socket in the run's view. */
export const realPathOf = (path: string): string => (path.startsWith('/') ? (realPath(path) ?? path) : path);

/** The real path or the abstract name in the address of a Unix socket. Empty if it has neither. */
export function socketNameOf(thread: number, pointer = 0, length = 0): string {
  const given = readSocketPath(thread, pointer, length >>> 0);
  if (given === '' || given.startsWith('@')) return given;
  const path = resolve(ifExists(() => readlinkSync(`/proc/${thread}/cwd`)) ?? '/', given);
  return realPathOf(join(realPathOf(dirname(path)), basename(path)));
}
