/** The harness's handle on its supervisor process. */

import type { ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { Link, LinkQuality, NodeName } from '../../../nemesis/cluster.ts';
import type { ProxyLogin } from '../../../system-under-test/contract/service.ts';
import type { Address } from '../../client/http-transport.ts';
import type { RecordedStatement } from '../../diagnosis/statements.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError } from '../../support/errors.ts';
import type { HostCalls, HostPids, HostReport } from '../network/hosts/host-network.ts';
import type { Links } from '../network/link-capabilities.ts';
import { type ProbeRequest, type ProbeResult, sendProbe } from '../network/link-probe.ts';
import type { ProxyControl } from '../network/proxy-control.ts';
import { bindPort } from './bind-port.ts';
import { describeExit, waitForExit } from './child.ts';
import { NamespaceTools } from './namespace-tools.ts';
import { startIpcChild } from './start-child.ts';
import {
  monotonicNs,
  type SupervisorConfig,
  type SupervisorEvent,
  type SupervisorReady,
  type SupervisorRequest,
  type SupervisorResponse,
} from './supervisor-protocol.ts';

const script = fileURLToPath(new URL('./supervisor.ts', import.meta.url));
const startTimeoutMs = 10_000;

export class SupervisorHandle implements Links {
  /** Present in a run with namespaces. */
  hostPids: HostPids | undefined;
  onSighting: (sighting: HostReport) => void = () => undefined;
  readonly #child: ChildProcess;
  readonly #host: string;
  readonly #ports = new Map<string, number>();
  readonly #gates = new Map<number, number>();
  readonly #privateGates = new Map<string, number>();
  readonly #relays = new Set<number>();
  readonly #pending = new Map<number, { resolve(response: SupervisorResponse): void; reject(error: Error): void }>();
  #lastId = 0;
  #exitStatus: string | undefined;

  private constructor(child: ChildProcess, host: string) {
    this.#child = child;
    this.#host = host;
    child.on('exit', (exitCode: number | null, signalCode: NodeJS.Signals | null) => {
      this.#exitStatus = describeExit({ exitCode, signalCode });
      for (const { reject } of this.#pending.values())
        reject(new Error(`the run's supervisor has exited: ${this.#exitStatus}`));
      this.#pending.clear();
    });
  }

  /** @throws EnvironmentError if the supervisor fails to start. */
  static async start(config: SupervisorConfig, logPath: string): Promise<SupervisorHandle> {
    const child = startIpcChild([script, JSON.stringify(config)], logPath, {}, config.hosts && NamespaceTools.creator);
    const handle = new SupervisorHandle(child, config.host);
    const ready = await new Promise<SupervisorReady>((resolve, reject) => {
      const fail = (why: string): void =>
        reject(new EnvironmentError(`the run's supervisor did not start: ${why}; see ${logPath}`));
      const timer = setTimeout(() => {
        child.kill('SIGKILL');
        fail(`no response within ${startTimeoutMs} ms`);
      }, startTimeoutMs);
      child.once('message', (message: unknown) => {
        clearTimeout(timer);
        resolve(message as SupervisorReady);
      });
      child.once('exit', (exitCode: number | null, signalCode: NodeJS.Signals | null) => {
        clearTimeout(timer);
        fail(describeExit({ exitCode, signalCode }));
      });
    });
    for (const { from, to, port } of ready.ready) handle.#ports.set(`${from}>${to}`, port);
    for (const { port, at } of ready.gates) handle.#gates.set(port, at);
    for (const { from, to, at } of ready.privateGates) handle.#privateGates.set(`${from}>${to}`, at);
    handle.hostPids = ready.hosts;
    child.on('message', (message: unknown) => handle.#onMessage(message as SupervisorResponse | SupervisorEvent));
    return handle;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** How the supervisor exited. Undefined while it is running. */
  get exitStatus(): string | undefined {
    return this.#exitStatus;
  }

  /** Where `from` dials `to`. */
  addressOf({ from, to }: Link): Address {
    const port = this.#ports.get(`${from}>${to}`);
    if (port === undefined) throw new Error(`unknown link ${from}>${to}`);
    return { host: this.#host, port };
  }

  /** The address at which all peers reach the node that listens on this port. */
  gateTo(port: number): Address {
    const at = this.#gates.get(port);
    if (at === undefined) throw new Error(`no gate for port ${port}`);
    return { host: this.#host, port: at };
  }

  /** The address at which only `from` reaches `to`. */
  privateGate({ from, to }: Link): Address {
    return { host: this.#host, port: this.#privateGates.get(`${from}>${to}`)! };
  }

  hasGateAt(port: number): boolean {
    return [...this.#gates.values(), ...this.#privateGates.values()].includes(port);
  }

  /** Resolves to a new loopback port that leads through the link to `target`. */
  openRelay(link: Link, target: Address): Promise<number> {
    return this.#requestRelay({ do: 'relay', link, target });
  }

  isSharedGate({ host, port }: Address): boolean {
    return host === this.#host && [...this.#gates.values()].includes(port);
  }

  /** Resolves to a new port that stands for a shared gate, and spares the supervisor the search for the caller. */
  openGateRelay(from: string, { port }: Address): Promise<number> {
    return this.#requestRelay({ do: 'gate-relay', from, port });
  }

  hasRelayAt(port: number): boolean {
    return this.#relays.has(port);
  }

  async #requestRelay(request: SupervisorRequest): Promise<number> {
    const port = defined((await this.#request(request)).ports?.[0], 'the reply to a relay request has a port');
    this.#relays.add(port);
    return port;
  }

  readonly control: ProxyControl = async (request) =>
    defined((await this.#request({ do: 'control', request })).report, 'the reply to a control request has a report');

  async callHosts<Method extends keyof HostCalls>(
    method: Method,
    ...args: Parameters<HostCalls[Method]>
  ): Promise<Awaited<ReturnType<HostCalls[Method]>>> {
    const { result } = await this.#request({ do: 'hosts', method, with: args });
    return result as Awaited<ReturnType<HostCalls[Method]>>;
  }

  async foreignPorts(ports: readonly number[]): Promise<readonly number[]> {
    return defined(
      (await this.#request({ do: 'foreign-ports', ports })).ports,
      "the reply to 'foreign-ports' has ports",
    );
  }

  sendProbe(link: Link, request: Omit<ProbeRequest, 'address'>): Promise<ProbeResult> {
    return sendProbe({ ...request, address: this.addressOf(link) });
  }

  async cut(links: readonly Link[]): Promise<void> {
    await this.#request({ do: 'cut', links });
  }

  async shape(links: readonly Link[], quality: LinkQuality): Promise<void> {
    await this.#request({ do: 'shape', links, quality });
  }

  async unshape(): Promise<void> {
    await this.#request({ do: 'unshape' });
  }

  async setLogin(link: Link, login: ProxyLogin): Promise<void> {
    await this.#request({ do: 'log-in', link, login });
  }

  async setTarget(node: NodeName, target: Address | undefined): Promise<void> {
    await this.#request({ do: 'aim', node, target: target ?? null });
  }

  async setStarting(name: string, isStarting: boolean): Promise<void> {
    await this.#request({ do: 'await', name, isStarting });
  }

  async register(name: string, pid: number): Promise<void> {
    await this.#request({ do: 'guard', name, pid });
  }

  async unregister(pid: number): Promise<void> {
    await this.#request({ do: 'release', pid });
  }

  /** On the clock that reads `nowNs` now. Empty if the supervisor has exited. */
  async statements(nowNs: number): Promise<RecordedStatement[]> {
    const originNs = monotonicNs() - nowNs;
    const response = await this.#request({ do: 'statements' }).catch(() => undefined);
    return response?.statements?.map((one) => ({ ...one, atNs: one.atNs - originNs })) ?? [];
  }

  /** Resolves once the supervisor has exited, or immediately if it already has. */
  async shutDown(): Promise<void> {
    if (this.#exitStatus !== undefined) return;
    await this.#request({ do: 'dismiss' }).catch(() => undefined);
    await waitForExit(this.#child);
  }

  async #request(request: SupervisorRequest): Promise<Extract<SupervisorResponse, { ok: true }>> {
    if (this.#exitStatus !== undefined) throw new Error(`the run's supervisor has exited: ${this.#exitStatus}`);
    const id = ++this.#lastId;
    const response = await new Promise<SupervisorResponse>((resolve, reject) => {
      this.#pending.set(id, { resolve, reject });
      this.#child.send({ id, request }, (error) => {
        if (error !== null && this.#pending.delete(id)) reject(error);
      });
    });
    if (!response.ok) throw new Error(`supervisor: ${response.error}`);
    return response;
  }

  #onMessage(message: SupervisorResponse | SupervisorEvent): void {
    if ('id' in message) {
      this.#pending.get(message.id)?.resolve(message);
      this.#pending.delete(message.id);
    } else if (message.event === 'bind') bindPort(this.#child, message.binding, message.port);
    else this.onSighting(message.sighting);
  }
}
