/** Takes SIGTERM through wrappers, such as a shell or npm, to the server, and gives that its time. */
import { setTimeout as wait } from 'node:timers/promises';
import { textOf } from '../../support/process-scan.ts';
import { processState, send, statFieldsOf } from '../../support/process-table.ts';

const pollMs = 10;
const sigtermBit = 1n << 14n;

function catchesSigterm(pid: number): boolean {
  const mask = /^SigCgt:\s*([\da-f]+)$/m.exec(textOf(`/proc/${pid}/status`))?.[1] ?? '0';
  return (BigInt(`0x${mask}`) & sigtermBit) !== 0n;
}

/**
 * Signals `root`, and each of its descendants among `pids` whose parent has exited. So a server that stops its own
 * children is left to do that. Resolves to whether all have exited, before the grace period, a pause or `signal`.
 */
export async function terminateTree(
  root: number,
  pids: readonly number[],
  graceMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const childrenOf = Map.groupBy(pids, (pid) => Number(statFieldsOf(pid)[1]));
  const treeOf = (pid: number): number[] => [pid, ...(childrenOf.get(pid) ?? []).flatMap(treeOf)];
  const running = new Set(treeOf(root));
  const catching = new Set([...running].filter(catchesSigterm));
  // A parent with a handler may have passed the signal on, and many servers take a second one as an order to abort.
  const forwardedMs = graceMs / 2;
  const dueMs = new Map([[root, 0]]);
  for (let waitedMs = 0; waitedMs <= graceMs && !signal.aborted; waitedMs += pollMs) {
    for (const pid of running) {
      const state = processState(pid);
      if (state === 'stopped') return false;
      if (state === 'gone') {
        running.delete(pid);
        for (const child of childrenOf.get(pid) ?? [])
          dueMs.set(child, waitedMs + (catching.has(pid) ? forwardedMs : 0));
      } else if (waitedMs >= (dueMs.get(pid) ?? Infinity)) {
        dueMs.delete(pid);
        // A handler that has removed itself has had the signal.
        if (!catching.has(pid) || catchesSigterm(pid)) send(pid, 'SIGTERM');
      }
    }
    if (running.size === 0) return true;
    await wait(pollMs);
  }
  return false;
}
