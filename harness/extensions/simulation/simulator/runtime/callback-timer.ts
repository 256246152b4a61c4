/** Measures the CPU time of the running callback. Reading it takes a system call, so quick callbacks share a reading. */
import { existsSync, readFileSync } from 'node:fs';
import host from 'node:process';
import { outsideSimulation } from './current.ts';

/** The runtime patches the object, and leaves its prototype alone. */
export const realNowMs: () => number = Object.getPrototypeOf(performance).now.bind(performance);

const readingIntervalMs = 20;
const threadStat = '/proc/thread-self/stat';
const msPerClockTick = 10;

let started = { atMs: Number.NEGATIVE_INFINITY, cpuMs: 0 };

function threadCpuMs(): number {
  // Node 20 has no `threadCpuUsage`.
  if (host.threadCpuUsage === undefined && existsSync(threadStat)) {
    const [user, system] = readFileSync(threadStat, 'latin1').split(') ').at(-1)!.split(' ').slice(11);
    return (Number(user) + Number(system)) * msPerClockTick;
  }
  const { user, system } = host.threadCpuUsage?.() ?? host.cpuUsage();
  return (user + system) / 1000;
}

/** Called between callbacks, and after work that is not the program's own. Returns whether it took a new reading. */
export function restartCallbackTimer(): boolean {
  const atMs = realNowMs();
  if (atMs - started.atMs < readingIntervalMs) return false;
  started = { atMs, cpuMs: outsideSimulation(threadCpuMs) };
  return true;
}

export const callbackCpuMs = (): number =>
  Math.min(outsideSimulation(threadCpuMs) - started.cpuMs, realNowMs() - started.atMs);
