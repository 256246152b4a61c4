import type { ClockReading, Clocks, NodeName, ProcessState, Remains } from '../../../../../nemesis/cluster.ts';
import type { ClusterPlan, Crash } from '../../../../environments/cluster/environment.ts';
import { describeTail, exitMessage } from '../../../../environments/cluster/node-log.ts';
import { DiskFaultTimer } from '../../../../environments/processes/disk-fault-timer.ts';
import type { ExitFault } from '../../../../store/observations.ts';
import { sleep } from '../../../../support/time.ts';
import { drawMs, type LatencyDistribution } from '../core/latency-profile.ts';
import { epochMs, type Simulation } from '../core/simulation.ts';
import { endlessLoop } from '../core/stalled.ts';
import type { Volume } from '../runtime/fs/volume.ts';
import type { NodeCommand } from '../runtime/modules/node-command.ts';
import type { TcpNetwork } from '../runtime/net/tcp-network.ts';
import type { Runtime } from '../runtime/runtime.ts';
import type { SimulatedProcess } from '../runtime/simulated-process.ts';
import { startProgram } from '../runtime/start-program.ts';
import type { ProgramLog } from './program-log.ts';

/** Code of faultline that runs in place of a script. */
export interface BuiltInProgram {
  run(process: SimulatedProcess): void;
  /** For a program whose data is not on the node's volume. */
  powerLoss?(): Remains;
  /** Requests a clean shutdown. */
  interrupt?(): void;
}

export interface ProgramNodeContext {
  readonly simulation: Simulation;
  readonly runtime: Runtime;
  readonly network: TcpNetwork;
  readonly volume: Volume;
  readonly log: ProgramLog;
  readonly command: NodeCommand | BuiltInProgram;
  /** The working directory. */
  readonly directory: string;
  /** False for a node that never listens, so that its start does not wait for that. */
  readonly listens: boolean;
  /** Takes the standard output, which then is not logged. */
  onMessages?(text: string): void;
  onCrash(crash: Crash, faults: readonly ExitFault[]): void;
  readonly onProcess?: ClusterPlan['onProcess'];
}

/** The time that Node takes before it runs a script. */
const startup: LatencyDistribution = { minMs: 30, meanExtraMs: 5 };
/** A process that is not listening by then is assumed to be waiting for something else, such as its peers. */
const listenTimeoutMs = 3000;
const shutdownTimeoutMs = 60_000;
const pollIntervalMs = 20;
/** The free space that a disk reports unless it is full. */
const freeBytes = 2 ** 30;

/** A node that runs an unchanged program, across all its incarnations. Faults of its clocks and disk end with each. */
export class ProgramNode {
  readonly name: string;
  readonly #context: ProgramNodeContext;
  /** Set once the node has reported that it is ready. */
  hasServed = false;
  #incarnations = 0;
  #process: SimulatedProcess | undefined;
  #mayExit = false;
  #diskFault: DiskFaultTimer | undefined;
  #writeInput: ((text: string) => void) | undefined;

  constructor(name: string, context: ProgramNodeContext) {
    this.name = name;
    this.#context = context;
  }

  get state(): ProcessState {
    if (this.#process === undefined) return 'gone';
    return this.#process.loop.isPaused ? 'stopped' : 'running';
  }

  followLog(onText: (text: string) => void, signal: AbortSignal): void {
    this.#context.log.follow(onText, signal);
  }

  get logTail(): string {
    return this.#context.log.tail;
  }

  /** Undefined while the node is down. */
  get process(): SimulatedProcess | undefined {
    return this.#process;
  }

  get hasWrittenFiles(): boolean {
    return this.#context.volume.shared.hasChanges;
  }

  get #builtIn(): BuiltInProgram | undefined {
    return 'run' in this.#context.command ? this.#context.command : undefined;
  }

  get syncMs(): number {
    return this.#context.volume.syncMs;
  }

  beginLoad(): void {
    this.#context.volume.beginLoad();
  }

  get diskUse(): Volume['use'] {
    return this.#context.volume.use;
  }

  get diskHits(): Volume['hits'] {
    return this.#context.volume.hits;
  }

  get leftBytes(): number {
    return this.#context.volume.isFull ? 0 : freeBytes;
  }

  /** Resolves once the node listens. @throws with the last log line if it exits before that */
  async start(): Promise<void> {
    if (this.#process !== undefined) return;
    const { simulation, network, listens } = this.#context;
    const started = this.#spawn();
    const timeoutMs = listens ? listenTimeoutMs : 5 * startup.minMs;
    for (let waitedMs = 0; waitedMs < timeoutMs && started.isAlive; waitedMs += pollIntervalMs) {
      if (network.isListening(this.name)) return;
      await sleep(simulation, pollIntervalMs);
    }
    if (started.isAlive || started.exitStatus === 'SIGKILL') return;
    throw new Error(
      `node ${this.name} did not start: it terminated with ${started.exitStatus}; ${describeTail(this.logTail)}`,
    );
  }

  /** For a role with `once`. Resolves to the reason for its failure, or to undefined if it exits with 0. */
  async runToCompletion(): Promise<string | undefined> {
    const started = this.#spawn();
    this.#mayExit = true;
    while (started.isAlive) await sleep(this.#context.simulation, pollIntervalMs);
    if (started.exitStatus === 'exit code 0') return undefined;
    if (started.softRefusal !== undefined) throw started.softRefusal;
    return `it terminated with ${started.exitStatus}`;
  }

  /** For a database server. @throws unless it exits cleanly */
  async shutDown(): Promise<void> {
    const process = this.#process!;
    this.#mayExit = true;
    this.#builtIn!.interrupt!();
    for (let waitedMs = 0; waitedMs < shutdownTimeoutMs && process.isAlive; waitedMs += pollIntervalMs)
      await sleep(this.#context.simulation, pollIntervalMs);
    if (process.exitStatus !== 'exit code 0') throw new Error(`${this.name} did not shut down`);
  }

  /** What the process has written stays on its disk, synced or not. */
  kill(): void {
    this.#mayExit = true;
    this.#process?.exit('SIGKILL');
  }

  /** Writes to its standard input. */
  write(text: string): void {
    this.#writeInput?.(text);
  }

  cutPower(): Remains {
    this.kill();
    return this.#builtIn?.powerLoss?.() ?? this.#context.volume.powerLoss();
  }

  slowSync(delayMs: number): void {
    if (this.#process !== undefined) this.#context.volume.slowSync(delayMs);
  }

  setDiskFull(isFull: boolean): void {
    if (this.#process === undefined) return;
    this.#context.volume.isFull = isFull;
    if (isFull) this.#diskFault?.begin();
    else this.#diskFault?.end();
  }

  readClock(): ClockReading {
    if (this.state !== 'running') throw new Error(`${this.name} returned no clock reading`);
    const { clock } = this.#process!;
    const atMs = this.#context.simulation.nowMs();
    return { atMs, wallOffsetMs: clock.wallMs() - epochMs - atMs, monotonicMs: clock.monotonicMs(), uncertaintyMs: 0 };
  }

  #spawn(): SimulatedProcess {
    const { runtime, network, volume, log, command, directory, onMessages } = this.#context;
    this.#context.onProcess?.(this.name, 'start');
    log.beginIncarnation();
    const spawned = runtime.spawn(this.name, ++this.#incarnations, (text) => log.write(text));
    this.#process = spawned;
    this.#mayExit = false;
    this.#diskFault = new DiskFaultTimer(() => this.#context.simulation.nowMs());
    spawned.onExit(() => this.#onExit(spawned));
    spawned.loop.block(drawMs(startup, spawned.random('startup')));
    if ('run' in command) {
      network.attach(spawned);
      spawned.loop.io(() => command.run(spawned));
    } else this.#writeInput = startProgram(spawned, { command, directory, volume, network, onMessages });
    return spawned;
  }

  #onExit({ exitStatus, softRefusal }: SimulatedProcess): void {
    const { simulation, runtime, volume, log, onCrash } = this.#context;
    this.#context.onProcess?.(this.name, 'exit', exitStatus);
    this.#process = undefined;
    volume.isFull = false;
    volume.slowSync(0);
    log.flush();
    if (this.#mayExit && exitStatus !== endlessLoop) return;
    const faults = exitStatus === endlessLoop ? [] : (this.#diskFault?.faults ?? []);
    if (softRefusal !== undefined && this.#isCausedByRefusal(softRefusal)) runtime.abort(softRefusal);
    else onCrash({ node: this.name, atNs: simulation.nowNs(), how: exitStatus!, logTail: log.tail }, faults);
  }

  /** A program that has served clients without an optional addon did not need it. */
  #isCausedByRefusal(refusal: Error): boolean {
    return !this.hasServed || exitMessage(this.logTail).includes(refusal.message);
  }
}

export function programClocks(simulation: Simulation, nodeOf: (name: NodeName) => ProgramNode): Clocks {
  const clockOf = (node: NodeName) => nodeOf(node).process?.clock;
  return {
    jump: (node, byMs) => simulation.atOnce(() => clockOf(node)?.jump(byMs)),
    setRate: (node, rate) => simulation.atOnce(() => clockOf(node)?.setRate(rate)),
    reset: (node) => simulation.atOnce(() => clockOf(node)?.reset()),
    read: async (node) => nodeOf(node).readClock(),
  };
}
