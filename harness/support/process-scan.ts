/**
 * Finds a node's descendant processes. Most stay in the session that the node's process leads, whatever groups they
 * form. A process that leaves the session, such as a daemon, still has a marker in its initial environment (proc(5),
 * /proc/PID/environ). A process that overwrites its environment too, as PostgreSQL does, is identified by its parent.
 * On systems other than Linux, only the node's own process group can be found.
 */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import type { ProcessState } from '../../nemesis/cluster.ts';
import { stateFromStat, statFieldsOf } from './process-table.ts';
import { UnrelatedProcesses } from './unrelated-processes.ts';

export interface SessionLeader {
  readonly name: string;
  readonly pid: number;
}

export interface OwnedProcess extends SessionLeader {
  readonly state: ProcessState;
}

const variable = 'FAULTLINE_NODE';

/** The marker to add to the environment of a node's process. */
export const environmentMarkerOf = (cluster: string, name: string): Record<string, string> => ({
  [variable]: `${cluster}/${name}`,
});

/**
 * Returns the live processes that belong to these leaders (including the leaders) or to any other node of the cluster.
 * Processes older than `ancestorPid`, which predates all nodes, are not inspected.
 */
export function findNodeProcesses(
  cluster: string,
  leaders: readonly SessionLeader[],
  ancestorPid = process.pid,
): readonly OwnedProcess[] {
  const names = new Map(leaders.map(({ pid, name }) => [pid, name]));
  return scan(cluster, ancestorPid)
    .map(({ session, ...one }) => ({ ...one, name: names.get(session) ?? one.name }))
    .filter(({ name }) => name !== '');
}

interface ScannedProcess extends OwnedProcess {
  readonly session: number;
  readonly startedTicks: number;
}

/** Lists the live processes among `pids`, each with the node name from its own marker or a live ancestor's, or an empty name. */
function scan(cluster: string, ancestorPid: number, pids = allPids()): readonly ScannedProcess[] {
  const sinceTicks = statOf(ancestorPid).startedTicks;
  const all = liveProcesses(pids);
  const byPid = new Map(all.map((one) => [one.pid, one]));
  const names = new Map<number, string>();
  const nameOf = (pid: number): string => {
    const one = byPid.get(pid);
    if (one === undefined || one.startedTicks < sinceTicks) return '';
    const name = names.get(pid) ?? (markedName(pid, cluster) || nameOf(one.parent));
    names.set(pid, name);
    return name;
  };
  return all.map(({ pid, session, state, startedTicks }) => ({ name: nameOf(pid), pid, session, state, startedTicks }));
}

/**
 * Shares one process scan among all callers in the same event loop turn, as when many nodes die at once. A process
 * forked since the scan has a parent that was seen, so a caller that rescans until the result is empty misses none.
 */
export class ProcessScanner {
  readonly #cluster: string;
  readonly #unrelated = new UnrelatedProcesses();
  /** Those of the leaders that callers have asked for. */
  readonly #sessions = new Set<number>();
  #lastScan: readonly ScannedProcess[] | undefined;
  /** The processes found by the previous scan, since an orphan can no longer be identified by its parent. */
  #known: ReadonlyMap<string, string> = new Map();

  constructor(cluster: string) {
    this.#cluster = cluster;
  }

  processesOf(leader: SessionLeader): readonly OwnedProcess[] {
    if (!this.#sessions.has(leader.pid)) {
      this.#sessions.add(leader.pid);
      this.#unrelated.forgetSession(leader.pid);
      this.#lastScan = undefined;
    }
    if (this.#lastScan === undefined) {
      this.#lastScan = this.#scan();
      setImmediate(() => {
        this.#lastScan = undefined;
      });
    }
    return this.#lastScan.filter(({ name, session }) => name === leader.name || session === leader.pid);
  }

  #scan(): ScannedProcess[] {
    const listed = allPids();
    const pids = this.#unrelated.toInspect(listed, Number(textOf('/proc/sys/kernel/ns_last_pid')), performance.now());
    const seen = scan(this.#cluster, process.pid, pids).map((one) => ({
      ...one,
      name: one.name || (this.#known.get(processKeyOf(one)) ?? ''),
    }));
    this.#known = new Map(seen.filter(({ name }) => name !== '').map((one) => [processKeyOf(one), one.name]));
    for (const { name, pid, session } of seen)
      if (name === '' && !this.#sessions.has(session)) this.#unrelated.add(pid, session);
    return seen;
  }
}

/** Pids are reused, but a pid together with its start time is unique. */
const processKeyOf = ({ pid, startedTicks }: ScannedProcess): string => `${pid}+${startedTicks}`;

/** Returns all live processes whose effective group is another one. */
export const processesOutsideGroup = (gid: number, name: string): readonly OwnedProcess[] =>
  liveProcesses()
    .filter(({ pid }) => (statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.gid ?? gid) !== gid)
    .map(({ pid, state }) => ({ name, pid, state }));

/** Empty if the engine's processes are not visible here. */
export const pidsInContainer = (id: string): number[] =>
  allPids().filter((pid) => textOf(`/proc/${pid}/cgroup`).includes(id));

function markedName(pid: number, cluster: string): string {
  const mark = `${variable}=${cluster}/`;
  const entries = textOf(`/proc/${pid}/environ`).split('\0');
  return entries.find((entry) => entry.startsWith(mark))?.slice(mark.length) ?? '';
}

/** Without the kernel's threads, which are most of the entries of /proc on many machines. */
export function allPids(): number[] {
  const names = namesIn('/proc');
  const ofKernel = kernelThreads();
  return names.filter((name) => /^\d+$/.test(name) && !ofKernel.has(name)).map(Number);
}

/** PF_KTHREAD in include/linux/sched.h. */
const kernelThreadFlag = 0x200000;

/** They are the children of kthreadd, which has pid 2. In a pid namespace, that is an ordinary process. */
function kernelThreads(): ReadonlySet<string> {
  const flags = Number(statFieldsOf(2)[6]);
  return new Set(flags & kernelThreadFlag ? textOf('/proc/2/task/2/children').split(' ') : []);
}

const liveProcesses = (pids = allPids()): Stat[] => pids.map(statOf).filter(({ state }) => state !== 'gone');

interface Stat {
  readonly pid: number;
  readonly state: ProcessState;
  readonly parent: number;
  readonly session: number;
  /** Clock ticks since boot, or 0 if the process is gone. */
  readonly startedTicks: number;
}

function statOf(pid: number): Stat {
  const fields = statFieldsOf(pid);
  const [parent, session, startedTicks] = [fields[1], fields[3], fields[19] ?? 0].map(Number) as [
    number,
    number,
    number,
  ];
  return { pid, state: stateFromStat(fields, pid), parent, session, startedTicks };
}

export function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return []; // the process has exited or belongs to another user
  }
}

export function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
