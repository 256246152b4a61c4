/** Finds the servers of this machine in the kernel's tables, without sending them anything. Linux only. */
import { isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { basename, dirname } from 'node:path';
import type { Endpoint } from '../../../system-under-test/contract/topology.ts';
import { realPath } from '../../support/paths.ts';
import { allPids, textOf } from '../../support/process-scan.ts';
import { socketsOf } from '../network/socket-owners.ts';
import { isLoopback, isWildcard, tcpListeners } from '../network/socket-table.ts';
import { databaseAtPort, databaseNamed, type KnownDatabase } from './known-databases.ts';

export const addressOf = ({ host, port }: Endpoint): string => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** Multicast and broadcast addresses. */
export const isGroup = ({ host }: Endpoint): boolean => /^(22[4-9]|23\d)\.|^ff..:|\.255$/.test(host);

export const isThisHost = (host: string): boolean =>
  isLoopback(host) || Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === host));

/** The servers of this host, by port. Each is recognized by its program, its user, or its container's port. */
export function listeningDatabases(): Map<number, KnownDatabase | undefined> {
  const holders = new Map(allPids().flatMap((pid) => socketsOf(pid).map((inode) => [inode, pid] as const)));
  const listeners = tcpListeners();
  return new Map(
    listeners.map(({ local: { port }, inode, uid }) => [
      port,
      databaseNamed(programOf(holders.get(inode)) ?? userNameOf(uid)) ?? publishedAt(port),
    ]),
  );
}

export interface LocalServer {
  /** Undefined if the process belongs to another user. */
  readonly pid: number | undefined;
  readonly database: KnownDatabase | undefined;
}

/** The server of this host that would accept the connection, if any. */
export function serverAt(to: Endpoint): LocalServer | undefined {
  const accepts = (local: Endpoint): boolean =>
    local.host === to.host || isWildcard(to) || local.host === '::' || (isWildcard(local) && isIPv4(to.host));
  const listener = tcpListeners().find(({ local }) => local.port === to.port && accepts(local));
  if (listener === undefined) return undefined;
  const pid = holderOf(listener.inode);
  return { pid, database: databaseNamed(programOf(pid) ?? userNameOf(listener.uid)) ?? publishedAt(to.port) };
}

/** The server of a Unix socket. Its name identifies a database whose process is hidden or not running. */
export function serverAtPath(path: string): LocalServer {
  const listeners = textOf('/proc/net/unix').matchAll(/^\S+ \S+ \S+ 00010000 \S+ \S+ +(\d+) (.+)$/gm);
  const real = (one: string): string => realPath(one) ?? one;
  const inode = [...listeners].find(([, , bound]) => real(bound!) === real(path))?.[1];
  const pid = inode === undefined ? undefined : holderOf(inode);
  const names = [programOf(pid), basename(path, '.sock'), basename(dirname(path))];
  return { pid, database: names.map((name) => databaseNamed(name)).find((database) => database !== undefined) };
}

/** Undefined if the process belongs to another user. */
const holderOf = (inode: string): number | undefined => allPids().find((pid) => socketsOf(pid).includes(inode));

const programOf = (pid: number | undefined): string | undefined =>
  pid === undefined ? undefined : textOf(`/proc/${pid}/comm`).trim();

const userNameOf = (uid: number): string | undefined =>
  new RegExp(`^([^:\\n]+):[^:]*:${uid}:`, 'm').exec(textOf('/etc/passwd'))?.[1];

/** The command line of docker-proxy has the container's own port. */
function publishedAt(port: number): KnownDatabase | undefined {
  const commands = allPids().map((pid) => textOf(`/proc/${pid}/cmdline`).split('\0'));
  const words = commands.find((all) => all[all.indexOf('-host-port') + 1] === String(port));
  return words && databaseAtPort(Number(words[words.indexOf('-container-port') + 1]));
}
