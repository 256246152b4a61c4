import type { Command, NodeLaunch, NodeProcesses } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { mockRoles } from '../../../system-under-test/contract/topology.ts';
import type { NodeStart } from '../../store/violation-record.ts';
import type { RunPlan } from '../plan.ts';

export interface ObservedCommand {
  readonly command: Command;
  readonly launch: NodeLaunch;
  readonly system: System;
  readonly processes: NodeProcesses;
  readonly isUpgraded: boolean;
}

type OnCommand = (observed: ObservedCommand) => void;

/** A system that reports each command that starts a node other than a mock. No start function is called an extra time. */
export function observingSystem(system: System, onCommand: OnCommand, isUpgraded = false): System {
  const { processes } = system;
  if (processes === undefined) return system;
  const mocks = mockRoles(system.topology).flatMap(({ nodes }) => nodes);
  const command: NodeProcesses['command'] = (launch) => {
    const pending = processes.command(launch);
    // The caller gets the original promise, because another one would reorder the events of a simulation.
    if (!mocks.includes(launch.id))
      Promise.resolve(pending).then(
        (given) => onCommand({ command: given, launch, system, processes, isUpgraded }),
        () => undefined,
      );
    return pending;
  };
  return { ...system, processes: { ...processes, command } };
}

export function observingCommands(plan: RunPlan, onCommand: OnCommand): RunPlan {
  const upgraded = plan.upgraded && {
    ...plan.upgraded,
    system: observingSystem(plan.upgraded.system, onCommand, true),
  };
  return { ...plan, system: observingSystem(plan.system, onCommand), ...(upgraded && { upgraded }) };
}

export function startOf({ command, launch }: ObservedCommand): NodeStart {
  const { program = 'node', environment = {}, files = {} } = command;
  return { node: launch.id, words: [program, ...command.arguments], environment, files };
}
