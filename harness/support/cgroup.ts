/**
 * The limits and counters of a process's control group, for cgroups v1 and v2. See the Linux documentation:
 * admin-guide/cgroup-v2.rst, admin-guide/cgroup-v1/memory.rst and scheduler/sched-bwc.rst.
 */
import { join, relative } from 'node:path';
import { textOf } from './process-scan.ts';

/** Returns an empty string for a missing file. */
type Read = (path: string) => string;

/** Without a limit, v1 reports nearly 2^63 bytes. */
const unlimitedBytes = 2 ** 60;

export class Cgroup {
  readonly #read: Read;
  /** The group's directory, and then those of its visible ancestors, whose limits apply too. */
  readonly #cpu: readonly string[];
  readonly #memory: readonly string[];

  constructor(pid: number | 'self' = 'self', read: Read = textOf) {
    const memberships = read(`/proc/${pid}/cgroup`);
    const mounts = read('/proc/self/mountinfo');
    this.#read = read;
    this.#cpu = directoriesOf('cpu', memberships, mounts);
    this.#memory = directoriesOf('memory', memberships, mounts);
  }

  get quotaCores(): number | undefined {
    const quotas = this.#cpu.map((directory) => {
      const file = (name: string): string => this.#read(join(directory, name));
      const [quota, period] = (file('cpu.max') || `${file('cpu.cfs_quota_us')} ${file('cpu.cfs_period_us')}`).split(
        ' ',
      );
      return Number(quota) / Number(period);
    });
    return lowestLimit(quotas);
  }

  get memoryLimitBytes(): number | undefined {
    return lowestLimit(this.#filesIn(this.#memory, ['memory.max', 'memory.limit_in_bytes']).map(Number));
  }

  /** Cumulative, and summed over the cores. */
  get throttledMs(): number {
    return this.#filesIn(this.#cpu, ['cpu.stat']).reduce(
      (sum, text) => sum + counter(text, 'throttled_usec') / 1e3 + counter(text, 'throttled_time') / 1e6,
      0,
    );
  }

  /** Cumulative. In v2, a group without the memory controller is accounted to its nearest ancestor that has it. */
  get oomKills(): number {
    const [nearest = ''] = this.#filesIn(this.#memory, ['memory.events', 'memory.oom_control']);
    return counter(nearest, 'oom_kill');
  }

  #filesIn(directories: readonly string[], names: readonly string[]): string[] {
    return directories.flatMap((directory) => names.map((name) => this.#read(join(directory, name)))).filter(Boolean);
  }
}

const counter = (text: string, name: string): number =>
  Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1] ?? 0);

const lowestLimit = (values: readonly number[]): number | undefined =>
  values.filter((value) => value > 0 && value < unlimitedBytes).sort((a, b) => a - b)[0];

/** A controller that no v1 hierarchy has belongs to v2. See cgroups(7) and proc_pid_mountinfo(5) for the formats. */
function directoriesOf(controller: string, memberships: string, mounts: string): string[] {
  const lists = (names = ''): boolean => names.split(',').includes(controller);
  const groups = [...memberships.matchAll(/^\d+:([^:]*):(.*)$/gm)];
  const inV1 = groups.find(([, controllers]) => lists(controllers));
  const path = (inV1 ?? groups.find(([, controllers]) => controllers === ''))?.[2];
  if (path === undefined) return [];
  for (const line of mounts.matchAll(/^(?:\S+ ){3}(\S+) (\S+) .* - (cgroup2?) \S+ (\S+)$/gm)) {
    const [, root = '', mountPoint = '', type, options] = line;
    const levels = relative(root, path).split('/').filter(Boolean);
    const hasController = inV1 === undefined ? type === 'cgroup2' : lists(options);
    if (hasController && levels[0] !== '..')
      return [...levels.map((_, up) => join(mountPoint, ...levels.slice(0, levels.length - up))), mountPoint];
  }
  return [];
}
