import {
  capabilitiesUsedBy,
  damagesFiles,
  disruptsClients,
  needsDatagrams,
  shapesLinks,
} from '../../config/fault-settings.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import type { ClusterPlan } from '../../environments/cluster/environment.ts';
import type { RunState } from '../run-state.ts';
import { clientProcessesOf } from './client-processes.ts';
import { networkRequestOf } from './network.ts';
import { sparesOf } from './spare-nodes.ts';
import { tracedCallsOf } from './tracing.ts';

/** What a run asks of its environment. */
export function clusterPlanOf(state: RunState): ClusterPlan {
  const { plan, driver, runDirectory, storeDirectory, basePort, journal, violationRecorder, origin } = state.options;
  const { system, reference, nodes, options, bugs, seed, workload, nemesis, compose, upgraded } = plan;
  const schedule = driver.replayed;
  const proxiesClients = !environmentNamed(plan.environment).hasOnlyOwnFaults && disruptsClients(nemesis);
  const cluster: ClusterPlan = {
    system,
    reference,
    compose,
    nodes,
    options,
    bugs,
    seed,
    runDirectory,
    storeDirectory,
    journal,
    ...(basePort !== undefined && { basePort }),
    ...(upgraded && { upgraded }),
    clientProcesses: clientProcessesOf(plan, schedule),
    protocol: workload.protocol,
    spares: sparesOf(plan, schedule),
    network: networkRequestOf({ ...state.options, schedule }),
    traced: tracedCallsOf({ ...state.options, schedule, startedAt: origin.startedAt }),
    proxiesClients,
    faults: {
      proxiesNodes: proxiesClients || shapesLinks(nemesis),
      needsDatagrams: needsDatagrams(nemesis, system),
      // A schedule may have been edited.
      usedCapabilities: schedule === undefined ? capabilitiesUsedBy(nemesis) : undefined,
      damagesFiles: damagesFiles(nemesis, system),
    },
    heldData: violationRecorder?.data,
    onProcess: (node, event, how) => state.observations.recordProcess({ node, atNs: state.nowNs, event, how }),
  };
  return driver.configure?.(cluster) ?? cluster;
}
