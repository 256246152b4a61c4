import { join } from 'node:path';
import type { Logs } from '../../nemesis/trigger.ts';
import type { RunningCluster } from '../cluster/environment.ts';
import { followFiles, watchedLogs } from '../cluster/log-watch.ts';
import { files } from '../store/names.ts';
import type { RunOptions } from './run-state.ts';

/** The output of a run's nodes, for faults that wait for a line. Nothing is read until one does. */
export function logsOf({ plan, environment, runDirectory }: RunOptions, running: RunningCluster): Logs {
  const pathOf = (node: string): string => join(runDirectory, files.nodeLog(node));
  return watchedLogs(running.cluster.nodes, running.followLog ?? followFiles(pathOf, environment.time), plan.system);
}
