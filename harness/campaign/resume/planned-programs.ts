/** Finds the programs that a run would start, without starting it. */

import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeLaunch } from '../../../system-under-test/contract/nodes.ts';
import { requestedSize } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { dependencyAddresses, managedNodes, onceNodes, roleOf } from '../../../system-under-test/contract/topology.ts';
import { nodeProgram, otherPrograms } from '../../config/programs/commands.ts';
import type { StartedProgram } from '../../config/programs/fingerprint.ts';
import { simulatedSecret, systemNamed } from '../../config/systems.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import { assignPorts, portsPerNode } from '../../environments/cluster/ports.ts';
import type { RunRequest } from '../../run/plan.ts';

/** The part of a request that selects its programs. */
export type Setup = Pick<RunRequest, 'system' | 'environment' | 'nodes' | 'options'>;

export const setupOf = ({ system, environment, nodes, options }: Setup): Setup => ({
  system,
  environment,
  nodes,
  options,
});

const host = '127.0.0.1';
const maxWaitMs = 30_000;

/**
 * `images` are those that the nodes run and that faultline does not build.
 *
 * @throws any error of the system's file or of its start functions
 */
export async function plannedPrograms(setup: Setup): Promise<{ commands: StartedProgram[]; images: string[] }> {
  const defined = systemNamed(setup.system, simulatedSecret);
  const { nodes: where } = environmentNamed(setup.environment);
  const commands: StartedProgram[] = [];
  const images: string[] = [];
  for (const options of versionsOf(defined, setup.options)) {
    const system = defined.configured?.(options) ?? defined;
    const image = system.processes?.image;
    if (image !== undefined && !image.isBuilt) images.push(await image.source());
    commands.push(...(await otherPrograms(system)));
    if (where !== 'existing')
      commands.push(...(await nodePrograms(system, setup.nodes, options, where === 'containers')));
  }
  return { commands, images };
}

/** The system's own options: before an upgrade and, if one is given as `OLD..NEW`, after it. */
function versionsOf({ options }: System, given: Setup['options']): Setup['options'][] {
  const own = Object.entries(given)
    .filter(([name]) => Object.hasOwn(options, name))
    .map(([name, value]) => ({ name, sides: options[name]?.values?.includes(value) ? [value] : value.split('..') }));
  const versionAt = (side: number) => Object.fromEntries(own.map(({ name, sides }) => [name, sides.at(side) ?? '']));
  return own.some(({ sides }) => sides.length > 1) ? [versionAt(0), versionAt(-1)] : [versionAt(0)];
}

/** A start function may write files, so each node gets a temporary data directory. */
async function nodePrograms(
  { processes, topology }: System,
  size: number,
  options: Setup['options'],
  isInContainer: boolean,
): Promise<StartedProgram[]> {
  if (processes === undefined || processes.image !== undefined) return [];
  const length = requestedSize(processes, size);
  const members = topology
    ? [...managedNodes(topology), ...onceNodes(topology)]
    : Array.from({ length }, (_, at) => `n${at + 1}`);
  const count = portsPerNode(processes);
  const portsOf = (node: string) =>
    assignPorts(
      processes,
      Array.from({ length: count }, (_, at) => 21_000 + 100 * members.indexOf(node) + at),
    );
  const byNode = <Value>(select: (node: string) => Value) =>
    Object.fromEntries(members.map((node) => [node, select(node)]));
  const peers = byNode((node) => `${host}:${portsOf(node).peerPort}`);
  const addresses = byNode((node) =>
    Object.fromEntries(Object.entries(portsOf(node).ports).map(([name, port]) => [name, `${host}:${port}`])),
  );
  const scratch = await mkdtemp(join(tmpdir(), 'faultline-programs-'));
  const finished = new AbortController();
  const timeout = sleep(maxWaitMs, undefined, { signal: finished.signal }).then(() => {
    throw new Error(`the start commands were not returned within ${maxWaitMs / 1000} s`);
  });
  timeout.catch(() => undefined);
  try {
    const programs: StartedProgram[] = [];
    for (const id of members) {
      const role = roleOf(topology, id);
      if ((role?.service ?? role?.recordedCalls) !== undefined) continue;
      const launch: NodeLaunch = {
        id,
        host,
        members,
        peers,
        addresses,
        options,
        ...portsOf(id),
        generation: 1,
        cluster: 'fingerprint',
        seed: 0,
        bugs: [],
        testHooks: false,
        dependencies: dependencyAddresses(topology, id, (to) => `${host}:${portsOf(to).clientPort}`),
        dataDirectory: join(scratch, id),
        // The system names the package's exact version.
        ...(processes.npmPackage && { packageFolder: join(scratch, id, 'package') }),
      };
      await mkdir(launch.dataDirectory);
      const command = await Promise.race([processes.command(launch), timeout]);
      programs.push(nodeProgram(command, processes, launch, isInContainer));
    }
    return programs;
  } finally {
    finished.abort();
    await rm(scratch, { recursive: true, force: true });
  }
}
