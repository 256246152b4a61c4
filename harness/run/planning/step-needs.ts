/** Refuses steps that the environment cannot run. Otherwise they would fail only after the first fault. */
import type { StepFeature } from '../../../system-under-test/contract/start-steps.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { EnvironmentDescriptor } from '../../environments/cluster/descriptor.ts';
import { UsageError } from '../../support/errors.ts';

const obstacles: Readonly<Record<StepFeature, (environment: EnvironmentDescriptor) => string | false>> = {
  command: ({ nodes }) => nodes === 'virtual' && 'a step cannot be a command; send a request instead',
  inContainer: ({ runsInContainers }) =>
    !runsInContainers && "a step cannot run in a node's container; remove 'inContainer', or use docker or compose",
  addresses: ({ nodes }) => nodes === 'existing' && "the nodes have no 'addresses'; write the port after their 'host'",
};

/** @throws UsageError */
export function requireStepFeatures(environment: EnvironmentDescriptor, system: System): void {
  const owners = [system, ...(system.topology?.roles ?? [])];
  const needs = owners.flatMap(({ afterStart, repair }) => [...(afterStart?.needs ?? []), ...(repair?.needs ?? [])]);
  for (const { feature, place } of needs) {
    const obstacle = obstacles[feature](environment);
    if (obstacle) throw new UsageError(`${place}: in the environment ${environment.name}, ${obstacle}`);
  }
}
