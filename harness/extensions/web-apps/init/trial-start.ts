/** Starts a draft once under its guard, to show which databases the application really uses. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Link } from '../../../../nemesis/cluster.ts';
import { managedNodes, serviceRoles, type Topology } from '../../../../system-under-test/contract/topology.ts';
import { systemNamed } from '../../../config/systems.ts';
import { formatList } from '../../../diagnosis/grammar.ts';
import { createEnvironment, environmentNamed } from '../../../environments/catalogue.ts';
import type { ClusterPlan, RunningCluster } from '../../../environments/cluster/environment.ts';
import { LogCapture } from '../../../environments/cluster/log-capture.ts';
import { exitMessage } from '../../../environments/cluster/node-log.ts';
import { serviceProvider } from '../../../environments/services/provide.ts';
import { StartedSystem } from '../../../run/phases/started-system.ts';
import { Redactor } from '../../../run/recording/redactor.ts';
import { defined } from '../../../support/defined.ts';
import { EnvironmentError, UsageError } from '../../../support/errors.ts';
import { onInterrupt } from '../../../support/interrupt.ts';
import { nowMs, sleep } from '../../../support/time.ts';
import { isToolFile } from '../race/scope/file-scan.ts';

/** How long the roles are watched once they are ready. A worker is ready before it connects. */
const connectMs = 2000;
const pollMs = 50;
const maxListed = 3;

/** Resolves to the lines that report the result. A failed start is a result too, since the draft may need edits. */
export async function trialStart(path: string): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-trial-'));
  const interrupt = onInterrupt();
  const refused = new Set<string>();
  const notes: string[] = [];
  let lines: string[];
  try {
    const system = serviceProvider(environmentNamed('local'))(systemNamed(resolve(path)));
    const runDirectory = join(directory, 'run');
    const redactor = new Redactor(system);
    using _ = new LogCapture(runDirectory, redactor).follow();
    const plan: ClusterPlan = {
      system: redactor.observed(system),
      nodes: managedNodes(system.topology!),
      options: {},
      bugs: [],
      seed: 1,
      clientProcesses: 0,
      runDirectory,
      storeDirectory: directory,
      // The user has not yet seen which outside services the application would call.
      outside: { isBlocked: true, onRefused: (address) => refused.add(address) },
    };
    const uses = describeUse(system.topology!, await usedLinks(plan, notes, interrupt.signal));
    const others = refused.size + notes.length === 0 ? ['no other database was used'] : [];
    lines = [`Trial start: ${[...uses, ...others, 'later runs are guarded too'].join('; ')}.`];
  } catch (error) {
    if (!(error instanceof EnvironmentError || error instanceof UsageError)) throw error;
    lines = `Trial start failed: ${error.message}`.split('\n');
  } finally {
    interrupt.done();
  }
  // A log that the message names must still exist when the user reads it.
  if (!lines.some((line) => line.includes(directory))) rmSync(directory, { recursive: true, force: true });
  const blocked = refused.size === 0 ? [] : [`the trial blocked connections to ${formatList([...refused])}`];
  return [...lines, ...[...blocked, ...notes].map((note) => `  ${note}`)];
}

/** Adds the environment's notes to `notes`. @throws EnvironmentError if a role fails or is stopped */
async function usedLinks(plan: ClusterPlan, notes: string[], signal: AbortSignal): Promise<readonly Link[]> {
  const environment = await createEnvironment('local');
  const { time } = environment;
  const running = await environment.start(plan, signal);
  try {
    const { missing } = await new StartedSystem(running, environment, plan, signal).untilReady({ stopsAtCrash: true });
    const endMs = nowMs(time) + connectMs;
    for (;;) {
      const failure = failureOf(running) ?? missing;
      if (failure !== undefined) throw new EnvironmentError(failure);
      if (nowMs(time) >= endMs || signal.aborted)
        return await defined(running.traffic?.usedLinks(), 'a local cluster reports its used links');
      await sleep(time, pollMs, signal);
    }
  } finally {
    await running.stop();
    const changed = (running.changedFiles?.() ?? []).map(({ path }) => path).filter((path) => !isToolFile(path));
    if (changed.length > 0) notes.push(`the trial discarded changes to ${formatList(changed.slice(0, maxListed))}`);
    notes.push(...defined(running.notes?.(), 'a local cluster has notes'));
  }
}

function failureOf(running: RunningCluster): string | undefined {
  const [crash] = running.crashes();
  const exit = crash && `${crash.node} terminated with ${crash.how}: ${exitMessage(crash.logTail)}`;
  return running.infrastructureError() ?? exit;
}

function describeUse(topology: Topology, used: readonly Link[]): string[] {
  const roles = [...(topology.onceRoles ?? []), ...topology.roles];
  return serviceRoles(topology).map(({ name, nodes, service }) => {
    const users = roles.filter((role) => used.some(({ from, to }) => role.nodes.includes(from) && nodes.includes(to)));
    const database = `the run's ${name} (${service!.kind})`;
    if (users.length === 0) return `no role has connected to ${database} yet`;
    return `${formatList(users.map((role) => role.name))} connected to ${database}`;
  });
}
