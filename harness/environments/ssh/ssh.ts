/**
 * The ssh environment: nodes that are already running on Linux hosts. A script on each host injects the faults, and
 * undoes them when its connection ends.
 */

import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Clocks, Cluster, HitCheck, NodeName } from '../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import { withoutPasswords } from '../../../system-under-test/contract/service.ts';
import { addressBookOf, combinations } from '../../client/address-book.ts';
import { type Address, HttpTransport } from '../../client/http-transport.ts';
import type { Performer } from '../../client/performer.ts';
import type { Transport } from '../../client/transport.ts';
import { files } from '../../store/names.ts';
import { defined } from '../../support/defined.ts';
import { realTime } from '../../support/real-time.ts';
import type { Time } from '../../support/time.ts';
import type { ClusterPlan, Crash, Environment, RunningCluster, RunningSteps } from '../cluster/environment.ts';
import { outputPathOf } from '../cluster/log-capture.ts';
import { gapMarker, logLimit } from '../cluster/log-limit.ts';
import type { FollowLog } from '../cluster/log-watch.ts';
import { type NodeLog, tailOf } from '../cluster/node-log.ts';
import { startOrStop } from '../cluster/start-or-stop.ts';
import { FaultJournal } from '../control/fault-journal.ts';
import { NodeControl } from '../control/node-control.ts';
import { runningNode } from '../control/start-steps.ts';
import { connectionCapability } from '../network/proxy-control.ts';
import { SupervisedClients } from '../processes/supervised-clients.ts';
import { Host, obstacleOf } from './host.ts';
import { HostLinks } from './links.ts';
import { cleanHost } from './session.ts';
import { stillServing } from './still-serving.ts';

const crashLogBytes = 16 * 1024;

type ProcessObstacles = { -readonly [Name in 'killObstacle' | 'pauseObstacle']?: Cluster[Name] };

export function sshEnvironment(notify: (line: string) => void): Environment {
  const time = realTime();
  return {
    name: 'ssh',
    time,
    isVirtualTime: false,
    start: (plan, signal) => startOrStop(new SshCluster(plan, time, notify), signal),
  };
}

async function rejectDataAccess(): Promise<never> {
  throw new Error('cannot access the data of nodes on SSH hosts');
}

class SshCluster implements RunningCluster {
  readonly #plan: ClusterPlan;
  readonly #time: Time;
  readonly #notify: (line: string) => void;
  readonly #hosts = new Map<NodeName, Host>();
  /** The hosts that may have faults. */
  #inUse: readonly Host[] = [];
  readonly #crashes: Crash[] = [];
  readonly #control: NodeControl;
  readonly #clients: SupervisedClients;
  #capabilities: Pick<Cluster, 'partitioning' | 'linkQualities' | 'clocks' | 'hits'> = {};
  #starting: Promise<void> | undefined;
  #stopped: Promise<void> | undefined;

  constructor(plan: ClusterPlan, time: Time, notify: (line: string) => void) {
    this.#plan = plan;
    this.#time = time;
    this.#notify = notify;
    const cluster = `run-${randomUUID()}`;
    this.#clients = new SupervisedClients(
      { plan, time, headers: {}, addressOf: this.#addressOf, addressBook: this.#addressBook },
      cluster,
    );
    this.#control = new NodeControl({
      system: plan.system,
      cluster,
      nodes: plan.nodes,
      time,
      wallMs: () => Date.now(),
      samples: 3,
      transport: () => this.transport(),
      addressOf: this.#addressOf,
      state: (node) => this.#hostOf(node).state,
      restartWithoutData: rejectDataAccess,
      wipe: rejectDataAccess,
    });
    this.#control.steps.describeNodes((node) =>
      runningNode(node, { host: this.#hostOf(node).address, port: this.#settings.port }),
    );
  }

  start(): Promise<void> {
    this.#starting ??= this.#connect();
    return this.#starting;
  }

  async #connect(): Promise<void> {
    const { nodes, runDirectory } = this.#plan;
    mkdirSync(runDirectory, { recursive: true });
    for (const [index, node] of nodes.entries()) this.#hosts.set(node, new Host(this.#settings, index));
    const hosts = [...this.#hosts.values()];
    await Promise.all(
      hosts.map(async (host) => {
        const healed = await host.open();
        if (healed.length > 0) this.#notify(`${host.session.name}: undid ${healed.join(', ')} of an earlier run`);
        host.onCrash = () => this.#recordCrash(host);
      }),
    );
    const withSudo = hosts.filter(({ session }) => session.usesSudo).map(({ session }) => session.name);
    if (withSudo.length > 0) this.#notify(`using sudo on ${withSudo.join(', ')} to inject faults as root`);
    this.#capabilities = {
      ...(await this.#processObstacles(hosts)),
      ...(await this.#linkCapabilities(hosts)),
      ...(await this.#clockCapability(hosts)),
    };
    this.#recordInUse(hosts);
    await this.#clients.start();
  }

  #recordInUse(hosts: readonly Host[]): void {
    const { journal } = this.#plan;
    this.#inUse = hosts;
    if (journal instanceof FaultJournal) journal.setHosts(hosts.map(({ destination }) => destination));
  }

  /** A host also repeats its check before each fault, since a node may have been restarted in another way. */
  async #processObstacles(hosts: readonly Host[]): Promise<ProcessObstacles> {
    const obstacles: ProcessObstacles = {};
    for (const fault of ['kill', 'pause'] as const) {
      const checks = hosts.map(async (host) => {
        for (const warning of await host.requireUndoable(fault)) this.#notify(warning);
      });
      const obstacle = await obstacleOf(Promise.all(checks));
      if (obstacle === undefined) continue;
      this.#notify(`${fault} cannot be tested: ${obstacle}`);
      obstacles[`${fault}Obstacle`] = obstacle;
    }
    return obstacles;
  }

  async #linkCapabilities(
    hosts: readonly Host[],
  ): Promise<Pick<Cluster, 'partitioning' | 'linkQualities' | 'networkObstacle' | 'hits'>> {
    const { port } = this.#settings;
    const links = new HostLinks(hosts, port);
    const noFirewall = await links.firewallObstacle();
    if (noFirewall !== undefined) {
      this.#notify(`network faults cannot be tested: ${noFirewall}`);
      return { networkObstacle: noFirewall };
    }
    if (links.harnessHost !== undefined)
      this.#notify(
        `faultline runs on ${links.harnessHost.session.name}: its connections to port ${port} are never cut`,
      );
    const { partitioning, linkQualities } = links;
    const hits = { links: links.observe };
    const noNetem = await links.netemObstacle();
    if (noNetem === undefined) return { partitioning, linkQualities, hits };
    if (this.#plan.faults?.proxiesNodes) this.#notify(`slow links cannot be tested: ${noNetem}`);
    return { partitioning, hits, networkObstacle: noNetem };
  }

  async #clockCapability(hosts: readonly Host[]): Promise<Pick<Cluster, 'clocks'>> {
    if (!this.#settings.allowClockChanges) return {};
    const refusal = await obstacleOf(Promise.all(hosts.map((host) => host.allowClockChanges())));
    if (refusal !== undefined) {
      this.#notify(`clock faults are refused on ${refusal}`);
      return {};
    }
    const send = async (node: NodeName, operation: string, ...values: number[]): Promise<void> =>
      void (await this.#hostOf(node).session.request(operation, ...values));
    const clocks: Clocks = {
      jump: (node, byMs) => send(node, 'jump', byMs),
      setRate: (node, rate) => send(node, 'rate', rate),
      reset: (node) => send(node, 'reset'),
      read: (node) => this.#hostOf(node).readClock(this.#time),
    };
    return { clocks };
  }

  get cluster(): Cluster {
    const { proxies, capabilities } = this.#clients;
    const act = (operation: Parameters<Host['act']>[0]) => async (node: NodeName) =>
      void (await this.#hostOf(node).act(operation));
    const start = async (node: NodeName): Promise<void> => {
      const wasDown = this.#hostOf(node).state === 'gone';
      await act('start')(node);
      if (!wasDown) return;
      this.#plan.onProcess?.(node, 'start');
      this.#control.steps.started(node);
    };
    return {
      nodes: this.#plan.nodes,
      ...capabilities,
      leader: () => this.#control.leader(),
      addressOf: this.#addressOf,
      ...this.#control.roles,
      processes: {
        kill: (node) => act('kill')(node).then(() => this.#plan.onProcess?.(node, 'exit')),
        start,
        pause: act('pause'),
        resume: act('resume'),
        state: (node) => this.#hostOf(node).act('state'),
      },
      ...this.#capabilities,
      hits: { ...this.#capabilities.hits, stop: this.#observeStop },
      ...connectionCapability(proxies.routes, [proxies.control]),
    };
  }

  readonly #observeStop = async (nodes: readonly NodeName[]): Promise<HitCheck> => {
    const context = { plan: this.#plan, time: this.#time, transport: () => this.transport() };
    return async () => {
      const misses = await Promise.all(nodes.map((node) => stillServing(this.#hostOf(node), context)));
      return misses.find((miss) => miss !== undefined);
    };
  };

  client(worker: number): Performer {
    return this.#clients.client(worker);
  }

  get steps(): RunningSteps {
    return this.#control.steps;
  }

  notes(): readonly string[] {
    return this.#control.steps.notes;
  }

  transport(): Transport {
    return new HttpTransport(this.#addressOf, {}, this.#plan.system.connections, this.#addressBook);
  }

  readonly #addressBook = () =>
    addressBookOf(this.#plan, (node) => combinations(this.#hosts.get(node)?.names ?? [], [this.#settings.port]));

  status(node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    return this.#control.status(node, timeoutMs);
  }

  crashes(): readonly Crash[] {
    return this.#crashes;
  }

  async logOf(node: NodeName): Promise<NodeLog> {
    const host = this.#inUse.find((one) => one.node === node)!;
    const text = withoutPasswords(String(await host.log(crashLogBytes).catch(() => '')));
    return { text: this.#plan.system.redact?.(text) ?? text };
  }

  readonly followLog: FollowLog = (node, onText, signal) =>
    void this.#hostOf(node).followLog(onText, this.#time, signal);

  async #recordCrash(host: Host): Promise<void> {
    if (this.#stopped !== undefined) return;
    // Only a process's parent learns its exit code.
    const crash = { node: host.node, atNs: this.#time.nowNs(), how: 'an unknown exit status', logTail: '' };
    this.#plan.onProcess?.(host.node, 'exit');
    this.#crashes.push(crash);
    crash.logTail = tailOf((await this.logOf(host.node)).text);
  }

  infrastructureError(): string | undefined {
    if (this.#stopped !== undefined) return undefined;
    const ended = this.#inUse.find(({ session }) => session.ended !== undefined)?.session.ended;
    return ended && `lost the connection to ${ended}`;
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#tearDown();
    return this.#stopped;
  }

  async #tearDown(): Promise<void> {
    if (this.#inUse.length === 0) await Promise.all([...this.#hosts.values()].map((host) => host.close()));
    await this.#starting?.catch(() => undefined);
    const hosts = this.#inUse;
    const [errors] = await Promise.all([
      Promise.all(hosts.map((host) => this.#release(host))),
      this.#control.close(),
      this.#clients.end(),
    ]);
    for (const error of errors) if (error) this.#notify(`faults may remain; 'faultline clean' tries again: ${error}`);
    if (hosts.length > 0) this.#recordInUse(hosts.filter((_, at) => errors[at] !== undefined));
  }

  /** Resolves to an error message if something may remain on the host. */
  async #release(host: Host): Promise<string | undefined> {
    // Healing comes first, since a large log takes time. `close` retries a heal that fails.
    await obstacleOf(host.session.request('heal'));
    await obstacleOf(this.#collectLog(host));
    return (await host.close()) ? undefined : obstacleOf(cleanHost(host.destination));
  }

  async #collectLog(host: Host): Promise<void> {
    const { tailBytes } = logLimit;
    const log = await host.log(tailBytes);
    const gap = Buffer.from(log.length < tailBytes ? '' : gapMarker(tailBytes));
    writeFileSync(outputPathOf(join(this.#plan.runDirectory, files.nodeLog(host.node))), Buffer.concat([gap, log]));
  }

  get #settings() {
    return defined(this.#plan.system.ssh, 'this environment runs only systems with SSH hosts');
  }

  readonly #addressOf = (node: NodeName): Address | undefined => {
    const { tls } = this.#plan.system;
    const host = this.#hosts.get(node);
    return host && { host: host.address, port: this.#settings.port, ...(tls && { tls }) };
  };

  #hostOf(node: NodeName): Host {
    const host = this.#hosts.get(node);
    if (host === undefined) throw new Error(`unknown node ${node}`);
    return host;
  }
}
