/** Refuses the calls with which a process tree on the machine's network would reach a server that is not the run's. */
import { readlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { resolve } from 'node:path';
import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { isWildcard } from '../../../network/socket-table.ts';
import { defined } from '../../../support/defined.ts';
import { ifExists } from '../../../tracer/disk/inodes.ts';
import { datagramsOf } from '../../../tracer/network/datagrams.ts';
import { loopbackLike, readAddress, readSocketPath } from '../../../tracer/network/socket-address.ts';
import { connectRule, sendRules } from '../../../tracer/network/traced-sockets.ts';
import type { TraceEvent } from '../../../tracer/protocol.ts';
import type { Screen, Tracer } from '../../../tracer/tracer.ts';
import { addressOf, isGroup, isThisHost, serverAt, serverAtPath } from '../machine-servers.ts';
import type { RunFiles } from '../view/run-files.ts';
import type { OutsideServers, Refusal } from './outside-servers.ts';
import { type RunSockets, realPathOf } from './run-sockets.ts';

export interface ServerScreenOptions {
  /** Undefined for a command that is no node. */
  readonly node: NodeName | undefined;
  readonly outside: OutsideServers;
  readonly sockets: RunSockets;
  readonly view: Pick<RunFiles, 'isShared' | 'isOwn'>;
}

/** Those of the C library and the system's log. */
const systemSocket = /^\/run\/(nscd|systemd|dbus)\/|^\/dev\/log$|^\/var\/lib\/sss\//;
const discardPort = 9;

export class ServerScreen implements Screen {
  readonly rules = [connectRule, ...sendRules];
  readonly #options: ServerScreenOptions;

  constructor(options: ServerScreenOptions) {
    this.#options = options;
  }

  admits(event: TraceEvent, tracer: Tracer): boolean {
    const { thread, args, path: protocol } = event;
    if (event.call !== connectRule.call) return this.#admitsDatagrams(event) || refuse(thread, tracer);
    if (protocol.includes('UNIX')) return this.#admitsUnix(event) || refuse(thread, tracer);
    const to = readAddress(thread, args[1] ?? 0, (args[2] ?? 0) >>> 0);
    if (to === undefined) return true;
    if (protocol.includes('TCP')) return this.#admits('connection', to) || refuse(thread, tracer);
    if (this.#admits('datagram', to)) return true;
    // Programs connect a UDP socket just to learn their own address, and do not expect that to fail.
    tracer.send('replace', thread, [1], loopbackLike(to, discardPort));
    return false;
  }

  #admitsDatagrams(event: TraceEvent): boolean {
    const { name } = defined(
      sendRules.find(({ call }) => call === event.call),
      'only calls with a rule are screened',
    );
    return datagramsOf(event, name).every(({ to }) => to === undefined || this.#admits('datagram', to));
  }

  #admits(kind: Refusal['kind'], to: Endpoint): boolean {
    const { node, outside, sockets } = this.#options;
    // Nodes may find each other by multicast.
    if (outside.admits(node, { host: to.host, port: to.port }) || (kind === 'datagram' && isGroup(to))) return true;
    const isOnMachine = isWildcard(to) || isThisHost(to.host);
    // Without a server, the client needs the kernel's refusal to try its next address.
    if (isOnMachine && !sockets.isForeign(kind === 'connection' ? 'tcp' : 'udp', to)) return true;
    const isFirst = isOnMachine && kind === 'connection' && outside.error === undefined;
    outside.onRefused({
      node,
      address: addressOf(to),
      kind,
      isOnMachine,
      database: isFirst ? serverAt(to)?.database : undefined,
    });
    return false;
  }

  #admitsUnix({ thread, args }: TraceEvent): boolean {
    const { node, outside, sockets, view } = this.#options;
    const given = readSocketPath(thread, args[1] ?? 0, (args[2] ?? 0) >>> 0);
    const directory = ifExists(() => readlinkSync(`/proc/${thread}/cwd`)) ?? '/';
    const name = given.startsWith('@') ? given : realPathOf(resolve(directory, given));
    if (systemSocket.test(name) || view.isShared(name) || view.isOwn(name) || !sockets.isForeignUnix(name)) return true;
    outside.onRefused({
      node,
      address: name,
      kind: 'connection',
      isOnMachine: true,
      database: serverAtPath(name).database,
    });
    return false;
  }
}

function refuse(thread: number, tracer: Tracer): false {
  tracer.send('return', thread, [-constants.errno.ECONNREFUSED]);
  return false;
}
