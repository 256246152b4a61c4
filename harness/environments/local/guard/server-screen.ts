/** Refuses the calls with which a process tree on the machine's network would reach a server that is not the run's. */
import { constants } from 'node:os';
import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { defined } from '../../../support/defined.ts';
import { isWildcard } from '../../network/socket-table.ts';
import { datagramsOf } from '../../tracer/network/datagrams.ts';
import { loopbackLike, readAddress } from '../../tracer/network/socket-address.ts';
import { connectRule, sendRules } from '../../tracer/network/traced-sockets.ts';
import type { Rule, TraceEvent } from '../../tracer/protocol.ts';
import type { Screen, Tracer } from '../../tracer/tracer.ts';
import { addressOf, isGroup, isThisHost, serverAt, serverAtPath } from '../machine-servers.ts';
import type { RunFiles } from '../view/run-files.ts';
import type { OutsideServers, Refusal } from './outside-servers.ts';
import { type RunSockets, socketNameOf } from './run-sockets.ts';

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
  /** A `sendto` with an address is rare, so it is also screened on sockets other than UDP. */
  readonly rules = [
    connectRule,
    ...sendRules.map((rule): Rule => (rule.name === 'sendto' ? { ...rule, action: 'socket' } : rule)),
  ];
  readonly #options: ServerScreenOptions;

  constructor(options: ServerScreenOptions) {
    this.#options = options;
  }

  admits(event: TraceEvent, tracer: Tracer): boolean {
    const { thread, args, path: protocol } = event;
    const connects = event.call === connectRule.call;
    if (protocol.includes('UNIX')) {
      const name = socketNameOf(thread, ...(connects ? args.slice(1, 3) : args.slice(4, 6)));
      return this.#admitsUnix(connects ? 'connection' : 'datagram', name) || refuse(thread, tracer);
    }
    if (!connects) return this.#admitsDatagrams(event) || refuse(thread, tracer);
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
    // With TCP Fast Open, a send opens the connection.
    const kind = event.path.includes('TCP') ? 'connection' : 'datagram';
    return datagramsOf(event, name).every(({ to }) => to === undefined || this.#admits(kind, to));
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

  #admitsUnix(kind: Refusal['kind'], name: string): boolean {
    const { node, outside, sockets, view } = this.#options;
    const isAllowed =
      systemSocket.test(name) || view.isShared(name) || view.isOwn(name) || outside.admitsAbstract(name);
    if (isAllowed || !sockets.isForeignUnix(name)) return true;
    outside.onRefused({
      node,
      address: name,
      kind,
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
