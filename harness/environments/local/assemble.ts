/** Creates the parts of a local cluster, and gives each one the others that it needs. */

import { randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import type { NodeName } from '../../../nemesis/cluster.ts';
import { onceNodes } from '../../../system-under-test/contract/topology.ts';
import { defined } from '../../support/defined.ts';
import { findNodeProcesses } from '../../support/process-scan.ts';
import type { Time } from '../../support/time.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { NodeControl } from '../control/node-control.ts';
import { LocalAssertions } from './assertions/local-assertions.ts';
import type { LocalNetwork } from './choose-network.ts';
import { NodeGuard } from './guard/node-guard.ts';
import { OutsideServers } from './guard/outside-servers.ts';
import { RunSockets } from './guard/run-sockets.ts';
import { InterceptedRoutes } from './intercepted-routes.ts';
import { LocalAddresses } from './local-addresses.ts';
import { addressOf } from './machine-servers.ts';
import { ClusterClients } from './parts/clients.ts';
import { NodeCommands } from './parts/commands.ts';
import { createNode } from './parts/create-node.ts';
import { DataDirectories } from './parts/data-directories.ts';
import { LocalDisks } from './parts/disks.ts';
import { ExistingServices } from './parts/existing-services.ts';
import { NodeExits } from './parts/exits.ts';
import { HitObservers } from './parts/hits.ts';
import { HostLinks, type HostLinksOptions } from './parts/host-links.ts';
import { Launchers } from './parts/launchers.ts';
import { type ClusterLinks, ProxyLinks } from './parts/links.ts';
import { LocalNodes } from './parts/nodes.ts';
import { ProcessTrees } from './parts/process-trees.ts';
import { RunSupervisor } from './parts/supervisor.ts';
import { SocketTracers } from './socket-tracers.ts';
import { TracedNodes } from './traced-nodes.ts';
import { RunFiles } from './view/run-files.ts';

const readyCheckTimeoutMs = 2000;

export interface AssemblyOptions {
  readonly plan: ClusterPlan;
  readonly network: LocalNetwork;
  readonly time: Time;
  readonly keepData: boolean;
  /** Absent if no fault needs the tracer. */
  readonly tracerProgram: string | undefined;
  /** Aborting it ends a start in progress. */
  readonly stopping: AbortController;
  isStarting(): boolean;
  /** Whether `stop` has been called. */
  isStopped(): boolean;
  notify(line: string): void;
}

export type Parts = Readonly<ReturnType<typeof assemble>>;

/** Creates the run's directories, but starts no process. Only callbacks refer to a part that is created later. */
export function assemble({
  plan,
  network,
  time,
  keepData,
  tracerProgram,
  stopping,
  isStarting,
  isStopped,
  notify,
}: AssemblyOptions) {
  const { system } = plan;
  const clusterId = `run-${randomUUID()}`;
  const data = new DataDirectories(clusterId, keepData);
  const view = new RunFiles(plan, data.root);
  mkdirSync(plan.runDirectory, { recursive: true });
  const nodes = new LocalNodes(plan);
  const trees = new ProcessTrees(clusterId);
  const supervisor = new RunSupervisor({ plan, clusterId, data });
  const intercepted = new InterceptedRoutes();
  const addresses = new LocalAddresses(plan, network.name, intercepted, () => supervisor.handle);
  const outside = new OutsideServers(plan, (node) => {
    // After the start, the caller reads the error and stops its requests.
    if (!isStarting()) return;
    if (node !== undefined) trees.killGroup(node);
    stopping.abort('stopped');
  });
  const onOutside: HostLinksOptions['onOutside'] = ({ node, protocol, isOnMachine, ...to }) =>
    outside.onRefused({
      node,
      address: addressOf(to),
      kind: protocol === 'tcp' ? 'connection' : 'datagram',
      isOnMachine,
    });
  const hosts = network.tools && new HostLinks({ plan, network, nodes, addresses, supervisor, onOutside });
  const assertions = new LocalAssertions(plan, time, data.root);

  const sockets = new RunSockets({
    hasPort: (port) => addresses.hasPort(port) || supervisor.hasRelayAt(port),
    // After in-process tests, the servers of the test runner stand for outside services.
    ownsHarness: () => plan.outside?.isBlocked !== true,
    pids: () => [
      supervisor.handle.pid,
      ...nodes.names.flatMap((node) => trees.pidsOf(node)),
      ...findNodeProcesses(clusterId, []).map(({ pid }) => pid),
    ],
  });
  const guard = new NodeGuard({ plan, isOnMachineNetwork: hosts === undefined, outside, sockets, view });
  const services = new ExistingServices(system.topology, outside);

  const traced =
    tracerProgram === undefined
      ? undefined
      : new TracedNodes({
          program: tracerProgram,
          plan,
          time,
          dataDirectory: data.root,
          view,
          network: {
            ports: addresses.ports,
            supervisor: () => supervisor.handle,
            processesOf: (node) => trees.processesOf(node),
          },
          processOf: (node) => nodes.processOf(node),
        });
  const launchers = new Launchers({
    system,
    clusterId,
    view,
    hosts,
    traced,
    sockets: new SocketTracers(plan, addresses, data.root),
    guard,
    onChildCrash: (node, crash) => exits.onChildCrash(node, crash),
  });
  const commands = new NodeCommands({ plan, clusterId, addresses, data, assertions });
  const exits: NodeExits = new NodeExits({
    time,
    nodes,
    directories: [data.root, plan.runDirectory],
    // An exit after the guard's refusal is no bug of the system.
    isOver: () => isStopped() || outside.error !== undefined,
    faultsAtExit: (node) => {
      const faults = control.membershipFaults(node);
      if (disks.damaged?.recordExit(node) || disks.hasFlippedLog(node)) faults.push({ kind: 'damaged-files' });
      if (traced?.operator?.allowsExits) faults.push({ kind: 'missing-peers' });
      return faults;
    },
  });
  for (const [index, name] of [...plan.nodes, ...onceNodes(system.topology)].entries()) {
    const node = createNode(name, index, {
      plan,
      commands,
      launchers,
      view,
      data,
      addresses,
      supervisor,
      trees,
      hosts,
      exits,
      container: { cluster: clusterId, notify, signal: stopping.signal },
      onStarted: (started) => control.steps.started(started),
      onWipe: (wiped) => disks.onWipe(wiped),
    });
    nodes.add(node);
  }

  const isReady = async (node: NodeName): Promise<boolean> =>
    (await control.status(node, readyCheckTimeoutMs)) !== undefined;
  /** A node that was removed from the cluster stays down. */
  const startMember = async (node: NodeName): Promise<void> => {
    if (!control.isRemoved(node)) await nodes.of(node).start();
  };
  const disks = new LocalDisks({ plan, time, nodes, data, traced, start: startMember, isReady });
  const isDirect = network.name === 'direct';
  const links: ClusterLinks =
    hosts ??
    new ProxyLinks({
      plan,
      isDirect,
      nodes,
      trees,
      addresses,
      supervisor,
      services,
      intercepted,
      network: traced?.network,
    });
  const hits = new HitObservers({ plan, nodes, trees, addresses, hosts, supervisor, outside, traced });
  const clients = new ClusterClients({
    plan,
    time,
    clusterId,
    nodes,
    addresses,
    supervisor,
    view,
    isQuarantined: (node) => disks.damaged?.isQuarantined(node) ?? false,
  });
  const control = new NodeControl({
    system,
    cluster: clusterId,
    spares: plan.spares,
    nodes: plan.nodes,
    time,
    wallMs: () => Date.now(),
    samples: 3,
    transport: () => clients.transport(),
    runCommand: (command, signal) => launchers.runCommand(command, signal),
    addressOf: (node) => nodes.address(node),
    state: (node) => nodes.state(node),
    restartWithoutData: (node) => nodes.processOf(node).restartWithoutData(),
    wipe: (node) => nodes.processOf(node).wipe(),
    hosts: {
      peers: () => addresses.peersOf(defined(plan.nodes[0], 'a cluster has a node')),
      kill: (node) => nodes.processOf(node).kill(),
      join: (node, members) => {
        commands.members.set(node, members);
        return nodes.of(node).start();
      },
    },
  });

  return {
    data,
    view,
    nodes,
    trees,
    supervisor,
    addresses,
    assertions,
    outside,
    guard,
    services,
    traced,
    launchers,
    commands,
    exits,
    disks,
    links,
    hosts,
    hits,
    clients,
    control,
    isReady,
    startMember,
  };
}
