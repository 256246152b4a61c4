/** Refuses the system calls with which a process tree would reach a database that is not the run's. */
import { constants } from 'node:os';
import type { Endpoint } from '../../../../../../../system-under-test/contract/topology.ts';
import { databaseAtPort, type KnownDatabase } from '../../../../../../environments/local/known-databases.ts';
import { addressOf, isThisHost, serverAt, serverAtPath } from '../../../../../../environments/local/machine-servers.ts';
import { isWildcard } from '../../../../../../environments/network/socket-table.ts';
import {
  loopbackLike,
  readAddress,
  readSocketPath,
} from '../../../../../../environments/tracer/network/socket-address.ts';
import { connectRule } from '../../../../../../environments/tracer/network/traced-sockets.ts';
import type { TraceEvent } from '../../../../../../environments/tracer/protocol.ts';
import type { Screen, Tracer } from '../../../../../../environments/tracer/tracer.ts';
import { type DatabaseFiles, fileRules } from './database-files.ts';
import { HttpRelays } from './http-relays.ts';

export interface Trespass {
  /** Continues "was stopped before it". */
  readonly action: string;
  readonly database?: KnownDatabase | undefined;
  /** Absent for a server, which the caller knows how to replace. */
  readonly remedy?: string;
}

export interface ScreenOptions {
  readonly files: DatabaseFiles;
  /** Whether the server belongs to the run, or is declared. */
  isAllowed(to: Endpoint): boolean;
  /** Whether the process belongs to the run. */
  isOwn(pid: number): boolean;
  /** Whether an HTTP connection may reach a server outside the run. */
  allowsHttp(to: Endpoint): boolean;
  onStopped(trespass: Trespass): void;
  /** For a server that need not be a database. */
  onRefused(address: string): void;
}

/** DNS, HTTP and HTTPS. */
const webPorts = [53, 80, 443];
/** Like MySQL, SMTP starts with the server's greeting. An application usually works without its mail server. */
const mailPorts = [25, 465, 587, 1025, 2525];
/** These daemons start programs outside the traced process tree. */
const daemonSocket = /\/(docker|podman)[^/]*\.sock$|\/\.pm2\/rpc\.sock$/;

const { ECONNREFUSED, EACCES } = constants.errno;

export class DatabaseScreen implements Screen {
  readonly rules = [connectRule, ...fileRules];
  readonly #options: ScreenOptions;
  readonly #relays: HttpRelays;

  constructor(options: ScreenOptions) {
    this.#options = options;
    this.#relays = new HttpRelays({
      allowsHttp: options.allowsHttp,
      onOtherProtocol: (to) =>
        options.onStopped({
          action: `connected to the server at ${addressOf(to)}, which is not the run's and may be a database`,
        }),
      onUnused: (to) => options.onRefused(addressOf(to)),
    });
  }

  admits(event: TraceEvent, tracer: Tracer): boolean {
    if (event.call !== connectRule.call) return this.#admitsFile(event, tracer);
    if (event.path.includes('UNIX')) return this.#admitsUnix(event, tracer);
    return !event.path.includes('TCP') || this.#admitsTcp(event, tracer);
  }

  onEnd(): void {
    this.#relays.close();
  }

  #admitsFile(event: TraceEvent, tracer: Tracer): boolean {
    const file = this.#options.files.changedBy(event);
    if (file === undefined) return true;
    this.#options.onStopped({
      action: `changed the database file ${file}`,
      remedy:
        "set the variable that selects the run's database in 'environment'; a file that the application needs belongs in {{directory}}, or set 'guard: false' if the run may change it",
    });
    return refuse(event, tracer, EACCES);
  }

  #admitsUnix(event: TraceEvent, tracer: Tracer): boolean {
    const { isOwn, onStopped } = this.#options;
    const given = readSocketPath(event.thread, event.args[1]!, event.args[2]! >>> 0);
    if (daemonSocket.test(given)) {
      onStopped({
        action: `connected to ${given}, whose daemon runs programs that cannot be guarded`,
        remedy:
          "use a command that starts the program itself, or set 'guard: false' if it uses only the run's databases",
      });
      return refuse(event, tracer, ECONNREFUSED);
    }
    const { pid, database } = serverAtPath(/^[/@]/.test(given) ? given : `/proc/${event.thread}/cwd/${given}`);
    // The others are mostly services of the host, such as its log.
    if (database === undefined || (pid !== undefined && isOwn(pid))) return true;
    onStopped(toServer(database, given));
    return refuse(event, tracer, ECONNREFUSED);
  }

  #admitsTcp(event: TraceEvent, tracer: Tracer): boolean {
    const { isAllowed, isOwn, allowsHttp, onStopped, onRefused } = this.#options;
    const to = readAddress(event.thread, event.args[1]!, event.args[2]! >>> 0);
    if (to === undefined || isAllowed(to)) return true;
    const isLocal = isWildcard(to) || isThisHost(to.host);
    const server = isLocal ? serverAt(to) : undefined;
    if (server?.pid !== undefined && isOwn(server.pid)) return true;
    const database = server?.database ?? databaseAtPort(to.port);
    if (database !== undefined) {
      onStopped(toServer(database, addressOf(to)));
      return refuse(event, tracer, ECONNREFUSED);
    }
    // Without a listener, the client needs the kernel's refusal to try its next address.
    if (isLocal && server === undefined) return true;
    if (webPorts.includes(to.port)) return allowsHttp(to) || refuse(event, tracer, ECONNREFUSED);
    if (mailPorts.includes(to.port)) {
      onRefused(addressOf(to));
      return refuse(event, tracer, ECONNREFUSED);
    }
    this.#relays.portFor(to).then(
      (port) => tracer.send('replace', event.thread, [1], loopbackLike(to, port)),
      () => refuse(event, tracer, ECONNREFUSED),
    );
    return false;
  }
}

const toServer = (database: KnownDatabase, address: string): Trespass => ({
  action: `connected to the ${database.title} server at ${address}, which is not the run's`,
  database,
});

function refuse({ thread }: TraceEvent, tracer: Tracer, error: number): false {
  tracer.send('return', thread, [-error]);
  return false;
}
