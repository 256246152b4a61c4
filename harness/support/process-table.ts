/**
 * Reads a process's state, and distinguishes it from a later process with the same pid. Uses /proc on Linux and `ps`
 * elsewhere.
 */
// Not execa: importing it takes about 130 ms of CPU time, and every system lookup loads this file.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import type { ProcessState } from '../../nemesis/cluster.ts';

export interface ProcessIdentity {
  readonly pid: number;
  /** The start time in the operating system's notation. It is unique among processes with this pid. */
  readonly started: string;
}

interface Entry {
  readonly state: ProcessState;
  readonly started: string;
}

/** A process is `gone` once all of its threads have exited, even if it has not been reaped. */
export function processState(pid: number): ProcessState {
  return entryOf(pid)?.state ?? 'gone';
}

/**
 * The threads that our tracers keep stopped: after SIGSTOP, or in a blocked call. The kernel shows them with the same state
 * as during the brief stop at a system call.
 */
export const tracedStops = new Map<number, 'paused' | 'held'>();

/** Maps a state letter of proc(5) and ps(1). */
function stateOf(letter: string, pid: number): ProcessState {
  if ('ZX'.includes(letter)) return 'gone';
  const traced = letter === 't' ? tracedStops.get(pid) : undefined;
  return letter === 'T' || traced === 'paused' || (traced === 'held' && hasPendingStop(pid)) ? 'stopped' : 'running';
}

/** The fields of proc(5)'s /proc/PID/stat from the third on. They follow the command, which may contain anything. */
export function statFieldsOf(pid: number): string[] {
  const text = read(`/proc/${pid}/stat`);
  return text === undefined ? [] : text.slice(text.lastIndexOf(')') + 2).split(' ');
}

/** The fields show the main thread. It can be a zombie while other threads still hold the ports and files. */
export function stateFromStat(fields: readonly string[], pid: number): ProcessState {
  const state = stateOf(fields[0] ?? '', pid);
  const hasOtherThreads = Number(fields[17]) > 1;
  if (state !== 'gone' || !hasOtherThreads) return state;
  const states = threadsOf(pid).map((thread) => stateOf(statFieldsOf(thread)[0] ?? '', thread));
  return states.find((one) => one !== 'gone') ?? 'gone';
}

function threadsOf(pid: number): number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map(Number);
  } catch {
    return []; // the process has been reaped
  }
}

function hasPendingStop(pid: number): boolean {
  const [, mask = '0'] = /^ShdPnd:\s+(\w+)/m.exec(read(`/proc/${pid}/status`) ?? '') ?? [];
  return ((BigInt(`0x${mask}`) >> BigInt(constants.signals.SIGSTOP - 1)) & 1n) === 1n;
}

/** Undefined when there is no such process. */
export function identify(pid: number): ProcessIdentity | undefined {
  const entry = entryOf(pid);
  return entry === undefined || entry.state === 'gone' ? undefined : { pid, started: entry.started };
}

export const isAlive = (identity: ProcessIdentity): boolean => identify(identity.pid)?.started === identity.started;

/** Kills exactly this process (SIGKILL also works on a stopped one). Returns false if it was already gone. */
export function end(identity: ProcessIdentity): boolean {
  if (!isAlive(identity)) return false;
  return signal(identity.pid, 'SIGKILL');
}

/** Signals the process group if `pid` leads one, or else the process. Returns false if there is no such process. */
export function signal(pid: number, name: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): boolean {
  return send(-pid, name) || send(pid, name);
}

/** Kills the processes left in the group of a leader that has just exited. */
export const killOrphans = (leader: number): boolean => send(-leader, 'SIGKILL');

/** The signal 0 only tests for existence. */
export function send(pid: number, name: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, name);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // macOS refuses a signal to a group that has only zombies (killpg1 in XNU's kern_sig.c).
    if (code === 'ESRCH' || (code === 'EPERM' && pid < 0)) return false;
    throw error;
  }
}

const entryOf = (pid: number): Entry | undefined => (process.platform === 'linux' ? fromProc(pid) : fromPs(pid));

function fromProc(pid: number): Entry | undefined {
  const fields = statFieldsOf(pid);
  const startedTicks = fields[19];
  if (startedTicks === undefined) return undefined;
  return { state: stateFromStat(fields, pid), started: `${bootOf()}+${startedTicks}` };
}

let boot: string | undefined;
/** Ticks count from boot, so a start time is unique only together with the boot id. */
function bootOf(): string {
  boot ??= read('/proc/sys/kernel/random/boot_id')?.trim() ?? 'unknown boot';
  return boot;
}

function fromPs(pid: number): Entry | undefined {
  try {
    const line = execFileSync('ps', ['-o', 'stat=,lstart=', '-p', String(pid)], {
      encoding: 'utf8',
      stdio: 'pipe',
    }).trim();
    const [stat = '', ...started] = line.split(/\s+/);
    return stat === '' ? undefined : { state: stateOf(stat.charAt(0), pid), started: started.join(' ') };
  } catch {
    return undefined; // `ps` exits with 1 when there is no such process
  }
}

function read(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
