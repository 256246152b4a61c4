/** Loads the hooks into the application's local processes. */
import { dirname, join } from 'node:path';
import type { Command, NodeLaunch } from '../../../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../../../system-under-test/contract/system.ts';
import { roleOf } from '../../../../../system-under-test/contract/topology.ts';
import { preloadVariables } from '../../../../environments/processes/preload/preload.ts';
import type { Contexts } from './contexts.ts';

export const hooks = {
  node: 'harness/extensions/web-apps/race/hooks/node.cjs',
  python: 'harness/extensions/web-apps/race/hooks/python.py',
};

export function withHooks(system: System, contexts: Contexts): System {
  const { processes, topology } = system;
  if (processes === undefined || process.env.FAULTLINE_SOURCE_LINES === 'off') return system;
  const hookedCommand = async (launch: NodeLaunch): Promise<Command> => {
    const command = await processes.command(launch);
    const role = roleOf(topology, launch.id);
    if (role === undefined || (role.service ?? role.recordedCalls) !== undefined) return command;
    // It is removed with the cluster's data, also if the harness is killed.
    const path = join(dirname(launch.dataDirectory), `.calls-${launch.id}`);
    if (contexts.logs.get(launch.id)?.path !== path) contexts.addLog(launch.id, path);
    const { program = 'node', environment } = command;
    const words = [program, ...command.arguments];
    const variables = preloadVariables(hooks, { words, environment, directory: processes.folder });
    return { ...command, environment: { ...environment, ...variables, FAULTLINE_CALL_LOG: path } };
  };
  return { ...system, processes: { ...processes, command: hookedCommand } };
}
