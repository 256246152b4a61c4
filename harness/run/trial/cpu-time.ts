import { textOf } from '../../support/process-scan.ts';

const msPerTick = 10;

/** The CPU time of these processes and their tracers so far; see proc(5). 0 without /proc. */
export function cpuMsOf(pids: readonly number[]): number {
  const tracers = pids.map((pid) => Number(/^TracerPid:\s*(\d+)/m.exec(textOf(`/proc/${pid}/status`))?.[1] ?? 0));
  let ticks = 0;
  for (const pid of new Set([...pids, ...tracers])) {
    const stat = textOf(`/proc/${pid}/stat`);
    const afterName = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [user = 0, system = 0] = afterName.slice(11, 13).map(Number);
    ticks += user + system;
  }
  return ticks * msPerTick;
}

export function ownCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
