/**
 * The supervisor: one helper process per run. It runs the links between nodes, which keeps them off the harness's event loop,
 * and it outlives the harness. When its IPC channel closes, even because the harness got SIGKILL, it kills every
 * process of the run, including stopped ones, removes the run's data and registry entry, and exits.
 */

import type { Socket as UdpSocket } from 'node:dgram';
import { rmSync } from 'node:fs';
import type { Server } from 'node:net';
import type { Link } from '../../../nemesis/cluster.ts';
import { stream } from '../../../nemesis/random.ts';
import type { Address } from '../../client/http-transport.ts';
import { defined } from '../../support/defined.ts';
import { startEchoServer } from '../network/echo-server.ts';
import { Gate, type Links, type LinksOf, openRelay } from '../network/gate.ts';
import type { HostNetwork } from '../network/hosts/host-network.ts';
import { linkName } from '../network/link-capabilities.ts';
import { LinkProxy } from '../network/link-proxy.ts';
import { controlProxies, type ProxyReport, type ProxyRequest } from '../network/proxy-control.ts';
import { canIdentifySocketOwners, SocketOwners } from '../network/socket-owners.ts';
import { SourcePorts } from '../network/source-ports.ts';
import { connectWithLogin } from '../services/redis/proxy-login.ts';
import { loadWireProtocols, type StatementLog } from '../services/wire-protocols.ts';
import { cleanUpRun, identityOf, killRunProcesses, type LiveRun, writeLive } from './live-registry.ts';
import {
  type BoundPort,
  monotonicNs,
  type SupervisorCall,
  type SupervisorConfig,
  type SupervisorEvent,
  type SupervisorReady,
  type SupervisorRequest,
  type SupervisorResponse,
} from './supervisor-protocol.ts';

class Supervisor {
  readonly sourcePorts = new SourcePorts();
  readonly #config: SupervisorConfig;
  readonly #proxies = new Map<string, { readonly link: Link; readonly proxy: LinkProxy }>();
  readonly #gates: { readonly node: string; readonly port: number; readonly gate: Gate }[] = [];
  readonly #socketOwners: SocketOwners;
  #run: LiveRun;
  #echoPort: number | undefined;
  hosts: HostNetwork | undefined;
  recorder: StatementLog | undefined;

  constructor(config: SupervisorConfig) {
    this.#config = config;
    this.#socketOwners = new SocketOwners(config.cluster, () => this.#run.processes);
    this.#run = {
      cluster: config.cluster,
      harness: identityOf(config.harnessPid),
      keeper: identityOf(process.pid),
      processes: [],
      dataDirectory: config.dataDirectory,
    };
  }

  async open(): Promise<SupervisorReady> {
    writeLive(this.#config.livePath, this.#run);
    for (const link of this.#config.links) {
      const random = stream(this.#config.seed, `link ${linkName(link)}`);
      this.#proxies.set(linkName(link), { link, proxy: await LinkProxy.open(this.#config.host, random) });
    }
    for (const { node, port } of this.#config.gates) {
      const linksOf: LinksOf = async (socket) => {
        if (!canIdentifySocketOwners) return null;
        const owner = await this.#socketOwners.of(socket);
        if (owner.kind !== 'known') return owner.kind === 'stranger' ? null : undefined;
        return this.#linksBetween(owner.name, node);
      };
      this.#gates.push({ node, port, gate: await Gate.open(this.#config.host, linksOf) });
    }
    const gates = this.#gates.map(({ port, gate }) => ({ port, at: gate.port }));
    const privateGates = [];
    for (const { from, to, port } of this.#config.privateGates ?? []) {
      const links = { forward: this.#proxyOf({ from, to }), reverse: this.#proxyOf({ from: to, to: from }) };
      const gate = await Gate.open(this.#config.host, () => links);
      this.#gates.push({ node: to, port, gate });
      privateGates.push({ from, to, at: gate.port });
    }
    const { recorded = [] } = this.#config;
    const recorder = recorded.length === 0 ? undefined : (await loadWireProtocols())?.createRecorder(monotonicNs);
    if (recorder !== undefined)
      for (const { link, service } of recorded) this.#proxyOf(link).createTap = () => recorder.tap(link, service);
    this.recorder = recorder;
    if (this.#config.probesEcho) this.#echoPort = await startEchoServer(this.#config.host);
    this.hosts = await openHosts(this.#config);
    return {
      hosts: this.hosts?.pids,
      ready: [...this.#proxies.values()].map(({ link, proxy }) => ({ ...link, port: proxy.port })),
      gates,
      privateGates,
    };
  }

  relay({ from, to }: Link, target: Address): Promise<number> {
    return openRelay({ forward: this.#proxyOf({ from, to }), reverse: this.#proxyOf({ from: to, to: from }) }, target);
  }

  relayToGate(from: string, port: number): Promise<number> {
    const { node, gate } = defined(
      this.#gates.find((one) => one.gate.port === port),
      'the harness names only open gates',
    );
    return gate.openRelay(this.#linksBetween(from, node));
  }

  control(request: ProxyRequest): ProxyReport {
    return controlProxies([...this.#proxies.values()], request);
  }

  perform(
    request: Exclude<
      SupervisorRequest,
      { do: 'control' | 'statements' | 'hosts' | 'foreign-ports' | 'relay' | 'gate-relay' }
    >,
  ): void {
    switch (request.do) {
      case 'cut': {
        const cut = new Set(request.links.map(linkName));
        for (const [name, { proxy }] of this.#proxies) proxy.cut(cut.has(name));
        for (const { node, gate } of this.#gates)
          gate.cut(request.links.some(({ from, to }) => from === node || to === node));
        return;
      }
      case 'shape':
        for (const link of request.links) this.#proxyOf(link).shape(request.quality);
        return;
      case 'unshape':
        for (const { proxy } of this.#proxies.values()) proxy.shape({});
        return;
      case 'log-in':
        this.#proxyOf(request.link).dial = (client, options) => connectWithLogin(client, options, request.login);
        return;
      case 'aim': {
        const probed =
          request.target && this.#echoPort !== undefined
            ? { host: this.#config.host, port: this.#echoPort }
            : request.target;
        for (const { link, proxy } of this.#proxies.values())
          if (link.to === request.node) proxy.setTarget(probed ?? undefined);
        for (const { node, port, gate } of this.#gates)
          if (node === request.node) gate.setTarget(request.target === null ? undefined : { ...request.target, port });
        return;
      }
      case 'await':
        this.#socketOwners.setStarting(request.name, request.isStarting);
        return;
      case 'guard': {
        try {
          this.#record([...this.#run.processes, { name: request.name, ...identityOf(request.pid) }]);
        } finally {
          // Stop waiting for the process even if it has already exited.
          this.#socketOwners.setStarting(request.name, false);
        }
        return;
      }
      case 'release':
        this.#record(this.#run.processes.filter(({ pid }) => pid !== request.pid));
        return;
      case 'dismiss':
        killRunProcesses(this.#run);
        rmSync(this.#config.livePath, { force: true });
        return;
      default:
        request satisfies never;
    }
  }

  /** Cleans up after the harness has died. */
  abandon(): void {
    cleanUpRun(this.#config.livePath, this.#run);
  }

  #record(processes: LiveRun['processes']): void {
    this.#run = { ...this.#run, processes };
    writeLive(this.#config.livePath, this.#run);
  }

  /** Null for a connection from a node to itself. */
  #linksBetween(from: string, to: string): Links | null {
    if (!this.#proxies.has(linkName({ from, to }))) return null;
    return { forward: this.#proxyOf({ from, to }), reverse: this.#proxyOf({ from: to, to: from }) };
  }

  #proxyOf(link: Link): LinkProxy {
    const found = this.#proxies.get(linkName(link));
    if (found === undefined) throw new Error(`unknown link ${linkName(link)}`);
    return found.proxy;
  }
}

const bindings: ((socket: Server | UdpSocket | string) => void)[] = [];

async function openHosts({ hosts: config, seed, harnessPid }: SupervisorConfig): Promise<HostNetwork | undefined> {
  if (config === undefined) return undefined;
  const send = (event: SupervisorEvent): void => void process.send?.(event, undefined, {}, () => undefined);
  const { HostNetwork } = await import('../network/hosts/host-network.ts');
  return HostNetwork.open({
    config,
    seed,
    machinePid: harnessPid,
    bindOnMachine: (port) =>
      new Promise((resolve) => send({ event: 'bind', binding: bindings.push(resolve) - 1, port })),
    report: (sighting) => send({ event: 'sighting', sighting }),
  });
}

async function handleCall({ id, request }: SupervisorCall, supervisor: Supervisor): Promise<SupervisorResponse> {
  try {
    if (request.do === 'control') return { id, ok: true, report: supervisor.control(request.request) };
    if (request.do === 'statements') return { id, ok: true, statements: supervisor.recorder?.statements ?? [] };
    if (request.do === 'foreign-ports') return { id, ok: true, ports: supervisor.sourcePorts.foreign(request.ports) };
    if (request.do === 'relay') return { id, ok: true, ports: [await supervisor.relay(request.link, request.target)] };
    if (request.do === 'gate-relay')
      return { id, ok: true, ports: [await supervisor.relayToGate(request.from, request.port)] };
    if (request.do === 'hosts') {
      const { calls } = defined(supervisor.hosts, 'only a run in namespaces calls its hosts');
      return { id, ok: true, result: await Reflect.apply(calls[request.method], calls, request.with) };
    }
    supervisor.perform(request);
    if (request.do === 'aim') await supervisor.hosts?.calls.publish(request.node, request.target !== null);
    if (request.do === 'dismiss') await supervisor.hosts?.close();
    return { id, ok: true };
  } catch (error) {
    return { id, ok: false, error: error instanceof Error ? error.message : String(error) };
  }
}

// Ctrl-C reaches the harness, which shuts the run down in order. The supervisor must exit last.
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => undefined);

const config = JSON.parse(process.argv[2] ?? '') as SupervisorConfig;
const supervisor = new Supervisor(config);
let isShutDown = false;
process.on('disconnect', () => {
  if (!isShutDown) supervisor.abandon();
  process.exit(0);
});
process.on('message', async (call: SupervisorCall | BoundPort, socket) => {
  if ('binding' in call) return bindings[call.binding]?.(call.code ?? (socket as Server | UdpSocket));
  const response = await handleCall(call, supervisor);
  isShutDown ||= call.request.do === 'dismiss' && response.ok;
  process.send?.(response, undefined, {}, () => isShutDown && process.exit(0));
});
const ready = await supervisor.open();
// The harness may have died before the disconnect listener was installed.
if (process.connected) process.send?.(ready);
else supervisor.abandon();
