import { join } from 'node:path';
import type { ActionKind } from '../../../nemesis/actions/action.ts';
import type { Logs } from '../../../nemesis/trigger.ts';
import { findEnvironment } from '../../environments/catalogue.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { followFiles, watchedLogs } from '../../environments/cluster/log-watch.ts';
import { files } from '../../store/names.ts';
import type { RunOptions, RunState } from '../run-state.ts';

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

const diskFaults: readonly ActionKind[] = [
  'fill-disk',
  'fail-disk',
  'flip-bit',
  'tear-log',
  'rot-data',
  'forge-data',
  'damage-files',
];

/** Only the verdict can tell whether a fault of the node's disk excuses a line, so the run then continues. */
export function abortAtLogError(
  state: RunState,
  running: RunningCluster,
  found: AbortController,
  over: AbortSignal,
): void {
  const patterns = state.options.plan.system.logPatterns?.errors?.map((pattern) => new RegExp(pattern)) ?? [];
  if (patterns.length === 0) return;
  const mayBeExcused = new Set<string>();
  logsOf(state.options, running).follow?.((node, line) => {
    if (mayBeExcused.has(node) || !patterns.some((pattern) => pattern.test(line))) return;
    const { actions } = state.activeRecording.schedule;
    if (actions.some((one) => diskFaults.includes(one.kind) && 'node' in one && one.node === node))
      mayBeExcused.add(node);
    else found.abort(`${node} logged an error`);
  }, over);
}
