/** Assigns ports and directories to the nodes of a simulated cluster, and evaluates their start commands. */
import { join } from 'node:path';
import type { NodeName } from '../../../../../nemesis/cluster.ts';
import type { Command, NodeLaunch, NodeProcesses } from '../../../../../system-under-test/contract/nodes.ts';
import { dependencyAddresses, onceNodes, roleOf } from '../../../../../system-under-test/contract/topology.ts';
import { FileError } from '../../../../../system-under-test/define/yaml/located-yaml.ts';
import type { ClusterPlan, NpmPackage } from '../../../../environments/cluster/environment.ts';
import { nodeSeed } from '../../../../environments/cluster/node-seed.ts';
import { assignPorts, type Ports, portsPerNode } from '../../../../environments/cluster/ports.ts';
import { npmPackage } from '../../../../environments/processes/npm-package.ts';
import { UsageError } from '../../../../support/errors.ts';
import { printable } from '../../../../support/terminal.ts';
import { requireSimulable, type ServerCommand, serverCommandOf } from '../lockstep/server-command.ts';
import { type NodeCommand, parseNodeCommand } from '../runtime/modules/node-command.ts';
import { Refusal } from '../runtime/refusal.ts';

export const host = '127.0.0.1';
/** n1 has the ports from 21000, n2 those from 22000. */
const firstPort = 21_000;
const portsApart = 1000;

interface ProgramLaunch {
  readonly launch: NodeLaunch;
  readonly command: NodeCommand | ServerCommand;
  readonly files: NonNullable<Command['files']>;
}

export type ProgramLaunches = ReadonlyMap<NodeName, ProgramLaunch>;

/** @throws Refusal if a node is neither a Node.js program nor a database server that runs in lockstep */
export async function programLaunches(
  plan: Pick<ClusterPlan, 'system' | 'nodes' | 'seed' | 'options' | 'bugs'>,
  signal: AbortSignal,
): Promise<ProgramLaunches> {
  const { system, nodes, seed, options, bugs } = plan;
  const { topology } = system;
  const processes = system.processes!;
  for (const role of topology?.roles ?? []) requireSimulable(system, role);
  if (processes.fixedPorts === undefined) throw new Refusal(`system '${system.name}'`, 'chooses its own ports', '');
  if (processes.stockPorts !== undefined)
    throw new Refusal(
      `system '${system.name}'`,
      'has the same ports on every node',
      '',
      'remove start.clientPort and start.peerPort',
    );
  const all = [...nodes, ...onceNodes(topology)];
  const portsOf = (node: NodeName): Ports => {
    const first = firstPort + portsApart * all.indexOf(node);
    return assignPorts(
      processes,
      Array.from({ length: portsPerNode(processes) }, (_, at) => first + at),
    );
  };
  const byNode = <T>(select: (ports: Ports) => T): Record<NodeName, T> =>
    Object.fromEntries(all.map((node) => [node, select(portsOf(node))]));
  const peers = byNode(({ peerPort }) => `${host}:${peerPort}`);
  const addresses = byNode(({ ports }) =>
    Object.fromEntries(Object.entries(ports).map(([name, port]) => [name, `${host}:${port}`])),
  );
  const installed = await installedPackage(processes, signal);
  const directory = processes.folder ?? process.cwd();
  const launches = new Map<NodeName, ProgramLaunch>();
  for (const [index, id] of all.entries()) {
    const launch: NodeLaunch = {
      id,
      host,
      peers,
      addresses,
      options,
      bugs,
      generation: 1,
      members: nodes,
      testHooks: false,
      ...portsOf(id),
      dependencies: dependencyAddresses(topology, id, (to) => `${host}:${portsOf(to).clientPort}`),
      dataDirectory: `/faultline/${id}`,
      ...(installed && { packageFolder: join(installed.home, installed.path) }),
      cluster: 'simulated',
      seed: nodeSeed(seed, index, 0),
    };
    const role = roleOf(topology, id);
    const who = role === undefined ? `system '${system.name}'` : `role '${role.name}'`;
    let given: Command;
    try {
      given = await processes.command(launch);
    } catch (error) {
      throw error instanceof FileError ? new UsageError(error.message, { cause: error }) : error;
    }
    const command = serverCommandOf(role, given, launch, directory) ?? parseNodeCommand(who, given, directory);
    launches.set(id, { launch, command, files: given.files ?? {} });
  }
  return launches;
}

/** Asking npm for its settings takes longer than a seed. */
const packages = new Map<string, NpmPackage>();

/** Installs the system's npm package, if it has one. */
async function installedPackage(processes: NodeProcesses, signal: AbortSignal): Promise<NpmPackage | undefined> {
  const spec = await processes.npmPackage?.();
  if (spec === undefined) return undefined;
  const notify = (line: string): void => void process.stderr.write(`${printable(line)}\n`);
  if (!packages.has(spec)) packages.set(spec, await npmPackage(spec, notify, { signal }));
  return packages.get(spec);
}
