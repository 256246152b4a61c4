/** Knows which servers outside the run its processes may reach, and what has become of their attempts. */
import { getServers } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import type { NodeName } from '../../../../nemesis/cluster.ts';
import { type Endpoint, type Role, roleOf, serviceRoles } from '../../../../system-under-test/contract/topology.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { isLoopback } from '../../network/socket-table.ts';
import type { KnownDatabase } from '../known-databases.ts';
import { addressOf } from '../machine-servers.ts';

export interface Refusal {
  /** Undefined for a command that is no node. */
  readonly node: NodeName | undefined;
  /** `host:port`, or the path of a Unix socket. */
  readonly address: string;
  readonly kind: 'connection' | 'datagram';
  /** A server of this machine listens there. */
  readonly isOnMachine: boolean;
  readonly database?: KnownDatabase | undefined;
}

/** A use of a server of `allowServers`. */
export interface OutsideUse {
  readonly node: NodeName | undefined;
  readonly endpoint: Endpoint;
}

const dnsPort = 53;
const maxNotes = 5;

const isSame = (declared: Endpoint, { host, port }: Endpoint): boolean =>
  declared.port === port && (['*', host].includes(declared.host) || (isLoopback(declared.host) && isLoopback(host)));

const isLookup = ({ address }: Refusal): boolean => address.endsWith(`:${dnsPort}`);

export class OutsideServers {
  /** Describes the first attempt to connect to a server of this machine. The run must then end. */
  error: string | undefined;
  readonly #plan: Pick<ClusterPlan, 'system' | 'outside'>;
  readonly #onError: (node: NodeName | undefined) => void;
  /** Those of the roles with `address`, and the name servers if `allowServers` needs them. */
  readonly #needed: Endpoint[] = [];
  readonly #allowed: Endpoint[] = [];
  readonly #uses = new Map<string, OutsideUse>();
  readonly #refusals = new Map<string, Refusal>();

  constructor(plan: Pick<ClusterPlan, 'system' | 'outside'>, onError: (node: NodeName | undefined) => void) {
    this.#plan = plan;
    this.#onError = onError;
  }

  /** Resolves the names in `allowServers`. */
  async prepare(): Promise<void> {
    const servers = (this.#plan.system.guard?.allowedServers ?? []).filter((server) => !/^[/@]/.test(server));
    for (const server of servers) {
      const at = server.lastIndexOf(':');
      const host = server.slice(0, at).replaceAll(/[[\]]/g, '');
      this.#allowed.push(...(await resolved({ host, port: Number(server.slice(at + 1)) })));
      if (isIP(host) === 0 && !isLoopback(host))
        this.#needed.push(...getServers().map((address) => ({ host: address, port: dnsPort })));
    }
  }

  /** The server of a `service` with `url` is reached only through the proxy that protects its other databases. */
  async declare({ service }: Role, endpoint: Endpoint): Promise<void> {
    if (service === undefined) this.#needed.push(...(await resolved(endpoint)));
  }

  /** Whether the system file declares the server. If so, the node is taken to use it. */
  admits(node: NodeName | undefined, endpoint: Endpoint): boolean {
    if (this.#needed.some((one) => isSame(one, endpoint))) return true;
    if (!this.#allowed.some((one) => isSame(one, endpoint))) return false;
    this.#uses.set(`${node} ${addressOf(endpoint)}`, { node, endpoint });
    return true;
  }

  admitsAbstract(name: string): boolean {
    return this.#plan.system.guard?.allowedServers?.includes(name) === true;
  }

  get uses(): OutsideUse[] {
    return [...this.#uses.values()];
  }

  /**
   * Programs do without their update checks and telemetry, so most refusals are only noted. But a connection to a server
   * of this machine shows that the system is not the one that its file describes.
   */
  onRefused(refusal: Refusal): void {
    const { node, address, kind, isOnMachine, database } = refusal;
    const { outside } = this.#plan;
    if (outside?.isBlocked && database === undefined) outside.onRefused(address);
    else if (!isOnMachine || kind === 'datagram' || isLookup(refusal))
      this.#refusals.set(`${node} ${address}`, refusal);
    else if (this.error === undefined) {
      const server = `the ${database === undefined ? '' : `${database.title} `}server at ${address}`;
      this.error = `${this.#nameOf(node)} was stopped before it connected to ${server}, which is not the run's: ${this.#remedy(refusal)}`;
      this.#onError(node);
    }
  }

  get notes(): string[] {
    const firsts = [...Map.groupBy(this.#refusals.values(), ({ address }) => address).values()];
    return firsts.slice(0, maxNotes).flatMap(([refusal]) => (refusal === undefined ? [] : this.#describe(refusal)));
  }

  /** Describes a refusal that may have made this node fail. */
  refusalOf(node: NodeName): string | undefined {
    const refusal = [...this.#refusals.values()].find((one) => one.node === node);
    return refusal && this.#describe(refusal);
  }

  #describe(refusal: Refusal): string {
    const { node, address } = refusal;
    return isLookup(refusal)
      ? `${this.#nameOf(node)} was kept from the name server at ${address}; if the run may use the host that it looks for, add allowServers: ['HOST:PORT'] to the system`
      : `${this.#nameOf(node)} was kept from ${address}, outside the run; if the run may use that server, add allowServers: ['${address}'] to the system`;
  }

  #remedy({ address, database }: Refusal): string {
    const { topology } = this.#plan.system;
    const service = serviceRoles(topology).find(
      (role) => role.service && database?.services?.includes(role.service.kind),
    );
    const replace = service
      ? `pass the role {{urls.${service.name}}} in the variable that it reads`
      : 'start it as a role';
    return `${replace}, or, if the run may change its data, add allowServers: ['${address}'] to the system`;
  }

  #nameOf(node: NodeName | undefined): string {
    if (node === undefined) return 'a command';
    const role = roleOf(this.#plan.system.topology, node);
    return role ? `role '${role.name}'` : node;
  }
}

async function resolved({ host, port }: Endpoint): Promise<Endpoint[]> {
  const found = host === '*' ? [] : await lookup(host, { all: true }).catch(() => []);
  return [host, ...found.map(({ address }) => address)].map((one) => ({ host: one, port }));
}
