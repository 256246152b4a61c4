/** Process ids, and `process.kill`. */
import { constants } from 'node:os';
import { integer } from '../../../../support/random.ts';
import type { Simulation } from '../../simulation.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { codedError } from './copies.ts';
import type { Lifecycle } from './lifecycle.ts';

const maxPid = 4_194_304;
/** Whether the process with each id is alive. */
const processTables = new WeakMap<Simulation, Map<number, boolean>>();
/** Node ignores SIGPIPE and SIGXFSZ; for the others that is the default action. */
const ignored = new Set(['SIGCHLD', 'SIGCONT', 'SIGURG', 'SIGWINCH', 'SIGPIPE', 'SIGXFSZ']);
/** These stop the process or start the inspector. */
const unsupported = new Set(['SIGSTOP', 'SIGTSTP', 'SIGTTIN', 'SIGTTOU', 'SIGUSR1']);

/** An id that no other process of the simulation has had. */
export function pidOf(node: SimulatedProcess): number {
  const table = processTables.get(node.simulation) ?? new Map<number, boolean>();
  processTables.set(node.simulation, table);
  const random = node.random('pid');
  let pid: number;
  do pid = integer(random, 1000, maxPid);
  while (table.has(pid));
  table.set(pid, true);
  node.onExit(() => table.set(pid, false));
  return pid;
}

export function kill(node: SimulatedProcess, lifecycle: Lifecycle, pid: number, signal: string | number): true {
  const signals: Record<string, number> = { ...constants.signals };
  const name = typeof signal === 'number' ? Object.keys(signals).find((key) => signals[key] === signal) : signal;
  if (signal !== 0 && !(name !== undefined && name in signals))
    throw codedError(TypeError, 'ERR_UNKNOWN_SIGNAL', `Unknown signal: ${signal}`);
  // Programs test whether the owner of a lock file is alive.
  const isAlive = processTables.get(node.simulation)?.get(pid);
  if (isAlive === false) throw Object.assign(new Error('kill ESRCH'), { errno: -3, code: 'ESRCH', syscall: 'kill' });
  if (isAlive && name === undefined) return true;
  if (name === undefined || pid !== node.local(pidOf)) node.refuse('signals another process (process.kill)');
  if (name !== 'SIGKILL' && lifecycle.process.listenerCount(name) > 0)
    node.request(() => lifecycle.process.emit(name, name, signals[name]));
  else if (unsupported.has(name)) node.refuse(`sends itself ${name} (process.kill)`);
  else if (!ignored.has(name)) lifecycle.terminate(name);
  return true;
}
