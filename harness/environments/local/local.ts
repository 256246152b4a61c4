/**
 * The local environment: each node is a process on this host, in a network namespace or behind TCP proxies in the run's
 * supervisor. It needs only Node, and leaves nothing behind even if the harness is killed.
 *
 * A fault belongs in one of the parts in `parts/`. `assemble.ts` connects them, and this file orders their start and
 * stop.
 */

import { join } from 'node:path';
import type { Cluster, NodeName } from '../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import { mockRoles } from '../../../system-under-test/contract/topology.ts';
import { type JournalEntry, readJournal } from '../../../system-under-test/define/mock/journal.ts';
import { mockNotes, unrecordedCall } from '../../../system-under-test/define/mock/notes.ts';
import type { Address } from '../../client/http-transport.ts';
import type { Performer } from '../../client/performer.ts';
import type { Transport } from '../../client/transport.ts';
import { stdioSystemsOf } from '../../config/stdio-systems.ts';
import type { RecordedStatement } from '../../diagnosis/statements.ts';
import { files } from '../../store/names.ts';
import type { ExitUnderFault } from '../../store/observations.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { realTime } from '../../support/real-time.ts';
import type { Time } from '../../support/time.ts';
import type { AssertionReport } from '../cluster/assertions/tally.ts';
import type {
  ChangedFile,
  ClusterIncidents,
  ClusterPlan,
  Crash,
  Environment,
  Machine,
  RunningCluster,
  RunningSteps,
  StatusListener,
  Traffic,
} from '../cluster/environment.ts';
import type { UsedNetwork } from '../cluster/network-choice.ts';
import { type NodeLog, readLog } from '../cluster/node-log.ts';
import { startOrStop } from '../cluster/start-or-stop.ts';
import type { SkipReason, TracerSuspicion } from '../cluster/tracing.ts';
import { withCertificates } from '../cluster/with-certificates.ts';
import { whyDamageSkipped } from '../control/damaged-nodes.ts';
import { assertPortsAvailable } from '../network/free-ports.ts';
import { withPackage } from '../processes/npm-package.ts';
import { assemble, type Parts } from './assemble.ts';
import { chooseNetwork, type LocalNetwork } from './choose-network.ts';
import { addressOf } from './machine-servers.ts';
import { clockCapabilities } from './parts/clocks.ts';
import { startNodes } from './parts/first-start.ts';
import { processCapabilities } from './parts/processes.ts';
import { havePeerSockets } from './peer-sockets.ts';
import { type TracerChoice, tracerFor, whySkipped } from './tracer-choice.ts';

export interface LocalOptions {
  /** Keeps the nodes' data after the run. */
  readonly keepData?: boolean;
  /** Receives progress messages for slow steps before the nodes start. */
  readonly notify?: (line: string) => void;
}

export function localEnvironment(options: LocalOptions = {}): Environment {
  const time = realTime();
  return { name: 'local', time, isVirtualTime: false, start: (plan, signal) => start(plan, time, options, signal) };
}

async function start(
  plan: ClusterPlan,
  time: Time,
  options: LocalOptions,
  signal: AbortSignal,
): Promise<RunningCluster> {
  if (process.platform === 'win32')
    throw new EnvironmentError('the local environment needs signals that Windows lacks: use WSL, Linux or macOS');
  const stdio = plan.system.stdio && stdioSystemsOf(plan.system.name);
  if (stdio !== undefined) return (await stdio.network()).startLocally(plan, time, signal);
  await assertPortsAvailable(plan);
  const network = await chooseNetwork(plan);
  // Only proxies need the tracer to bring traffic to them.
  const onNetwork =
    plan.traced && network.name !== 'proxies' ? { ...plan, traced: { ...plan.traced, network: false } } : plan;
  const withProgram = await withPackage(await withCertificates(onNetwork), options.notify ?? (() => undefined), signal);
  const tracer = await tracerFor(onNetwork);
  return startOrStop(new LocalCluster(withProgram, time, options, tracer, network), signal).catch((error: Error) => {
    // It may quote a node's log.
    error.message = plan.system.redact?.(error.message) ?? error.message;
    throw error;
  });
}

export class LocalCluster implements RunningCluster {
  readonly network: UsedNetwork | undefined;
  readonly #plan: ClusterPlan;
  readonly #time: Time;
  readonly #notify: (line: string) => void;
  readonly #tracer: TracerChoice;
  readonly #parts: Parts;
  readonly #stopping = new AbortController();
  /** Those of the mocks, once their files are deleted. */
  #lastJournals: readonly (readonly [string, JournalEntry[]])[] | undefined;
  #cluster: Cluster | undefined;
  #isStarting = true;
  #starting: Promise<void> | undefined;
  #stopped: Promise<void> | undefined;

  /** Does not start any process. */
  constructor(
    plan: ClusterPlan,
    time: Time,
    { keepData = false, notify = () => undefined }: LocalOptions,
    tracer: TracerChoice = {},
    network: LocalNetwork = { name: 'proxies' },
  ) {
    const { name, why, mayNeedSharing } = network;
    this.network = plan.nodes.length > 1 || name === 'namespaces' ? { name, why, mayNeedSharing } : undefined;
    this.#plan = plan;
    this.#time = time;
    this.#notify = notify;
    this.#tracer = tracer;
    this.#parts = assemble({
      plan,
      network,
      time,
      keepData,
      notify,
      tracerProgram: tracer.program,
      stopping: this.#stopping,
      isStarting: () => this.#isStarting,
      isStopped: () => this.#stopped !== undefined,
    });
  }

  start(): Promise<void> {
    this.#starting ??= this.#startParts()
      .catch((error: Error) => {
        const { view, launchers } = this.#parts;
        const causes = [launchers.failure, view.limitMetIn([error.message]), ...this.#refusals];
        for (const cause of causes) if (cause !== undefined) error.message += `\n${cause}`;
        throw error;
      })
      .finally(() => {
        this.#isStarting = false;
        // It explains any other failure of the start.
        this.#assertContained();
      });
    return this.#starting;
  }

  async #startParts(): Promise<void> {
    const { outside, guard, services, addresses, links, hosts, view, clients, nodes, trees, exits, control, isReady } =
      this.#parts;
    await outside.prepare();
    await services.reach(this.#notify);
    await addresses.choosePorts();
    await links.open();
    await view.open(hosts?.launcherOf());
    await guard.prepare();
    await Promise.all([clients.start(), links.connectServices?.()]);
    await startNodes({
      plan: this.#plan,
      time: this.#time,
      nodes,
      trees,
      addresses,
      links,
      exits,
      steps: control.steps,
      operator: this.#parts.traced?.operator,
      signal: this.#stopping.signal,
      isReady,
      afterOnceRole: () => this.#assertContained(),
      notify: this.#notify,
    });
    this.#cluster = this.#capabilities();
  }

  #capabilities(): Cluster {
    const { nodes, control, clients, links, disks, hits, commands, traced, isReady, startMember } = this.#parts;
    return {
      nodes: this.#plan.nodes,
      leader: () => control.leader(),
      addressOf: (node) => nodes.address(node),
      ...control.roles,
      activity: async () => [...(await links.traffic()), ...(traced?.disks?.syncCounters ?? [])],
      ...control.administration,
      ...clients.capabilities(),
      ...processCapabilities({
        plan: this.#plan,
        time: this.#time,
        nodes,
        control,
        upgraded: commands.upgraded,
        isReady,
        start: (node) => disks.damaged?.start(node) ?? startMember(node),
      }),
      ...links.capabilities(clients.proxies),
      ...clockCapabilities(this.#plan.traced?.fast ? undefined : control.clocks, traced?.clocks),
      ...disks.capabilities(control),
      ...hits.observe(),
    };
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#stopParts();
    return this.#stopped;
  }

  async #stopParts(): Promise<void> {
    const { nodes, launchers, hits, links, assertions, clients, control, supervisor, services, view, data } =
      this.#parts;
    this.#stopping.abort('stopped');
    await links.beforeStop();
    await nodes.halt();
    // A start in progress settles soon, since the nodes are halted. Wait for it, so that what it created is stopped
    // too.
    await this.#starting?.catch(() => undefined);
    await launchers.close();
    hits.close();
    links.close?.();
    assertions.close();
    await Promise.all([clients.end(), control.close()]);
    await supervisor.shutDown(this.#time.nowNs());
    await view.close();
    await services.dropDatabases();
    supervisor.removeRegistryEntry();
    this.#lastJournals = this.#journals;
    for (const node of this.#plan.nodes) this.#plan.heldData?.hold(node, data.of(node));
    data.removeUnlessKept();
  }

  get cluster(): Cluster {
    if (this.#cluster === undefined) throw new Error('the cluster has not started');
    return this.#cluster;
  }

  get dataDirectory(): string {
    return this.#parts.data.root;
  }

  address(node: NodeName): Address | undefined {
    return this.#parts.nodes.address(node);
  }

  beginLoad(signal?: AbortSignal): Promise<void> {
    const { guard, view, trees, disks } = this.#parts;
    guard.beginLoad();
    // A node may crash later, and its mappings end with it.
    view.limits?.recordMappings(this.#plan.nodes.flatMap((node) => trees.pidsOf(node)));
    return disks.beginLoad(signal);
  }

  client(worker: number): Performer {
    return this.#parts.clients.client(worker);
  }

  transport(): Transport {
    return this.#parts.clients.transport();
  }

  shareStatuses(listener: StatusListener): void {
    this.#parts.control.statusListener = listener;
  }

  status(node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    return this.#parts.control.status(node, timeoutMs);
  }

  lostToDamage(): readonly NodeName[] {
    return this.#parts.disks.damaged?.lost ?? [];
  }

  exitsUnderFaults(): readonly ExitUnderFault[] {
    return this.#parts.exits.underFaults;
  }

  crashes(): readonly Crash[] {
    return this.#parts.exits.crashes;
  }

  logOf(node: NodeName): NodeLog {
    return this.#parts.nodes.logOf(node);
  }

  get #journals(): readonly (readonly [role: string, entries: JournalEntry[]])[] {
    const entriesOf = ([node]: readonly string[]) =>
      readJournal(this.#parts.data.of(defined(node, 'a mock has one node')));
    return (
      this.#lastJournals ?? mockRoles(this.#plan.system.topology).map(({ name, nodes }) => [name, entriesOf(nodes)])
    );
  }

  assertions(): AssertionReport {
    return this.#parts.assertions.report;
  }

  get steps(): RunningSteps {
    return this.#parts.control.steps;
  }

  notes(): readonly string[] {
    const { control, hits, services, links, disks, traced, exits } = this.#parts;
    return [
      ...exits.notes,
      ...control.steps.notes,
      ...(this.#lastJournals ?? []).flatMap((journal) => mockNotes(...journal)),
      ...hits.notes,
      ...this.#refusals,
      ...services.notes,
      ...(links.notes ?? []),
      ...(disks.damaged?.notes ?? []),
      ...(traced?.notes ?? []),
    ];
  }

  incidents(): ClusterIncidents {
    const { hosts, outside, guard, view, exits, traced, links, hits } = this.#parts;
    const [beforeCrash] = exits.crashes.flatMap(({ node }) => outside.refusalOf(node) ?? guard.refusalOf(node) ?? []);
    const logOf = (node: NodeName): string => readLog(join(this.#plan.runDirectory, files.nodeLog(node))).text;
    const ofView = view.limits && view.limitMetIn(this.#plan.nodes.map(logOf));
    return {
      inaccuracy: traced?.inaccuracy,
      obstruction: hosts?.sighting('unpublished') ?? guard.obstruction ?? beforeCrash ?? ofView,
      'hidden-timeouts': links.hiddenTimeouts,
      'outside-server': hits.unreachedServer,
      'unrecorded-call': this.#journals.map((journal) => unrecordedCall(...journal)).find(Boolean),
    };
  }

  changedFiles(): readonly ChangedFile[] {
    return this.#parts.view.changedFiles();
  }

  statements(): readonly RecordedStatement[] {
    return this.#parts.supervisor.statements;
  }

  readonly traffic: Traffic = {
    usedLinks: () => this.#parts.links.used(),
    mayBypassLinks: () => havePeerSockets(this.#plan.nodes.map(this.machine.pidsOf)),
    outsideServers: () => [...new Set(this.#parts.outside.uses.map(({ endpoint }) => addressOf(endpoint)))],
  };

  readonly machine: Machine = {
    pidsOf: (node) => this.#parts.trees.pidsOf(node),
    isBusy: (node) => this.#parts.trees.isBusy(node),
  };

  infrastructureError(): string | undefined {
    const { supervisor, hosts, traced, launchers } = this.#parts;
    const supervisorExit = this.#stopped === undefined ? supervisor.exit : undefined;
    return supervisorExit ?? hosts?.sighting('failure') ?? this.#trespass ?? traced?.failure ?? launchers.failure;
  }

  tracer(): TracerSuspicion | undefined {
    const { traced } = this.#parts;
    // A node that has reached a database outside the run must not be started again.
    if (traced === undefined || this.#trespass !== undefined) return undefined;
    const { denied } = traced;
    if (this.#plan.traced?.isOptional) return { isOptional: true, obstacle: traced.obstacle, denied };
    return traced.failure === undefined ? { denied } : undefined;
  }

  whySkipped(fault: string): SkipReason | undefined {
    return (
      whyDamageSkipped(fault, this.#plan) ?? whySkipped(fault, this.#plan.system, this.#tracer, this.network?.name)
    );
  }

  get #refusals(): string[] {
    return [...this.#parts.outside.notes, ...this.#parts.guard.notes];
  }

  /** Describes the first attempt to use a server or a database that is not the run's. */
  get #trespass(): string | undefined {
    return this.#parts.outside.error ?? this.#parts.services.error;
  }

  #assertContained(): void {
    const trespass = this.#trespass;
    if (trespass !== undefined) throw new EnvironmentError(trespass);
  }
}
