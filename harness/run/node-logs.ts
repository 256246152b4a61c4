import { join } from 'node:path';
import type { Logs } from '../../nemesis/trigger.ts';
import type { RunningCluster } from '../cluster/environment.ts';
import { followFiles, watchedLogs } from '../cluster/log-watch.ts';
import { findEnvironment } from '../environments/catalogue.ts';
import { files } from '../store/names.ts';
import type { RunOptions } from './run-state.ts';

/** The output of a run's nodes, for triggers and walks. Nothing is read until one of them needs it. */
export function logsOf({ plan, environment, runDirectory, redactor }: RunOptions, running: RunningCluster): Logs {
  const pathOf = (node: string): string => join(runDirectory, files.nodeLog(node));
  const hasLogs = findEnvironment(plan.environment)?.whyNoLogs?.(plan.system) === undefined;
  return watchedLogs(
    hasLogs ? running.cluster.nodes : [],
    running.followLog ?? followFiles(pathOf, environment.time),
    redactor === undefined ? plan.system : { redact: redactor.text },
  );
}
