/**
 * Starts and kills a client program with all its descendants: behind `go run` or `npm run` the real client is a
 * grandchild. The program leads a process group. On Linux, descendants that leave the group are found by an environment
 * variable.
 */
// Not execa: importing it takes about 130 ms of CPU time, and every system lookup loads this file.
import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import { environmentMarkerOf, findNodeProcesses } from '../support/process-scan.ts';

/** A client process leads a group already, and its programs must stay in it to be paused and killed with it. */
const ownGroups = process.env.FAULTLINE_HELPER_PROCESS === undefined;

/** A scan of /proc blocks the event loop that timestamps the history, so one scan serves all recently killed programs. */
const scanDelayMs = 1000;

const owner = `clients-${randomUUID()}`;
/** The programs that have not been killed, by the name in their environment marker. */
const running = new Map<string, ChildProcess>();
let started = 0;
let scan: NodeJS.Timeout | undefined;
let watchdog: ChildProcess | undefined;

export interface ProcessTree {
  readonly child: ChildProcessWithoutNullStreams;
  /** Idempotent. */
  end(): void;
}

export function startTree(
  program: string,
  args: readonly string[],
  cwd: string | undefined,
  environment: Readonly<Record<string, string>> = {},
): ProcessTree {
  if (started === 0) process.once('exit', endAll);
  const name = String(++started);
  const child = spawn(program, args, {
    cwd,
    detached: ownGroups,
    env: { ...process.env, ...environment, ...environmentMarkerOf(owner, name) },
  });
  running.set(name, child);
  updateWatchdog();
  return { child, end: () => end(name) };
}

function end(name: string): void {
  const child = running.get(name);
  if (child === undefined) return;
  running.delete(name);
  if (ownGroups && child.pid !== undefined) kill(-child.pid);
  child.kill('SIGKILL');
  // A descendant that survives must not keep this process alive through the pipes.
  for (const stream of [child.stdin, child.stdout, child.stderr]) stream?.destroy();
  updateWatchdog();
  scan ??= setTimeout(killEscaped, scanDelayMs).unref();
}

function endAll(): void {
  for (const name of [...running.keys()]) end(name);
  if (scan !== undefined) killEscaped();
}

function killEscaped(): void {
  clearTimeout(scan);
  scan = undefined;
  for (const { name, pid } of findNodeProcesses(owner, [])) if (!running.has(name)) kill(pid);
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already exited, or runs as another user (sudo).
  }
}

/** Each input line lists the current process groups. The input closes when this process exits, even after `kill -9`. */
const watchdogScript =
  'while read -r line; do last=$line; done; for group in $last; do kill -s KILL -- "-$group"; done';

function updateWatchdog(): void {
  if (!ownGroups) return;
  if (watchdog === undefined) {
    watchdog = spawn('/bin/sh', ['-c', watchdogScript], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
    // Without the watchdog, programs are still killed on every exit except `kill -9`.
    watchdog.on('error', () => undefined).unref();
    (watchdog.stdin as Socket | null)?.on('error', () => undefined).unref();
  }
  watchdog.stdin?.write(`${[...running.values()].flatMap(({ pid }) => pid ?? []).join(' ')}\n`);
}
