/** The commands with which a system starts its programs. */
import type { Command, NodeLaunch, NodeProcesses } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { StartedProgram } from './fingerprint.ts';

export const nodeProgram = (
  { program = 'node', arguments: args, environment }: Command,
  { folder }: NodeProcesses,
  { dataDirectory }: NodeLaunch,
  isInContainer: boolean,
): StartedProgram => ({ words: [program, ...args], environment, directory: folder, dataDirectory, isInContainer });

/** The programs that need no `NodeLaunch`: those of clients and `System.stdio`. */
export async function otherPrograms({ connections, stdio }: System): Promise<StartedProgram[]> {
  return [
    ...(connections?.command === undefined ? [] : [await connections.command()]),
    ...(stdio === undefined ? [] : [{ words: [stdio.path, ...stdio.arguments] }]),
  ];
}
