/**
 * Starts, kills, pauses and resumes one node's process. Every operation is idempotent. Starts and kills are serialized;
 * pauses and resumes are not.
 */
import type { ChildProcess } from 'node:child_process';
import net from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import type { NodeName, ProcessState } from '../../../nemesis/cluster.ts';
import type { Command } from '../../../system-under-test/contract/nodes.ts';
import type { Address } from '../../client/http-transport.ts';
import type { ExitFault } from '../../store/observations.ts';
import type { OwnedProcess } from '../../support/process-scan.ts';
import { killOrphans, processState, signal } from '../../support/process-table.ts';
import { watchLogSize } from '../cluster/log-limit.ts';
import { describeExitLog, logSize, type NodeLog, readLog } from '../cluster/node-log.ts';
import { allPortsOf, type Ports } from '../cluster/ports.ts';
import { readAnnouncement } from './announcement.ts';
import { describeExit, hasExited, stopGracefully, waitForExit } from './child.ts';
import { DiskFaultTimer } from './disk-fault-timer.ts';
import { terminateTree } from './terminate-tree.ts';
import { type Signal, untilReaped, waitForSignal } from './tree-signals.ts';

/** A process that is not listening by then is assumed to be waiting for something else, such as its peers. */
const listenTimeoutMs = 3000;
/** Time to exit after SIGTERM. */
const upgradeGraceMs = 10_000;
const haltGraceMs = 2000;

export interface NodeProcessOptions {
  readonly name: NodeName;
  readonly host: string;
  readonly logPath: string;
  /** Removes secrets from the log where it is quoted. */
  readonly redact?: ((text: string) => string) | undefined;
  /** `incarnation` counts starts from 0. `generation` counts data directories from 1. */
  command(incarnation: number, generation: number): Command | Promise<Command>;
  /** Fixed ports, for a node that does not announce its own. */
  ports?(): Ports;
  /** False for a node that never listens, so that its start does not wait for that. */
  readonly listens?: boolean | undefined;
  /** Must pipe stdout if the node announces itself, and send stderr to the log. */
  spawn(command: Command, logPath: string): ChildProcess;
  /** For nodes that may fork: the live processes in the process tree of `pid`. */
  descendants?(pid: number): readonly OwnedProcess[];
  /** Called with the live processes before they are killed or stopped. */
  beforeEnd?(pids: readonly number[]): void;
  /** Called after SIGKILL was sent, to end a tracer that would keep the process from exiting. */
  afterKill?(): Promise<void> | undefined;
  /** Called once the process tree is dead. Kills and starts wait for it. */
  afterExit?(): Promise<void> | undefined;
  /** Removes all data. */
  wipe(): void;
  /** Called before a process is spawned. */
  onStarting(): Promise<void>;
  /** Called before a start if the ids of the previous processes are still in use. */
  onZombies?(): void;
  /** Takes the place of `onStarting` for a process that runs to completion. */
  onStartingOnce?(): Promise<void>;
  /** Called right after the spawn, before the announcement. `pid` is undefined if the spawn failed. */
  onSpawn(pid: number | undefined): Promise<void>;
  /** Called with the node's peer address, or undefined once it has exited. */
  onAddressChange(peerAddress: Address | undefined): Promise<void>;
  /** The node has no ports: it exchanges messages over its standard streams. */
  readonly usesStdio?: true;
  /** Called when a process exits. `expected` is true if the harness killed it or called `allowExit`. */
  onExit(pid: number, how: string, expected: boolean, diskFaults?: readonly ExitFault[]): void;
}

/** What a cluster needs of a node, which for a `service` may also be a container. */
export type LocalNode = Pick<
  NodeProcess,
  'name' | 'state' | 'clientAddress' | 'start' | 'kill' | 'stop' | 'pause' | 'resume' | 'restart' | 'halt'
>;

export class NodeProcess {
  readonly name: NodeName;
  readonly #options: NodeProcessOptions;
  #child: ChildProcess | undefined;
  #command: Command | undefined;
  #incarnation = 0;
  #generation = 1;
  #logOffset = 0;
  #clientAddress: Address | undefined;
  /** The child whose exit is expected, because it is being killed or is allowed to exit. */
  #expectedToExit: ChildProcess | undefined;
  /** The child whose process tree was killed while a part of it still ran. */
  #killed: ChildProcess | undefined;
  #diskFault = new DiskFaultTimer();
  /** The spawn error, which Node reports asynchronously. */
  #spawnError: string | undefined;
  /**
   * Settles once the last process's descendants are dead. They are killed immediately, before its pid can be reused.
   */
  #descendantsKilled: Promise<void> | undefined;
  /** Settles at the end of the latest graceful stop. A kill need not wait for that, but a start must. */
  #stopping: Promise<unknown> | undefined;
  /** Of the latest graceful stop. Until it is over, the server may outlive its wrapper. */
  #gracePeriod:
    | { readonly child: ChildProcess; readonly over: Promise<unknown>; readonly killed: AbortController }
    | undefined;
  #halted = false;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(options: NodeProcessOptions) {
    this.name = options.name;
    this.#options = options;
  }

  /** Undefined unless the node is running and has announced itself. */
  get clientAddress(): Address | undefined {
    return this.#clientAddress;
  }

  /** The command of the latest process. */
  get command(): Command | undefined {
    return this.#command;
  }

  /** The output of the latest process. */
  get log(): NodeLog {
    return readLog(this.#options.logPath, { offset: this.#logOffset, redact: this.#options.redact });
  }

  /** Belongs to the latest process, and does not apply to the next one. */
  get diskFault(): DiskFaultTimer {
    return this.#diskFault;
  }

  /**
   * What explains a crash of one of the latest process's descendants at this moment. Undefined once they are being killed,
   * when a crash means nothing.
   */
  get faultsOfDescendants(): ExitFault[] | undefined {
    const child = this.#child;
    if (child === undefined || this.#killed === child) return undefined;
    const { faults } = this.#diskFault;
    if (this.#gracePeriod?.child === child) return [...faults, { kind: 'shutdown' }];
    if (hasExited(child)) return undefined;
    return this.#clientAddress === undefined ? [...faults, { kind: 'start' }] : faults;
  }

  get state(): ProcessState {
    const child = this.#child;
    return child?.pid === undefined || hasExited(child) ? 'gone' : processState(child.pid);
  }

  /** @throws with the reason from its log if the node exits or times out before announcing itself. */
  async start(): Promise<void> {
    if (this.#stopping !== undefined) await this.#stopping;
    return this.exclusively(async () => {
      if (this.#halted || this.state !== 'gone') return;
      // The kernel may show the previous incarnation as dead before its exit event fires. Report that exit first.
      if (this.#child !== undefined) await this.#waitForTreeExit(this.#child);
      if (this.#child?.pid !== undefined && !(await untilReaped(this.#child.pid))) this.#options.onZombies?.();
      const { command, host, onStarting, onSpawn } = this.#options;
      const ports = this.#options.ports?.();
      const resolved = await command(this.#incarnation++, this.#generation);
      await onStarting();
      if (this.#halted) return;
      let child: ChildProcess | undefined;
      try {
        child = this.#spawn(resolved);
        await onSpawn(child.pid);
        if (this.#options.usesStdio) return;
        const { clientPort, peerPort } = ports ?? (await readAnnouncement(child, (why) => this.#startError(why)));
        if (ports !== undefined) await this.#listening(child, allPortsOf(ports));
        await this.#options.onAddressChange({ host, port: peerPort });
        if (!hasExited(child)) this.#clientAddress = { host, port: clientPort };
      } catch (error) {
        // Do not wait for a process that was never spawned.
        await (child === undefined ? onSpawn(undefined) : this.#killChild(child));
        const exitedOnItsOwn = child?.pid !== undefined && this.#expectedToExit !== child;
        throw exitedOnItsOwn ? this.#exitError(child!) : error;
      }
    });
  }

  /** Runs a process that is expected to exit. Resolves to the reason for its failure, or undefined on success. */
  async runToCompletion(): Promise<string | undefined> {
    // execa's child is a thenable, so it is wrapped.
    const { child } = await this.exclusively(async () => {
      const command = await this.#options.command(this.#incarnation++, this.#generation);
      await this.#options.onStartingOnce?.();
      if (this.#halted) return {};
      const spawned = this.#spawn(command);
      this.#expectedToExit = spawned;
      if (spawned.pid === undefined) await wait(0); // for the spawn error
      // A process that has already exited cannot be registered.
      await this.#options.onSpawn(spawned.pid).catch((error) => {
        if (this.state !== 'gone') throw error;
      });
      return { child: spawned };
    });
    if (child === undefined) return 'it was stopped';
    await this.#waitForTreeExit(child);
    if (child.pid === undefined) return this.#spawnError ?? 'it could not be started';
    return child.exitCode === 0 ? undefined : `it terminated with ${describeExit(child)}`;
  }

  kill(): Promise<void> {
    return this.killAnd(async () => undefined);
  }

  /** Unlike `kill`, it does not wait for a start in progress, which then fails. */
  async killNow(): Promise<void> {
    if (this.#child !== undefined) await this.#killChild(this.#child);
    await this.kill();
  }

  /** Sends SIGTERM, and SIGKILL after the grace period or a pause. Resolves to whether the node exited before that. */
  async stop(graceMs: number): Promise<boolean> {
    const child = this.#child;
    if (child?.pid === undefined || this.state === 'gone') return true;
    this.#expectedToExit = child;
    const pids = this.#beforeEnd(child.pid);
    const killed = new AbortController();
    const over = terminateTree(child.pid, pids, graceMs, killed.signal);
    this.#gracePeriod = { child, over, killed };
    const stopped = over.then(
      // The tracer may still report how the last process ended.
      (hasEnded) => this.#killChild(child, hasEnded).then(() => hasEnded),
      (error: unknown) => this.#killChild(child).then(() => Promise.reject(error)),
    );
    this.#stopping = stopped.catch(() => undefined);
    return stopped;
  }

  /** Stops the node gracefully, and starts it again. A node that is down stays down. */
  async restart(): Promise<void> {
    if (this.state === 'gone') return;
    await this.stop(upgradeGraceMs);
    await this.start();
  }

  /** Allows the current process to exit without counting as a crash. Does not apply to the next one. */
  allowExit(): void {
    if (this.state !== 'gone') this.#expectedToExit = this.#child;
  }

  /** Kills the node and keeps it down until `act` has finished. */
  killAnd<T>(act: () => Promise<T>): Promise<T> {
    return this.exclusively(async () => {
      if (this.#child !== undefined) await this.#killChild(this.#child);
      return act();
    });
  }

  /** Runs `act` with no concurrent start or kill. */
  exclusively<T>(act: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(act);
    this.#queue = done.catch(() => undefined);
    return done;
  }

  /** Kills the node and deletes its data. */
  wipe(): Promise<void> {
    return this.killAnd(async () => {
      this.#options.wipe();
      this.#generation++;
    });
  }

  async restartWithoutData(): Promise<void> {
    await this.wipe();
    await this.start();
  }

  /**
   * Stops the node permanently: a start in progress fails, and later starts do nothing. With `terminate`, the node first
   * gets SIGTERM.
   */
  async halt(terminate = false): Promise<void> {
    this.#halted = true;
    const child = this.#child;
    if (child !== undefined) {
      this.#expectedToExit = child;
      if (child.pid !== undefined && !hasExited(child)) this.#beforeEnd(child.pid);
      if (terminate) await stopGracefully(child, () => child.kill('SIGTERM'), haltGraceMs);
      // Without a pipe to close, nothing asks the node to exit, so there is nothing to wait for.
      else await stopGracefully(child, () => child.stdin?.end(), child.stdin === null ? 0 : undefined);
    }
    await this.kill();
  }

  async pause(): Promise<void> {
    await this.#signal('SIGSTOP');
  }

  async resume(): Promise<void> {
    await this.#signal('SIGCONT');
  }

  #spawn(command: Command): ChildProcess {
    const { spawn, logPath, onExit, onAddressChange } = this.#options;
    this.#logOffset = logSize(logPath);
    const child = spawn(command, logPath);
    this.#child = child;
    this.#command = command;
    this.#diskFault = new DiskFaultTimer();
    if (child.pid !== undefined) child.once('exit', watchLogSize(logPath));
    child.stdin?.on('error', () => undefined); // the node may exit first
    this.#spawnError = undefined;
    child.once('error', (error: NodeJS.ErrnoException) => {
      this.#spawnError = error.code === 'ENOENT' ? `program '${child.spawnfile}' not found` : error.message;
    });
    child.once('exit', () => {
      this.#descendantsKilled = this.#killDescendants(child);
      this.#descendantsKilled.catch(() => undefined); // reported where it is awaited
      onExit(child.pid ?? 0, describeExit(child), this.#expectedToExit === child, this.#diskFault.faults);
      if (this.#child !== child) return;
      this.#clientAddress = undefined;
      // This fails only if the supervisor has exited, and then there are no links to update.
      onAddressChange(undefined).catch(() => undefined);
    });
    return child;
  }

  async #killDescendants(child: ChildProcess): Promise<void> {
    if (this.#gracePeriod?.child === child) await this.#gracePeriod.over;
    if (child.pid !== undefined) killOrphans(child.pid);
    await this.#waitForSignal(child, 'SIGKILL');
    await this.#options.afterExit?.();
  }

  async #killChild(child: ChildProcess, hasEnded = false): Promise<void> {
    if (!hasEnded) this.#killed = child;
    this.#gracePeriod?.killed.abort();
    if (child.pid !== undefined && processState(child.pid) !== 'gone') {
      this.#expectedToExit = child;
      signal(child.pid, 'SIGSTOP'); // the scan takes time, in which the node would pass the step that a trigger aims at
      this.#beforeEnd(child.pid); // record the children now, before they are orphaned
      signal(child.pid, 'SIGKILL');
    }
    await this.#options.afterKill?.();
    await this.#waitForTreeExit(child);
  }

  /** Returns the processes of the tree. */
  #beforeEnd(leader: number): number[] {
    const pids = this.#options.descendants?.(leader).map(({ pid }) => pid) ?? [];
    this.#options.beforeEnd?.(pids);
    return pids;
  }

  /** Also waits for descendants, which may hold the node's ports. */
  async #waitForTreeExit(child: ChildProcess): Promise<void> {
    await waitForExit(child);
    await this.#descendantsKilled;
  }

  async #signal(name: Signal): Promise<void> {
    const child = this.#child;
    if (child?.pid === undefined || hasExited(child)) return;
    signal(child.pid, name);
    await this.#waitForSignal(child, name);
  }

  #waitForSignal(child: ChildProcess, name: Signal): Promise<void> {
    return waitForSignal(this.name, child, name, (pid) => this.#options.descendants?.(pid) ?? []);
  }

  /** Best-effort readiness check: waits until any port accepts connections. */
  async #listening(child: ChildProcess, ports: readonly number[]): Promise<void> {
    for (let waitedMs = 0; waitedMs < listenTimeoutMs; waitedMs += 20) {
      if (this.#spawnError !== undefined) throw this.#startError(this.#spawnError);
      if (hasExited(child)) throw this.#exitError(child);
      const accepted = await Promise.all(ports.map((port) => acceptsConnections({ host: this.#options.host, port })));
      if (accepted.includes(true) || (this.#options.listens === false && waitedMs > 0)) return;
      await wait(20);
    }
  }

  #exitError(child: ChildProcess): Error {
    const hint = child.exitCode === 0 ? ' (a server must stay in the foreground)' : '';
    return this.#startError(`it terminated with ${describeExit(child)}${hint}`);
  }

  #startError(why: string): Error {
    return new Error(`node ${this.name} did not start: ${why}; ${describeExitLog(this.log)}`);
  }
}

export function acceptsConnections(address: Address, timeoutMs = 1000): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = net.connect({ ...address, timeout: timeoutMs });
    const settle = (accepted: boolean) => (): void => {
      socket.destroy();
      resolve(accepted);
    };
    socket.once('connect', settle(true)).once('error', settle(false)).once('timeout', settle(false));
  });
}
