/** Connects the events in the life of a node's process to the other parts. */

import { join } from 'node:path';
import type { NodeName } from '../../../../nemesis/cluster.ts';
import { configDirectoryOf } from '../../../../system-under-test/contract/config-files.ts';
import { roleOf } from '../../../../system-under-test/contract/topology.ts';
import { files } from '../../../store/names.ts';
import { commandInView, directoryInView } from '../../../support/view-entry.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { ServiceContainer, type ServiceContainerOptions } from '../../engine/service-container.ts';
import { listenersAt, type PortListeners } from '../../network/socket-owners.ts';
import { ConfigFiles } from '../../processes/config-files.ts';
import { type LocalNode, NodeProcess, type NodeProcessOptions } from '../../processes/node-process.ts';
import { startNode } from '../../processes/start-child.ts';
import { imageOf } from '../../services/server-command.ts';
import { host, type LocalAddresses } from '../local-addresses.ts';
import type { RunFiles } from '../view/run-files.ts';
import type { NodeCommands } from './commands.ts';
import type { DataDirectories } from './data-directories.ts';
import type { NodeExits } from './exits.ts';
import type { HostLinks } from './host-links.ts';
import type { Launchers } from './launchers.ts';
import type { ProcessTrees } from './process-trees.ts';
import type { RunSupervisor } from './supervisor.ts';

export interface CreateNodeOptions {
  readonly plan: Pick<ClusterPlan, 'system' | 'runDirectory' | 'onProcess'>;
  readonly commands: Pick<NodeCommands, 'of'>;
  readonly launchers: Omit<Launchers, 'close'>;
  readonly view: Pick<RunFiles, 'entry' | 'limits'>;
  readonly data: Pick<DataDirectories, 'of' | 'create' | 'wipe'>;
  readonly addresses: Pick<LocalAddresses, 'ports' | 'portsOf' | 'hostOf'>;
  /** Present in namespaces. */
  readonly hosts: Pick<HostLinks, 'pidOf'> | undefined;
  readonly supervisor: Pick<RunSupervisor, 'handle'>;
  readonly trees: Pick<ProcessTrees, 'onSpawn' | 'descendantsOf' | 'assertFaultsCanReach'>;
  readonly exits: Pick<NodeExits, 'onUnexpectedExit' | 'onZombies'>;
  /** For a service that runs in a container. */
  readonly container: Omit<ServiceContainerOptions, 'service'>;
  onStarted(node: NodeName): void;
  onWipe(node: NodeName): void;
}

/** Does not start the node. `index` is its position among all nodes. */
export function createNode(name: NodeName, index: number, options: CreateNodeOptions): LocalNode {
  const node = processOptionsOf(name, index, options);
  const service = roleOf(options.plan.system.topology, name)?.service;
  if (service === undefined || imageOf(service) === undefined) return new NodeProcess(node);
  return new ServiceContainer(node, { ...options.container, service });
}

function processOptionsOf(name: NodeName, index: number, options: CreateNodeOptions): NodeProcessOptions {
  const { plan, commands, launchers, view, data, addresses, supervisor, trees, exits } = options;
  const { system } = plan;
  const configFiles = new ConfigFiles();
  return {
    name,
    get host() {
      return addresses.hostOf(name);
    },
    logPath: join(plan.runDirectory, files.nodeLog(name)),
    redact: system.redact,
    listens: roleOf(system.topology, name)?.listens,
    ...(system.processes?.fixedPorts !== undefined && {
      ports: () => addresses.portsOf(name),
      descendants: (pid) => trees.descendantsOf({ name, pid }),
    }),
    command: (incarnation, generation) => commands.of(name, index, incarnation, generation),
    onStarting: async () => {
      await launchers.prepare(name);
      await supervisor.handle.setStarting(name, true);
      // A node may connect to its own address as soon as it listens. MongoDB leaves its replica set if that fails.
      const port = addresses.ports.get(name)?.peerPort;
      if (port !== undefined) await supervisor.handle.setTarget(name, { host: addresses.hostOf(name), port });
    },
    onStartingOnce: () => launchers.prepareOnce(name),
    spawn: (given, logPath) => {
      const command = commandInView(view.entry, given);
      const folder = directoryInView(view.entry, system.processes?.folder);
      const user = launchers.userOf(name);
      data.create(name, user);
      configFiles.createDirectory(configDirectoryOf(data.of(name)), user);
      configFiles.write(command, user);
      return startNode(command, logPath, folder, user, launchers.of(name));
    },
    onSpawn: async (pid) => {
      if (pid === undefined) return supervisor.handle.setStarting(name, false);
      plan.onProcess?.(name, 'start');
      trees.onSpawn({ name, pid });
      await supervisor.handle.register(name, pid);
    },
    onAddressChange: async (peerAddress) => {
      const ports = addresses.ports.get(name);
      if (peerAddress !== undefined && ports !== undefined)
        await trees.assertFaultsCanReach(name, ports, (port) => serversOf(name, port, options));
      await supervisor.handle.setTarget(name, peerAddress);
      if (peerAddress !== undefined) options.onStarted(name);
    },
    onExit: (pid, how, isExpected, diskFaults = []) => {
      supervisor.handle.unregister(pid).catch(() => undefined); // irrelevant once the supervisor has exited
      plan.onProcess?.(name, 'exit', how);
      if (!isExpected) exits.onUnexpectedExit(name, how, diskFaults);
    },
    beforeEnd: (pids) => view.limits?.recordMappings(pids),
    onZombies: () => exits.onZombies(),
    afterExit: () => launchers.afterExit(name),
    wipe: () => {
      options.onWipe(name);
      configFiles.reset();
      data.wipe(name);
    },
  };
}

/** A port that nothing serves in the node's namespace may be served on the machine's network, as by a container. */
function serversOf(node: NodeName, port: number, options: CreateNodeOptions): PortListeners | undefined {
  const { hosts, addresses, supervisor } = options;
  const own = listenersAt(port, hosts?.pidOf(node));
  if (own !== undefined || hosts === undefined || addresses.hostOf(node) !== host) return own;
  const ofMachine = listenersAt(port);
  return ofMachine?.among([supervisor.handle.pid]).length ? undefined : ofMachine;
}
