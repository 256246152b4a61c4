/** Warns about the settings of a run that its system, workload or environment overrides. */

import { clientNodes } from '../../system-under-test/contract/topology.ts';
import { environmentNamed } from '../environments/catalogue.ts';
import type { RunPlan } from '../run/plan.ts';
import { counted } from '../support/format.ts';
import { concurrency } from '../support/units.ts';
import { exclusionOf } from '../workloads/exclusions.ts';
import { type Args, number, warn, warnIgnored } from './command.ts';
import { givenOptions } from './run-options.ts';

export function warnIgnoredSettings(args: Args, plan: RunPlan): void {
  const { system, workload, nodes, request, environment } = plan;
  if (number(args, 'nodes') !== nodes.length)
    warnIgnored(args, ['nodes'], `system '${system.name}' defines ${counted(nodes.length, 'node')}`);
  const exclusion = exclusionOf({ kind: 'size', nodes: nodes.length }, { system });
  if (exclusion !== undefined && args.nodes === undefined && environmentNamed(environment).nodes !== 'existing')
    warn(`the run has ${counted(nodes.length, 'node')}, but ${exclusion.reason}; ${exclusion.remedy}`);
  const clients = concurrency(request.concurrency, clientNodes(system.topology, nodes).length, '--concurrency');
  if (clients > plan.concurrency)
    warnIgnored(
      args,
      ['concurrency'],
      `workload '${workload.name}' has at most ${counted(plan.concurrency, 'client')}`,
    );
  const kind = environmentNamed(environment).nodes;
  if (kind === 'existing' && plan.compose === undefined && Object.keys(plan.options).length > 0)
    warn(
      `--option does not change running nodes: with --environment ${environment}, it applies only to clients and hooks`,
    );
  if (kind !== 'processes' || system.stdio !== undefined)
    warnIgnored(args, ['network'], 'it applies only to servers on local processes');
  if (system.stdio !== undefined) {
    warnIgnored(args, ['base-port'], `${system.stdio.protocol} nodes have no ports`);
    for (const [name, why] of system.stdio.unusedOptions(request.workload))
      if (Object.hasOwn(givenOptions(args), name)) warn(`--option ${name} is ignored: ${why}`);
  } else if (!['processes', 'containers'].includes(kind) && plan.compose === undefined)
    warnIgnored(args, ['base-port'], `faultline assigns no ports with --environment ${environment}`);
}
