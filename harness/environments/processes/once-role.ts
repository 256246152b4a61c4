/** Runs a role with `once`, such as a migration, to completion. */
import { join } from 'node:path';
import { type Role, serviceRoles } from '../../../system-under-test/contract/topology.ts';
import { files } from '../../store/names.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { sleep, type Time } from '../../support/time.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { databaseError, describeTail, quoteLog, readLog } from '../cluster/node-log.ts';
import { readyWithinField } from '../cluster/ready-within.ts';
import type { NodeProcess } from './node-process.ts';

const minTimeoutMs = 120_000;
const notifyAfterMs = 10_000;

export interface OnceOptions {
  readonly plan: Pick<ClusterPlan, 'system' | 'runDirectory'>;
  readonly time: Time;
  notify(line: string): void;
  /** For a node whose output is not in the run's directory. */
  logTail?(): string;
  /** Aborted when the cluster is stopped, which also ends the process. */
  readonly signal: AbortSignal;
}

/** @throws EnvironmentError unless the process exits with 0 in time */
export async function runOnceRole(
  { name }: Pick<Role, 'name'>,
  node: Pick<NodeProcess, 'name' | 'runToCompletion'>,
  { plan, time, notify, logTail, signal }: OnceOptions,
): Promise<void> {
  const limitMs = Math.max(minTimeoutMs, plan.system.processes?.readyWithinMs ?? 0);
  const logPath = join(plan.runDirectory, files.nodeLog(node.name));
  const finished = new AbortController();
  const reminder = time.after(notifyAfterMs, () =>
    notify(`waiting up to ${limitMs / 1000} s for role '${name}' to exit; its log is ${logPath}`),
  );
  const timedOut = sleep(time, limitMs, finished.signal).then(
    () =>
      `it did not exit within ${limitMs / 1000} s (a script must close its connections, and a server cannot have 'once'; for more time, raise ${readyWithinField(plan.system) ?? 'readyWithin'})`,
  );
  const failure = await Promise.race([node.runToCompletion(), timedOut]).finally(() => {
    reminder.cancel();
    finished.abort('finished');
  });
  if (signal.aborted) throw new EnvironmentError(`interrupted while role '${name}' was running`);
  if (failure === undefined) return;
  const causes = serviceRoles(plan.system.topology).flatMap(({ nodes: [database] }) => {
    const error = databaseError(join(plan.runDirectory, files.nodeLog(database!)));
    return error === undefined ? [] : [`\n  ${database} last logged ${error}`];
  });
  const log = logTail === undefined ? quoteLog(readLog(logPath, plan.system)) : describeTail(logTail());
  throw new EnvironmentError(`role '${name}' failed: ${failure}; ${log}${causes.join('')}`);
}
