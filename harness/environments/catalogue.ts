/**
 * An environment is a place where a cluster runs. Each implements `cluster/environment.ts`, and this file lists them.
 */

import type { System } from '../../system-under-test/contract/system.ts';
import { extensions } from '../extensions/index.ts';
import { UsageError, unknownName } from '../support/errors.ts';
import { setting } from '../support/settings.ts';
import { printable } from '../support/terminal.ts';
import type { EnvironmentDescriptor } from './cluster/descriptor.ts';
import { defaultReadyTimeoutMs, type Environment } from './cluster/environment.ts';
import { compose } from './compose/descriptor.ts';
import { docker } from './docker/descriptor.ts';
import { external } from './external/descriptor.ts';
import { local } from './local/descriptor.ts';
import { ssh } from './ssh/descriptor.ts';

export const environments: readonly EnvironmentDescriptor[] = [
  local,
  docker,
  compose,
  ssh,
  external,
  ...extensions.flatMap((extension) => extension.environments ?? []),
];

export const findEnvironment = (name: string | undefined): EnvironmentDescriptor | undefined =>
  environments.find((environment) => environment.name === name);

/** @throws UsageError */
export function environmentNamed(name: string): EnvironmentDescriptor {
  const found = findEnvironment(name);
  if (found !== undefined) return found;
  throw unknownName(
    'environment',
    name,
    environments.map((environment) => environment.name),
  );
}

export const createEnvironment = (name: string): Promise<Environment> =>
  environmentNamed(name).create((line) => void process.stderr.write(`${printable(line)}\n`));

/** Whether the nodes, and their data, may exist before and after a run. */
export const outlivesRun = (name: string | undefined): boolean => findEnvironment(name)?.nodes === 'existing';

/** Whether a run takes no real time, and repeats exactly. */
export const hasVirtualTime = (name: string | undefined): boolean => findEnvironment(name)?.nodes === 'virtual';

/** The time that a cluster may take to become ready, and to recover from faults. */
export const readyTimeoutMs = (system: System, name: string): number =>
  findEnvironment(name)?.readyTimeoutMs?.(system) ?? system.processes?.readyWithinMs ?? defaultReadyTimeoutMs;

/** @throws UsageError if the system does not describe the environment's cluster */
export function requireField({ name, field, nodes }: EnvironmentDescriptor, system: System): void {
  if (system.processes?.image !== undefined && field === undefined && nodes !== 'containers')
    throw new UsageError(
      `system '${system.name}' starts from an image, which needs ${setting('environment', docker.name)}`,
    );
  if (field !== undefined && system[field] === undefined)
    throw new UsageError(`--environment ${name} needs a field '${field}' in the definition of system '${system.name}'`);
}
