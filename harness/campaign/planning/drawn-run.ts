/** A run that faultline has chosen, as the search, the matrix and swarms build it. */

import assert from 'node:assert';
import { type FaultSpec, formatFaults } from '../../../nemesis/fault-list.ts';
import { requestedSize } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { managedNodes, routesOf } from '../../../system-under-test/contract/topology.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import { defaultEnvironmentFor } from '../../run/plan.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { allowsFault, type RunContext } from '../../workloads/exclusions.ts';
import type { PlannedCluster } from '../../workloads/fault-obstacles.ts';
import { workloadsIn } from '../../workloads/sharing.ts';

/** Everything about a run that determines which faults it may have. */
export interface RunSetup {
  readonly system: System;
  readonly environment: string | undefined;
  readonly isolation?: string | undefined;
  readonly workload: string;
  readonly nodes: number;
  readonly options: Readonly<Record<string, string>>;
  /** See `RunRequest.hasDrawnFaults`. */
  readonly canSkipFaults: boolean;
}

export interface DrawnRun extends RunSetup {
  readonly faults: readonly FaultSpec[];
}

export interface PlannedContext extends RunContext {
  readonly cluster: PlannedCluster;
}

export function contextOf(setup: RunSetup): PlannedContext {
  const { system, options, isolation, canSkipFaults } = setup;
  const { topology, processes, stdio } = system;
  const { nodes: hosting, field, hasLinks } = environmentNamed(setup.environment ?? defaultEnvironmentFor(system));
  const size = topology ? managedNodes(topology).length : requestedSize(processes, setup.nodes);
  let linkEnds = topology ? new Set(routesOf(topology, true).flatMap(({ from, to }) => [from, to])).size : size;
  if (hasLinks && field && system[field]) linkEnds = hasLinks(system, options) ? Math.max(2, linkEnds) : 0;
  const workload = stdio === undefined ? workloadNamed(workloadsIn(setup.workload)[0]) : undefined;
  return { system, workload, options, isolation, cluster: { hosting, size, linkEnds, canSkipFaults } };
}

/** The value of `--nemesis`. */
export function nemesisOf(run: DrawnRun): string {
  const context = contextOf(run);
  for (const { name } of run.faults)
    assert(allowsFault(name, context), `internal error: the excluded fault ${name} was drawn for ${run.workload}`);
  return formatFaults(run.faults);
}
