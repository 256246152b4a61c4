// Not execa: this runs in a container without node_modules.

import { type ChildProcess, spawn } from 'node:child_process';
import { chownSync, closeSync, existsSync, mkdirSync, openSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type {
  ClockReading,
  DiskDamage,
  Link,
  LinkQuality,
  NodeName,
  ProcessState,
  Remains,
} from '../../../../nemesis/cluster.ts';
import { stream } from '../../../../nemesis/random.ts';
import type { HttpRequest } from '../../../../system-under-test/contract/http.ts';
import type { Command } from '../../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { loadReferenceSystem } from '../../../../system-under-test/load-one.ts';
import type { Reply } from '../../../client/transport.ts';
import { tailOf } from '../../../cluster/node-log.ts';
import { nodeSeed } from '../../../cluster/node-seed.ts';
import { peerPortsOf } from '../../../cluster/ports.ts';
import type { DirectTraffic } from '../../../network/direct-traffic.ts';
import { startEchoServer } from '../../../network/echo-server.ts';
import { Gate } from '../../../network/gate.ts';
import { linkName } from '../../../network/link-capabilities.ts';
import { type ProbeRequest, type ProbeResult, sendProbe } from '../../../network/link-probe.ts';
import { LinkProxy } from '../../../network/link-proxy.ts';
import {
  controlProxies,
  type ProxiedLink,
  type ProxyReport,
  type ProxyRequest,
} from '../../../network/proxy-control.ts';
import { ConfigFiles } from '../../../processes/config-files.ts';
import { DataFiles } from '../../../processes/data-files/data-files.ts';
import { localDiskDamage } from '../../../processes/disk-damage.ts';
import { NodeProcess } from '../../../processes/node-process.ts';
import { processesOfUser } from '../../../support/process-scan.ts';
import {
  backupDirectory,
  clientPort,
  dataDirectory,
  echoPort,
  type Host,
  type HostCapabilities,
  type HostNodeState,
  type NodeAssignment,
  type NodeExit,
  peerPort,
  systemDirectory,
} from '../host.ts';
import { type DiskCallControl, DiskTracer } from './disk-tracer.ts';
import { FakedClock } from './faked-clock.ts';
import { Firewall } from './firewall.ts';
import { LogRelay } from './log-relay.ts';
import { LoopDisk } from './loop-disk.ts';
import { oomKillCount } from './memory.ts';
import { requestToNode } from './node-request.ts';
import { TracedNode, tracerObstacle } from './traced-node.ts';
import { writtenFiles } from './written-files.ts';

const logPath = '/var/log/node.log';
/** The node runs unprivileged: no server should need more. */
const user = { uid: 1000, gid: 1000 };
const loopback = '127.0.0.1';

/** The in-container implementation of a host: the node, its outbound links, the clock and the firewall. */
export class ContainerHost implements Host {
  readonly #ended: (end: NodeExit) => void;
  readonly #clock = new FakedClock();
  /** All outbound links and, for systems that use a connection in both directions, the inbound ones. */
  readonly #links = new Map<string, LinkProxy>();
  readonly #outbound: ProxiedLink[] = [];
  readonly #flipped = new Map<NodeName, Buffer>();
  readonly #log = new LogRelay(logPath, process.stderr);
  #traced: TracedNode | undefined;
  #tracer: DiskCallControl = new DiskTracer(() => processesOfUser(user.uid, '').map(({ pid }) => pid));
  readonly #firewall = new Firewall();
  readonly #files = new DataFiles({
    directory: dataDirectory,
    backupDirectory,
    whileDown: (act) => this.#process.killAnd(() => act().finally(() => this.#disk?.sync())),
  });
  #disk: LoopDisk | undefined;
  #role: NodeAssignment | undefined;
  /** Only for a reference system. */
  #system: System | undefined;
  #node: NodeProcess | undefined;
  /** The start command, if the harness supplied one. */
  #command: Command | undefined;
  #oomKillsAtStart = 0;
  #exitsOnFullDisk = 0;
  /** When the node's latest start was complete. */
  #startedAtMs = 0;

  constructor(ended: (end: NodeExit) => void) {
    this.#ended = ended;
  }

  get nodeState(): HostNodeState {
    return { state: this.#node?.state ?? 'gone', isListening: this.#node?.clientAddress !== undefined };
  }

  tracerObstacle = tracerObstacle;

  async configure(role: NodeAssignment): Promise<HostCapabilities> {
    const { name, seed, addresses, program } = role;
    this.#role = role;
    this.#system = await loadReferenceSystem(role.system);
    this.#command = program?.command;
    this.#traced = role.tracing && new TracedNode(role.tracing.watchesWrites, role.tracing.slowestRate);
    this.#tracer = this.#traced?.syncs ?? this.#tracer;
    await this.#firewall.open();
    if (program?.probesEcho) await startEchoServer('0.0.0.0', echoPort);
    const redirects = [];
    for (const [peer, host] of Object.entries(addresses)) {
      if (peer === name) continue;
      const outbound = await this.#openLink({ from: name, to: peer }, seed);
      outbound.setTarget({ host, port: program?.probesEcho ? echoPort : (program?.ports.peerPort ?? peerPort) });
      this.#outbound.push({ link: { from: name, to: peer }, proxy: outbound });
      if (program === undefined || !role.usesProxies) continue;
      // Third-party systems dial the peer directly, and the peer may send on the same connection.
      const inbound = await this.#openLink({ from: peer, to: name }, seed);
      for (const port of peerPortsOf(program.ports)) {
        const gate = await Gate.open(loopback, () => ({ forward: outbound, reverse: inbound }));
        const to = { host, port };
        gate.setTarget(to);
        redirects.push({ to, through: gate.port });
      }
    }
    if (program !== undefined) {
      const peers = Object.values(addresses).filter((address) => address !== addresses[name]);
      await this.#firewall.redirect(user.uid, redirects);
      await this.#firewall.countDirectPackets(user.uid, peers, [echoPort, ...peerPortsOf(program.ports)]);
    }
    this.#disk = await LoopDisk.mount(dataDirectory);
    this.#resetDataDirectory();
    this.#node = this.#nodeOf(role);
    return { hasDisk: this.#disk !== undefined, canSlowSyncs: await DiskTracer.isSupported() };
  }

  start = (): Promise<void> => this.#process.start();
  kill = (): Promise<void> => this.#process.kill();
  restartWithoutData = (): Promise<void> => this.#process.restartWithoutData();
  wipe = (): Promise<void> => this.#process.wipe();

  join(command: Command): Promise<void> {
    this.#command = command;
    return this.#process.start();
  }

  async restart(options: NodeAssignment['options'], command?: Command): Promise<void> {
    this.#role = { ...this.#role!, options };
    this.#command = command ?? undefined; // JSON turns undefined into null
    await this.#tracer.reset();
    await this.#process.restart();
  }

  async losePower(): Promise<Remains> {
    // Data that the node had not synced when it died is only in the page cache, and stays there for seconds.
    return this.#process.killAnd(() => this.#ownDisk.losePower());
  }

  async fillDisk(): Promise<void> {
    await this.#process.exclusively(async () => {
      this.#process.exitExcuse.begin();
      await this.#watchWrites(true);
      await this.#ownDisk.fill();
    });
  }

  async diskLeftBytes(): Promise<number> {
    return this.#ownDisk.leftBytes;
  }

  async freeDisk(): Promise<void> {
    await this.#process.exclusively(async () => this.#disk?.free());
    this.#process.exitExcuse.end();
    await this.#watchWrites(false);
  }

  /** Tracing fails if the node is down or the engine forbids it. Then only an exit shows that a write has failed. */
  async #watchWrites(isOn: boolean): Promise<void> {
    if (this.#role!.program !== undefined) await this.#tracer.watchWrites(isOn).catch(() => undefined);
  }

  async failedWrites(): Promise<number> {
    return this.#tracer.failedWrites + this.#exitsOnFullDisk;
  }

  writtenFiles(sinceMs: number): ReturnType<Host['writtenFiles']> {
    return this.#process.exclusively(async () => {
      const find = (root: string) => writtenFiles(root, user.uid, Math.max(sinceMs, this.#startedAtMs));
      return { onDisk: await find(dataDirectory), elsewhere: await find('/') };
    });
  }

  /** Detaches strace first: a traced process is indistinguishable from a stopped one. */
  async pause(): Promise<void> {
    await this.#tracer.suspend?.();
    await this.#process.pause();
  }

  async resume(): Promise<void> {
    await this.#process.resume();
    await this.#tracer.resume?.();
  }

  slowSyncs = (delayMs: number): Promise<void> => this.#tracer.slow(delayMs);

  async stallSyncs(isStalled: boolean): Promise<void> {
    if (!isStalled || this.#process.state !== 'gone') await this.#tracer.stall(isStalled);
  }

  async stalledMs(): Promise<number> {
    return this.#tracer.waitingMs;
  }

  async syncMs(): Promise<number> {
    const medianMs = this.#tracer.medianMs;
    if (medianMs === undefined) throw new Error('no sync was observed');
    return medianMs;
  }

  async state(): Promise<ProcessState> {
    return this.#process.state;
  }

  async dropFrom(senders: readonly NodeName[], oneWay: readonly NodeName[]): Promise<void> {
    const { addresses, program } = this.#role!;
    const addressOf = (node: NodeName): string => addresses[node]!;
    const port = program === undefined ? peerPort : undefined;
    await this.#firewall.dropFrom(senders.map(addressOf), port, oneWay.map(addressOf));
  }

  async directTraffic(): Promise<DirectTraffic[]> {
    const { name, addresses } = this.#role!;
    return (await this.#firewall.directPackets()).map(({ address, protocol, packets }) => ({
      from: name,
      to: Object.keys(addresses).find((node) => addresses[node] === address)!,
      protocol,
      activity: packets,
    }));
  }

  async stall(links: readonly Link[]): Promise<void> {
    const stalled = new Set(links.map(linkName));
    for (const [name, proxy] of this.#links) proxy.cut(stalled.has(name));
  }

  async shape(links: readonly Link[], quality: LinkQuality): Promise<void> {
    for (const link of links) this.#links.get(linkName(link))?.shape(quality);
  }

  async control(request: ProxyRequest): Promise<ProxyReport> {
    return controlProxies(this.#outbound, request);
  }

  probe(receiver: NodeName, request: Omit<ProbeRequest, 'address'>): Promise<ProbeResult> {
    return sendProbe({ ...request, address: { host: loopback, port: this.#portTo(receiver) } });
  }

  request(request: HttpRequest, timeoutMs: number): Promise<Reply> {
    return requestToNode(request, this.#role!.cluster, timeoutMs);
  }

  async wallMs(): Promise<number> {
    return Date.now();
  }

  async jumpClock(byMs: number): Promise<void> {
    await (this.#traced?.clock ?? this.#clock).jump(byMs);
  }

  async setClockRate(rate: number): Promise<void> {
    await (this.#traced?.clock ?? this.#clock).setRate(rate);
  }

  async resetClock(): Promise<void> {
    await (this.#traced?.clock ?? this.#clock).reset();
  }

  readClock = (): Promise<ClockReading> => this.#traced!.clock.read();
  wasClockRead = (): Promise<boolean> => this.#traced!.clock.wasRead();
  clockDistortion = async (): Promise<string | undefined> => this.#traced!.clock.distortion;

  tear = (share: number): Promise<void> => this.#withDisk((disk, node) => disk.tear(node, share));
  rot = (share: number): Promise<void> => this.#withDisk((disk, node) => disk.rot!(node, share));
  forge = (share: number): Promise<void> => this.#withDisk((disk, node) => disk.forge!(node, share));
  flip = (share: number): Promise<void> => this.#withDisk((disk, node) => disk.flip(node, share));
  restore = (): Promise<void> => this.#withDisk((disk, node) => disk.restore(node));
  hasLog = (): Promise<boolean> => this.#withDisk((disk, node) => disk.hasLog(node));

  markBaseline = (): Promise<void> => this.#files.markBaseline();
  // An open file would keep a power loss from unmounting the disk.
  markLiveData = (): Promise<boolean> => this.#process.exclusively(() => this.#files.markLiveData());
  hasWrittenMore = (): Promise<boolean> => this.#process.exclusively(() => this.#files.hasWrittenMore());
  damageFiles: Host['damageFiles'] = (damage) => this.#files.damageFiles(damage);
  rollBackFiles = (): Promise<void> => this.#files.rollBackFiles();
  unflipFiles = (): Promise<void> => this.#files.unflipFiles();

  /** Delay and loss are applied in a proxy, because few kernels have netem. */
  async #openLink(link: Link, seed: number): Promise<LinkProxy> {
    const proxy = await LinkProxy.open(loopback, stream(seed, `link ${linkName(link)}`));
    this.#links.set(linkName(link), proxy);
    return proxy;
  }

  #portTo(peer: NodeName): number {
    return this.#links.get(linkName({ from: this.#role!.name, to: peer }))!.port;
  }

  get #ownDisk(): LoopDisk {
    if (this.#disk === undefined) throw new Error('this host has no dedicated disk');
    return this.#disk;
  }

  get #process(): NodeProcess {
    if (this.#node === undefined) throw new Error('this host is not configured yet');
    return this.#node;
  }

  /** Waits for any power loss in progress, during which the disk is unmounted. */
  #withDisk<T>(act: (disk: DiskDamage, node: NodeName) => Promise<T>): Promise<T> {
    return this.#process.exclusively(() => act(this.#diskDamage, this.#role!.name));
  }

  get #diskDamage(): DiskDamage {
    const log = this.#system?.log;
    if (log === undefined) throw new Error(`${this.#role!.system} does not describe its log`);
    return localDiskDamage(
      { log, directoryOf: () => dataDirectory, stateOf: () => this.nodeState.state },
      this.#flipped,
    );
  }

  #resetDataDirectory(): void {
    mkdirSync(dataDirectory, { recursive: true });
    for (const name of readdirSync(dataDirectory)) rmSync(join(dataDirectory, name), { recursive: true });
    // Must precede mark(), which syncs it: otherwise a node that never syncs would lose its directory in a power loss.
    chownSync(dataDirectory, user.uid, user.gid);
    this.#disk?.mark();
  }

  #nodeOf(role: NodeAssignment): NodeProcess {
    const { name, program } = role;
    const configFiles = new ConfigFiles();
    return new NodeProcess({
      name,
      host: loopback,
      logPath,
      listens: program?.listens,
      spawn: (command) => {
        this.#disk?.free();
        // The clock offset is kept in a file that outlives the process. Reset it: in every environment, a new process
        // starts with correct clocks.
        this.#clock.reset();
        void this.#tracer.reset();
        this.#oomKillsAtStart = oomKillCount();
        configFiles.write(command, user);
        return this.#spawn(command);
      },
      wipe: () => {
        this.#flipped.clear();
        configFiles.reset();
        this.#resetDataDirectory();
      },
      ...(program === undefined
        ? {}
        : { ports: () => program.ports, descendants: () => processesOfUser(user.uid, name) }),
      command: (incarnation, generation) => this.#command ?? this.#commandOf(this.#role!, incarnation, generation),
      onStarting: async () => this.#traced?.start(user),
      afterExit: async () => void (await this.#traced?.end()),
      onSpawn: async () => undefined,
      onAddressChange: async (address) => {
        if (address !== undefined) this.#startedAtMs = Date.now();
      },
      onExit: (_, how, expected, excused) => {
        this.#log.relay();
        if (how !== 'SIGKILL' && this.#disk?.leftBytes === 0) this.#exitsOnFullDisk++;
        const oomKilled = oomKillCount() > this.#oomKillsAtStart;
        const logTail = tailOf(this.#node!.log.text);
        const exit = { how, expected: expected || this.#flipped.size > 0, excused, oomKilled, logTail };
        if (this.#traced === undefined) this.#ended(exit);
        else void this.#traced.end().then((tracerProblem) => this.#ended({ ...exit, tracerProblem }));
      },
    });
  }

  #commandOf(role: NodeAssignment, incarnation: number, generation: number): Command | Promise<Command> {
    const { name, index, system: systemName, cluster, seed, options, bugs, addresses } = role;
    const system = this.#system;
    if (system === undefined) throw new Error(`unknown system ${systemName} in this image`);
    return system.processes!.command({
      id: name,
      generation,
      members: Object.keys(addresses),
      peers: Object.fromEntries(
        Object.keys(addresses)
          .filter((peer) => peer !== name)
          .map((peer) => [
            peer,
            role.usesProxies ? `${loopback}:${this.#portTo(peer)}` : `${addresses[peer]}:${peerPort}`,
          ]),
      ),
      host: '0.0.0.0',
      clientPort,
      peerPort,
      ports: {},
      addresses: {},
      dataDirectory,
      cluster,
      seed: nodeSeed(seed, index, incarnation),
      options,
      bugs,
      testHooks: system.disks !== undefined,
    });
  }

  #spawn({ program, arguments: args, environment }: Command): ChildProcess {
    const log = openSync(logPath, 'a');
    try {
      const [file, ...words] = [...(this.#traced?.launcher ?? []), program ?? process.execPath, ...args];
      // The launcher changes the user itself.
      const ids = this.#traced === undefined ? user : {};
      const isFaked = this.#role?.mayShiftClock && this.#role.program?.supportsFakedClock !== false;
      const faked = isFaked && this.#traced === undefined ? this.#clock.environment : {};
      const env = { ...process.env, ...faked, ...environment };
      const common = { ...ids, env, detached: true, ...(existsSync(systemDirectory) ? { cwd: systemDirectory } : {}) };
      return spawn(file!, words, {
        ...common,
        stdio: program === undefined ? ['pipe', 'pipe', log] : ['ignore', log, log],
      });
    } finally {
      closeSync(log);
    }
  }
}
