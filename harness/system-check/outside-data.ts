/** Finds data outside `{{directory}}`, which disk faults would miss. */
import { clientNodes } from '../../system-under-test/contract/topology.ts';
import type { ClusterPlan, Environment, RunningCluster } from '../cluster/environment.ts';
import { tracedCallsFor } from '../config/traced-calls.ts';
import { blindDiskFaults } from '../run/blind-faults.ts';
import { setUp } from '../run/set-up.ts';
import { StartedSystem } from '../run/started-system.ts';
import { EnvironmentError } from '../support/errors.ts';
import { exclusionOf } from '../workloads/exclusions.ts';
import type { Gap } from './gaps.ts';
import { changesOf, stepOf } from './sample-operations.ts';
import { SystemFileError, Trial } from './trial.ts';

/** Some programs write their files a little after they respond. */
const flushMs = 300;

/**
 * Starts the nodes again, with their disks traced. The other checks do without that, since some programs cannot run so. If
 * this start fails, the campaign's runs report why.
 */
export async function outsideDataGaps(
  environment: Environment,
  plan: ClusterPlan,
  series: string,
  signal: AbortSignal,
): Promise<Gap[]> {
  const { system, nodes } = plan;
  const { time } = environment;
  const [sample] = changesOf(system);
  if (sample === undefined) return [];
  const traced = { ...tracedCallsFor('power', system, nodes), isOptional: true };
  let running: RunningCluster | undefined;
  try {
    running = await environment.start({ ...plan, traced }, signal);
    const { missing } = await new StartedSystem(running, environment, plan, signal).untilReady({ stopsAtCrash: true });
    const [first] = clientNodes(system.topology, nodes);
    if (missing !== undefined || first === undefined) return [];
    await setUp(system, running, (await running.cluster.leader()) ?? first, time, signal);
    await running.beginLoad?.(signal);
    const trial = new Trial({ system, running, series: `${series}d`, time });
    await Promise.all(trial.nodes.map((node) => trial.performOn(node, stepOf(sample, trial.key(`disk-${node}`)))));
    await trial.sleep(flushMs);
    const blind = (await blindDiskFaults(running.cluster)).filter(
      ({ name }) => exclusionOf({ kind: 'fault', name }, { system }) === undefined,
    );
    const [{ reason, remedy } = {}] = blind;
    return reason && remedy ? [{ kind: 'fault', names: blind.map(({ name }) => name), reason, remedy }] : [];
  } catch (error) {
    if (error instanceof EnvironmentError || error instanceof SystemFileError) return [];
    throw error;
  } finally {
    await running?.stop();
  }
}
