/** Makes a signal take effect on a whole process tree. */
import type { ChildProcess } from 'node:child_process';
import { setTimeout as wait } from 'node:timers/promises';
import type { NodeName, ProcessState } from '../../../nemesis/cluster.ts';
import type { OwnedProcess } from '../../support/process-scan.ts';
import { processState, send } from '../../support/process-table.ts';
import { hasExited } from './child.ts';

export type Signal = 'SIGKILL' | 'SIGSTOP' | 'SIGCONT';

/** A busy host may be slow to show the effect. A killed process must also finish its syncs and free its memory. */
const timeoutsMs: Readonly<Record<Signal, number>> = { SIGKILL: 30_000, SIGSTOP: 2000, SIGCONT: 2000 };
const pollIntervalMs = 5;

const hasTakenEffect: Readonly<Record<Signal, (state: ProcessState) => boolean>> = {
  SIGKILL: (state) => state === 'gone',
  SIGSTOP: (state) => state !== 'running',
  SIGCONT: (state) => state !== 'stopped',
};

/** The caller has signaled `child`. This signals its descendants, again if needed, until all show the effect. */
export async function waitForSignal(
  node: NodeName,
  child: ChildProcess,
  name: Signal,
  descendantsOf: (pid: number) => readonly OwnedProcess[],
): Promise<void> {
  const { pid } = child;
  if (pid === undefined) return; // it was never spawned
  const timeoutMs = timeoutsMs[name];
  const leaderDone = (): boolean => hasExited(child) || hasTakenEffect[name](processState(pid));
  for (let waitedMs = 0; !(signalLate(descendantsOf(pid), name) && leaderDone()); waitedMs += pollIntervalMs) {
    if (waitedMs > timeoutMs) throw new Error(`${node}: ${name} had no effect within ${timeoutMs} ms`);
    await wait(pollIntervalMs);
  }
}

/** Signals the processes on which the signal has not taken effect yet. Returns true if there are none. */
function signalLate(processes: readonly OwnedProcess[], name: Signal): boolean {
  const late = processes.filter(({ state }) => !hasTakenEffect[name](state));
  for (const one of late) send(one.pid, name);
  return late.length === 0;
}

const reapTimeoutMs = 3000;
/** False once a wait has been in vain, as in a container whose first process reaps no orphans. */
let areOrphansReaped = true;

/**
 * Waits until init has reaped the dead processes of a group, which some inits do only every few seconds. Until then their
 * ids exist, and a program that finds one in its pid file takes its predecessor for alive. Resolves to false if they
 * remain.
 */
export async function untilReaped(group: number): Promise<boolean> {
  for (let waitedMs = 0; areOrphansReaped && send(-group, 0); waitedMs += pollIntervalMs) {
    if (waitedMs > reapTimeoutMs) areOrphansReaped = false;
    await wait(pollIntervalMs);
  }
  return !send(-group, 0);
}
