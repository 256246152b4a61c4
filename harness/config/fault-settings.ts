import { faultNameIn } from '../../nemesis/fault-length.ts';
import { defaultFaultSettings, type FaultSettings } from '../../nemesis/nemeses.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { unmanagedNodes } from '../../system-under-test/contract/topology.ts';

/** The names that `--nemesis` can target in this system, and what `all` includes for it. */
export function faultSettingsFor({ health, simulation, topology }: System, nodes: readonly string[]): FaultSettings {
  const single = [...nodes, ...unmanagedNodes(topology)].map((node) => [node, [node]]);
  const roles = topology?.roles.map((role) => [role.name, role.nodes]) ?? [];
  return {
    ...defaultFaultSettings,
    roles: Object.keys(health.roles ?? {}),
    nodes,
    groups: Object.fromEntries([...roles, ...single]),
    pluggedIn: simulation === undefined,
    hasTopology: topology !== undefined,
  };
}

/** Whether the run may slow down the links between its nodes. */
export const shapesLinks = (nemesis: string): boolean =>
  nemesis
    .split(',')
    .map(faultNameIn)
    .some((name) => name === 'link' || name === 'all');

/** Whether the run may inject faults into the connections of its clients. */
export const disruptsClients = (nemesis: string, { topology }: System): boolean =>
  nemesis
    .split(',')
    .map(faultNameIn)
    .some((name) => name === 'lost-reply' || name === 'connection-reset' || (name === 'all' && topology !== undefined));
