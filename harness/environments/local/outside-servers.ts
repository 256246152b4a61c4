/** Watches which servers outside the run its nodes use. In a system with a `service`, another database is an error. */
import { lookup } from 'node:dns/promises';
import type { NodeName } from '../../../nemesis/cluster.ts';
import type { Command } from '../../../system-under-test/contract/nodes.ts';
import {
  type Endpoint,
  type Role,
  roleOf,
  serviceRoles,
  type Topology,
} from '../../../system-under-test/contract/topology.ts';
import { unwatchedNotes } from '../../databases/services/unwatched.ts';
import { canIdentifySocketOwners, whySocketsHidden } from '../../network/socket-owners.ts';
import { isLoopback } from '../../network/socket-table.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { namesIn, type SessionLeader, textOf } from '../../support/process-scan.ts';
import type { Trespass } from './guard/database-screen.ts';
import {
  type DatabaseUrl,
  databaseAtPort,
  databaseNamed,
  databaseUrlsIn,
  type KnownDatabase,
} from './known-databases.ts';
import { addressOf, type OutsideConnection, OutsideConnections } from './outside-connections.ts';

export interface OutsideServersOptions {
  readonly topology: Topology | undefined;
  /** The run takes a few seconds and is one of many. Without services, only its end is then scanned. */
  readonly isBrief?: boolean;
  /** All processes of all nodes. It scans the host. */
  processes(): readonly SessionLeader[];
  /** The processes that host the proxies. */
  harnessPids(): readonly (number | undefined)[];
  /** Whether the harness has chosen this port, for a node or a proxy. */
  hasPort(port: number): boolean;
  onError(node: NodeName): void;
}

/** The pause after a scan is `factor` times the scan's duration, within these limits. A migration connects only briefly. */
const paces = {
  starting: { minMs: 4, maxMs: 1000, factor: 4 },
  running: { minMs: 25, maxMs: 1000, factor: 30 },
  // A finding is then only a note.
  withoutServices: { minMs: 1000, maxMs: 60_000, factor: 400 },
};
const processScanIntervalMs = 1000;

const isSame = (a: Endpoint, b: Endpoint): boolean =>
  a.port === b.port && (a.host === b.host || (isLoopback(a.host) && isLoopback(b.host)));

export class OutsideServers {
  isStarting = true;
  readonly #options: OutsideServersOptions;
  readonly #services: readonly Role[];
  readonly #scanner = new OutsideConnections();
  readonly #connections = new Map<string, OutsideConnection>();
  /** The servers of the roles with `address` or `url`. */
  readonly #declared: (Endpoint & { readonly role: Role })[] = [];
  /** The URLs in the nodes' environments, which identify a database on any port. */
  readonly #urls = new Map<string, DatabaseUrl>();
  readonly #hidden = new Set<NodeName>();
  readonly #refusals = new Set<string>();
  /** By pid. */
  #processes = new Map<number, NodeName>();
  #error: string | undefined;
  #processScanMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(options: OutsideServersOptions) {
    this.#options = options;
    this.#services = serviceRoles(options.topology);
  }

  get connections(): OutsideConnection[] {
    return [...this.#connections.values()];
  }

  /** See `RunningCluster.outsideServers`. */
  get descriptions(): string[] {
    return [
      ...new Set(this.connections.map(({ address, program }) => (program ? `${address} (${program})` : address))),
    ];
  }

  get notes(): string[] {
    const unwatched = (where: string): string[] => unwatchedNotes(this.#options.topology, where);
    if (!canIdentifySocketOwners) return unwatched('on this operating system');
    const used = this.connections.filter(({ database }) => database !== undefined && this.#error === undefined);
    return [
      ...new Set(used.map((one) => `${this.#describe(one)}, so its data may have changed`)),
      ...(this.#error === undefined ? this.#refusals : []),
      ...(this.#scanner.lacksSs ? unwatched('on Unix sockets, because the program ss is missing') : []),
      ...[...this.#hidden].flatMap((node) => unwatched(`for a privileged process of ${node}`)),
    ];
  }

  async declare(role: Role, { host, port }: Endpoint): Promise<void> {
    const resolved = await lookup(host, { all: true }).catch(() => []);
    for (const one of [host, ...resolved.map(({ address }) => address)]) this.#declared.push({ role, host: one, port });
  }

  /** `given` are the addresses of the node's dependencies. @throws EnvironmentError if the command would use another server in place of a service */
  checkCommand(node: NodeName, { arguments: words, environment = {} }: Command, given: readonly string[]): void {
    const role = roleOf(this.#options.topology, node);
    if (role === undefined || role.service !== undefined) return;
    const own = { ...environment, 'its command': words.join(' ') };
    for (const url of Object.values({ ...process.env, ...own }).flatMap((text) => databaseUrlsIn(text)))
      this.#urls.set(addressOf(url), url);
    // An inherited variable may be meant for anything, unless the command has no other way to a database.
    const isUnwired =
      this.#services.some(({ name }) => role.dependsOn.includes(name)) &&
      !given.some((address) => Object.values(own).join(' ').includes(address.split(':')[1]!));
    const inherited = isUnwired && !('DATABASE_URL' in own) ? process.env.DATABASE_URL : undefined;
    for (const [name, text] of Object.entries({ ...own, 'the inherited DATABASE_URL': inherited }))
      for (const url of [...databaseUrlsIn(text), ...serverInParts(name, environment)]) {
        if (this.#isOfRun(url) || this.#isAllowed(url) || this.#serviceLike(url.database) === undefined) continue;
        const what = `${name} names the ${url.database.title} server at ${addressOf(url)}, which is not the run's`;
        throw new EnvironmentError(`role '${role.name}' was not started: ${what}: ${this.#remedy(url.database)}`);
      }
  }

  belongsToSystem(endpoint: Endpoint): boolean {
    return this.#isAllowed(endpoint) || this.#isOfRun(endpoint);
  }

  /** Whether the process is one of a node's. */
  includes(pid: number): boolean {
    return this.#processes.has(pid) || this.#options.processes().some((one) => one.pid === pid);
  }

  /** The guard has kept the node from a database. That ends the run, as a connection to one does. */
  onStopped(node: NodeName, { action, database, remedy = this.#remedy(database) }: Trespass): void {
    if (this.#error !== undefined) return;
    this.#error = `${this.#nameOf(node)} was stopped before it ${action}: ${remedy}`;
    this.#options.onError(node);
  }

  /** The guard has kept the node from a server that need not be a database. */
  onRefused(node: NodeName, address: string): void {
    this.#refusals.add(
      `the guard kept ${this.#nameOf(node)} from the server at ${address}, which is not the run's; if the run may use it, declare it as a role with 'address'`,
    );
  }

  get hasError(): boolean {
    return this.#error !== undefined;
  }

  /** Starts watching a node's new process. */
  watch({ name, pid }: SessionLeader): void {
    if (!canIdentifySocketOwners || roleOf(this.#options.topology, name)?.service !== undefined) return;
    this.#processes.set(pid, name);
    if (this.#timer === undefined) this.#poll();
  }

  /** Describes the first connection to a forbidden server, up to this moment. */
  check(): string | undefined {
    if (this.#services.length > 0 && this.#error === undefined) this.scan();
    return this.#error;
  }

  /** Returns its duration in milliseconds. */
  scan(): number {
    if (this.#isClosed || this.#processes.size === 0) return 0;
    const { harnessPids, hasPort } = this.#options;
    const nodes = this.#watchedProcesses();
    const startMs = performance.now();
    const includes = (pid: number): boolean => harnessPids().includes(pid) || this.includes(pid);
    for (const connection of this.#scanner.scan({ nodes, includes, hasPort })) this.#add(connection);
    return performance.now() - startMs;
  }

  close(): void {
    this.scan();
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #poll(tookMs = 0): void {
    if (this.#isClosed || (this.#options.isBrief && this.#services.length === 0)) return;
    const pace = this.isStarting ? paces.starting : paces.running;
    const { minMs, maxMs, factor } = this.#services.length === 0 ? paces.withoutServices : pace;
    const pauseMs = Math.max(minMs, Math.min(maxMs, factor * tookMs));
    this.#timer = setTimeout(() => this.#poll(this.scan()), pauseMs).unref();
  }

  /** Between the scans of the host, which also find daemons, it follows the kernel's lists of children. */
  #watchedProcesses(): SessionLeader[] {
    const { processes, topology } = this.#options;
    if (performance.now() - this.#processScanMs >= processScanIntervalMs) {
      const watched = processes().filter(({ name }) => roleOf(topology, name)?.service === undefined);
      this.#processes = new Map(watched.map(({ pid, name }) => [pid, name]));
      this.#processScanMs = performance.now();
      // An exiting process also hides its sockets, but it has no command line.
      for (const { pid, name } of watched)
        if (whySocketsHidden(pid) !== undefined && textOf(`/proc/${pid}/cmdline`) !== '') this.#hidden.add(name);
    }
    for (const [pid, name] of this.#processes)
      for (const thread of this.isStarting ? namesIn(`/proc/${pid}/task`) : [pid])
        for (const child of textOf(`/proc/${pid}/task/${thread}/children`).match(/\d+/g) ?? [])
          this.#processes.set(Number(child), name);
    return Array.from(this.#processes, ([pid, name]) => ({ pid, name }));
  }

  #add(found: OutsideConnection): void {
    const { node, address, endpoint } = found;
    if (endpoint !== undefined && this.#isAllowed(endpoint)) return;
    const database = found.database ?? (endpoint && this.#databaseAt(endpoint));
    const connection = { ...found, database };
    this.#connections.set(`${node} ${address}`, connection);
    if (database === undefined || this.#services.length === 0 || this.#error !== undefined) return;
    this.#error = `${this.#describe(connection)}, and may have changed its data: ${this.#remedy(database)}`;
    this.#options.onError(node);
  }

  /** The hosts of URLs are not resolved, so a remote one matches by its port. */
  #databaseAt(endpoint: Endpoint): KnownDatabase | undefined {
    const existing = this.#declared.find((one) => isSame(one, endpoint))?.role.service;
    if (existing !== undefined) return databaseNamed(existing.kind);
    const matches = ({ host, port }: Endpoint): boolean =>
      port === endpoint.port && isLoopback(host) === isLoopback(endpoint.host);
    return [...this.#urls.values()].find(matches)?.database;
  }

  /** A database that runs as a plain command may choose its own port. */
  #isOfRun({ host, port }: Endpoint): boolean {
    if (!isLoopback(host)) return false;
    if (this.#options.hasPort(port)) return true;
    this.scan();
    return this.#scanner.nodePorts.has(port);
  }

  #isAllowed(endpoint: Endpoint): boolean {
    return this.#declared.some((one) => one.role.service === undefined && isSame(one, endpoint));
  }

  #serviceLike({ services }: KnownDatabase): Role | undefined {
    return this.#services.find(({ service }) => services?.includes(service!.kind));
  }

  #describe({ node, database, address }: OutsideConnection): string {
    return `${this.#nameOf(node)} connected to the ${database!.title} server at ${address}, outside the run`;
  }

  #nameOf(node: NodeName): string {
    const role = roleOf(this.#options.topology, node);
    return role ? `role '${role.name}'` : node;
  }

  #remedy(database: KnownDatabase | undefined): string {
    const service = database === undefined ? this.#services[0] : this.#serviceLike(database);
    const replace = service
      ? `pass the role {{urls.${service.name}}} in the variable that it reads`
      : 'start one as a role';
    return `${replace}, or declare that server as a role with 'address' if the run may change its data`;
  }
}

/** A pair of variables such as `PGHOST` and `PGPORT`, if the port is a database's usual one. */
function serverInParts(name: string, environment: Readonly<Record<string, string>>): DatabaseUrl[] {
  const host = environment[name.replace(/PORT$/, 'HOST')];
  const port = Number(environment[name]);
  const database = databaseAtPort(port);
  return name.endsWith('PORT') && host && database ? [{ host, port, database }] : [];
}
