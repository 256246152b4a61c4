import { definitionOf } from '../../nemesis/actions/action.ts';
import type { CapabilityName } from '../../nemesis/actions/definition.ts';
import { faultNameIn, splitDuration } from '../../nemesis/fault-length.ts';
import { splitFaults, walkName } from '../../nemesis/fault-list.ts';
import { faultKinds, kindsOf } from '../../nemesis/faults/catalogue.ts';
import type { FaultSettings } from '../../nemesis/faults/kind.ts';
import { messageDefects } from '../../nemesis/faults/link-target.ts';
import { defaultFaultSettings, scenarioNeeds } from '../../nemesis/parse-nemesis.ts';
import { clusterSizes } from '../../system-under-test/contract/nodes.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { clientNodes, serviceRoles, unmanagedNodes } from '../../system-under-test/contract/topology.ts';

/** The names that `--nemesis` can target in this system. */
export function faultSettingsFor(system: System, nodes: readonly string[]): FaultSettings {
  const { health, simulation, topology, processes } = system;
  const single = [...nodes, ...unmanagedNodes(topology)].map((node) => [node, [node]]);
  const roles = topology?.roles.map((role) => [role.name, role.nodes]) ?? [];
  return {
    ...defaultFaultSettings,
    roles: Object.keys(health.roles ?? {}),
    nodes,
    sizes: clusterSizes(processes) ?? (health.hasRecovered && majoritiesOf(nodes)),
    groups: Object.fromEntries([...roles, ...single]),
    pluggedIn: simulation === undefined,
    ...(isStatelessOnDatabase(system) && { statelessNodes: clientNodes(topology, nodes) }),
  };
}

/** Whether clients use servers without a leader, which keep their state in a database. */
export function isStatelessOnDatabase({ topology, health }: System): boolean {
  const servers = topology?.roles.find(({ name }) => name === topology.clientsUse);
  if (servers === undefined || servers.service !== undefined || servers.hasPeers || health.hasLeader) return false;
  return serviceRoles(topology).length > 0;
}

/** Where nodes may lose their data, the harness keeps a majority of all of them in the cluster. */
const majoritiesOf = (nodes: readonly string[]): number[] =>
  nodes.map((_, at) => at + 1).filter((size) => 2 * size > nodes.length);

function mayUse(capability: CapabilityName, nemesis: string): boolean {
  const names = splitFaults(nemesis).map(faultNameIn);
  if (names.some((name) => scenarioNeeds(name, capability))) return true;
  return faultKinds
    .filter(({ name }) => names.includes(name) || names.includes('all'))
    .some(({ actions }) => actions.some((action) => definitionOf(action).capability === capability));
}

/** The capabilities that these faults are limited to. Undefined if one may do anything, as `all` and scenarios may. */
export function capabilitiesUsedBy(nemesis: string): CapabilityName[] | undefined {
  const names = splitFaults(nemesis).map(faultNameIn);
  const actions = names.filter((name) => name !== 'none' && name !== walkName).map(kindsOf);
  if (actions.some((kinds) => kinds.length === 0)) return undefined;
  // A power loss is recorded as a kill.
  const power: CapabilityName[] = names.includes('power') ? ['power'] : [];
  return [...actions.flat().map((action) => definitionOf(action).capability), ...power];
}

/** Whether the run may slow down the links between its nodes. */
export const shapesLinks = (nemesis: string): boolean => mayUse('linkQualities', nemesis);

/** Whether the run names a defect of links that only datagrams can have, in a system that may use them. */
export const needsDatagrams = (nemesis: string, system: System): boolean =>
  system.processes?.fixedPorts !== undefined &&
  splitFaults(nemesis).some((fault) => messageDefects.some((defect) => fault.trim().startsWith(`link:${defect}`)));

/** Whether the run may inject faults into the connections of its clients. */
export const disruptsClients = (nemesis: string): boolean => mayUse('connections', nemesis);

/** Whether the run may pause its clients. */
export const pausesClients = (nemesis: string): boolean =>
  capabilitiesUsedBy(nemesis)?.includes('clientProcesses') ?? true;

/** Whether the nodes run a user's program, whose file format the harness does not know. */
export const hasOpaqueFiles = ({ processes }: System): boolean => processes?.fixedPorts !== undefined;

/** Whether the run names a fault that damages the files of a user's program. */
export function damagesFiles(nemesis: string, system: System): boolean {
  const faults = splitFaults(nemesis).map((fault) => splitDuration(fault.trim()).name);
  const isDamage = (fault: string): boolean =>
    ['disk:flip', 'disk:truncate'].includes(fault) || faultNameIn(fault) === 'data-loss';
  return hasOpaqueFiles(system) && faults.some(isDamage);
}
