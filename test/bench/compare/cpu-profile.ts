/** Attributes the CPU time of the whole machine to kinds of process. Containers are no descendants of the command. */
import { cpuTimes } from '../../../harness/support/cpu-times.ts';
import { allPids, textOf } from '../../../harness/support/process-scan.ts';

/** The first pattern that matches a command line applies. Bundled programs have dashes in the place of slashes. */
const kindsOfCampaign = {
  'run processes': /\0run\0(.*\0)?--child/,
  'client processes': /cli[/-]client-process/,
  supervisors: /processes[/-]supervisor/,
  nodes: /raft-kv[/-]main/,
  'container hosts': /inside[/-]main/,
  'Docker engine': /dockerd|containerd|docker-proxy/,
  'the campaign': /faultline\.js\0campaign/,
} as const;

type Kinds = Readonly<Record<string, RegExp>>;

const sampleMs = 200;
/** USER_HZ of proc(5). */
const ticksPerSecond = 100;

/** In CPU seconds. `other` includes the kernel, short commands, and what a process used after its last sample. */
export type CpuProfile = Record<string, number> & { readonly total: number };

/** Samples until the returned function is called. Without /proc, everything is `other`. */
export function startCpuProfile(kinds: Kinds = kindsOfCampaign): () => CpuProfile {
  const machineBefore = machineSeconds();
  const before = sample(kinds);
  const latest = new Map<number, Usage>();
  const timer = setInterval(() => {
    for (const [pid, usage] of sample(kinds)) latest.set(pid, usage);
  }, sampleMs);
  return () => {
    clearInterval(timer);
    const total = machineSeconds() - machineBefore;
    const byKind = Object.fromEntries(Object.keys(kinds).map((kind) => [kind, 0]));
    for (const [pid, { kind, seconds }] of latest) byKind[kind]! += seconds - (before.get(pid)?.seconds ?? 0);
    const attributed = Object.values(byKind).reduce((sum, seconds) => sum + seconds, 0);
    return { ...byKind, other: total - attributed, total };
  };
}

interface Usage {
  readonly kind: string;
  readonly seconds: number;
}

function sample(kinds: Kinds): Map<number, Usage> {
  const found = new Map<number, Usage>();
  for (const pid of allPids()) {
    const commandLine = textOf(`/proc/${pid}/cmdline`);
    const kind = Object.entries(kinds).find(([, pattern]) => pattern.test(commandLine))?.[0];
    if (kind === undefined) continue;
    const stat = textOf(`/proc/${pid}/stat`);
    // proc(5): utime and stime are fields 14 and 15, and the command before field 3 may contain spaces.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    if (stat !== '') found.set(pid, { kind, seconds: (Number(fields[11]) + Number(fields[12])) / ticksPerSecond });
  }
  return found;
}

const machineSeconds = (): number => cpuTimes().busyMs / 1000;
