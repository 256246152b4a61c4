/** Process ids, and `process.kill`. */
import type { EventEmitter } from 'node:events';
import { constants } from 'node:os';
import { integer } from '../../../../../support/random.ts';
import { setting } from '../../../../../support/settings.ts';
import type { Simulation } from '../../core/simulation.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { codedError } from './copies.ts';
import { ended } from './lifecycle.ts';

const maxPid = 4_194_304;
/** The id of a process that has exited maps to undefined. */
const processTables = new WeakMap<Simulation, Map<number, SimulatedProcess | undefined>>();
/** Node ignores SIGPIPE and SIGXFSZ; for the others that is the default action. */
const ignored = new Set(['SIGCHLD', 'SIGCONT', 'SIGURG', 'SIGWINCH', 'SIGPIPE', 'SIGXFSZ']);
/** These stop the process or start the inspector. */
const unsupported = new Set(['SIGSTOP', 'SIGTSTP', 'SIGTTIN', 'SIGTTOU', 'SIGUSR1']);

/** An id that no other process of the simulation has had. */
export function pidOf(node: SimulatedProcess): number {
  const table = processTables.get(node.simulation) ?? new Map<number, SimulatedProcess | undefined>();
  processTables.set(node.simulation, table);
  const random = node.random('pid');
  let pid: number;
  do pid = integer(random, 1000, maxPid);
  while (table.has(pid));
  table.set(pid, node);
  node.onExit(() => table.set(pid, undefined));
  return pid;
}

export function kill(node: SimulatedProcess, pid: number, signal: string | number): true {
  const signals: Record<string, number> = { ...constants.signals };
  const name = typeof signal === 'number' ? Object.keys(signals).find((key) => signals[key] === signal) : signal;
  if (signal !== 0 && !(name !== undefined && name in signals))
    throw codedError(TypeError, 'ERR_UNKNOWN_SIGNAL', `Unknown signal: ${signal}`);
  // Programs test whether the owner of a lock file is alive.
  const table = processTables.get(node.simulation);
  const target = table?.get(pid);
  if (target === undefined && table?.has(pid))
    throw Object.assign(new Error('kill ESRCH'), { errno: -3, code: 'ESRCH', syscall: 'kill' });
  if (target?.root === node.root && name !== undefined) deliver(node, target, name, signals[name]!);
  else if (target === undefined || name !== undefined)
    node.refuse('signals a process outside the node (process.kill)', 'signal only the process itself and its children');
  if (!node.isAlive) throw ended;
  return true;
}

function deliver(sender: SimulatedProcess, target: SimulatedProcess, name: string, number: number): void {
  const process = target.globals.process as EventEmitter;
  if (!sender.isAlive) return;
  if (name !== 'SIGKILL' && process.listenerCount(name) > 0) target.request(() => process.emit(name, name, number));
  else if (unsupported.has(name))
    sender.refuse(
      `sends ${name} (process.kill)`,
      name === 'SIGUSR1' ? 'use SIGUSR2' : `use ${setting('nemesis', 'pause')}`,
    );
  else if (!ignored.has(name)) target.exit(name);
}
