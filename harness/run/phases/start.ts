/** The phases in which the nodes start, and become ready. */
import type { Statuses } from '../../../system-under-test/contract/health.ts';
import { environmentNamed, outlivesRun, readyTimeoutMs } from '../../environments/catalogue.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import type { HostObservations } from '../../store/observations.ts';
import { HostMonitor } from '../observe/host-monitor.ts';
import { clusterPlanOf } from '../planning/cluster-plan.ts';
import { reloadedPlan } from '../planning/reloaded-plan.ts';
import type { RunOptions, RunState } from '../run-state.ts';
import { StartedSystem } from './started-system.ts';

export async function start(state: RunState): Promise<void> {
  const { options, observations, redactor } = state;
  const { environment, realHost, violationRecorder, signal } = options;
  state.phase('start');
  observations.host = realHost && new HostMonitor(environment.time, realHost.gauges, placeOfNodes(options));
  let running: RunningCluster;
  {
    using _ = state.waitFor('the nodes to start', readyTimeoutMs(options.plan.system, environment.name));
    running = await environment.start(clusterPlanOf(state), signal);
  }
  // From here on, an error must stop the nodes.
  state.cluster = running;
  const plan = running.definitions === undefined ? options.plan : reloadedPlan(options.plan, running.definitions);
  state.options = { ...options, plan };
  state.system = new StartedSystem(running, environment, plan, signal);
  redactor.system = plan.system;
  observations.host?.watchEngine(() => running.machine?.engineLoad?.());
  const { tested = [], starts } = running.programs?.() ?? {};
  state.tested = tested;
  for (const one of starts ?? []) redactor.start(one);
  if (violationRecorder !== undefined) violationRecorder.givenStarts = starts;
  options.driver.prepare?.(state);
}

function placeOfNodes({ plan }: RunOptions): HostObservations['nodes'] {
  if (outlivesRun(plan.environment)) return 'elsewhere';
  return environmentNamed(plan.environment).nodes === 'processes' ? 'children' : 'containers';
}

/** Resolves to the nodes' statuses, or to undefined if the cluster never became ready. */
export async function waitUntilReady(state: RunState): Promise<Statuses | undefined> {
  const { plan, driver, onNetwork } = state.options;
  const { network } = state.running;
  state.phase('ready');
  state.network = network;
  if (network !== undefined) onNetwork?.(network);
  if (driver.afterStart !== undefined && !(await driver.afterStart(state))) return undefined;
  using _ = state.waitFor('the nodes to become ready', readyTimeoutMs(plan.system, plan.environment));
  const { missing, statuses } = await state.started.untilReady();
  if (missing === undefined) return statuses;
  state.observations.report('not-ready', state.interrupted ?? `the cluster never became ready: ${missing}`);
  return undefined;
}
