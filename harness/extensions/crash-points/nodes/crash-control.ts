/** Crashes traced nodes when one of them reaches a file operation. */

import { join } from 'node:path';
import type { NodeName } from '../../../../nemesis/cluster.ts';
import { roleOf } from '../../../../system-under-test/contract/topology.ts';
import { isLoss } from '../../../config/losses.ts';
import { exitMessageSince, logSize } from '../../../environments/cluster/node-log.ts';
import type { DiskOperator, OperatedParts } from '../../../environments/local/disk-operator.ts';
import type { CrashEvent } from '../../../store/crash-record.ts';
import { files } from '../../../store/names.ts';
import { defined } from '../../../support/defined.ts';
import { count } from '../../../support/format.ts';
import { sleep } from '../../../support/time.ts';
import { FileNames } from '../file-names.ts';
import { type CrashPlan, type CrashTarget, type Effect, holdMs } from '../point-syntax.ts';
import { type LoggedStep, maxLoggedSteps, PointGate } from './point-gate.ts';

const tickMs = 20;
/** A node that ignores an error needs time to act on its wrong assumption. */
const afterErrorMs = 200;
const maxDiscarded = 20;

/** By node. */
export type StepLogs = ReadonlyMap<string, readonly LoggedStep[]>;

export interface ArmedCrash {
  /** Aborts when a node reaches the point. */
  readonly reached: AbortSignal;
  /** Resolves once the nodes are dead, or to undefined if none has reached the point. */
  disarm(): Promise<CrashEvent | undefined>;
}

export class CrashControl implements DiskOperator {
  /** A point of the first start is armed before the nodes start. This class then restarts them. */
  readonly atStart: ArmedCrash | undefined;
  /** Why the environment could not complete that start, as with a bootstrap that cannot be repeated. */
  startError: string | undefined;
  isRestarting = false;
  allowsExits = false;
  readonly #options: OperatedParts;
  readonly #settings: CrashPlan;
  readonly #gates = new Map<NodeName, PointGate>();
  readonly #fileNames: FileNames;
  /** The size of each node's log at its last crash. */
  readonly #logOffsets = new Map<NodeName, number>();

  constructor(options: OperatedParts, settings: CrashPlan) {
    const { plan, disks } = options;
    this.#options = options;
    this.#settings = settings;
    this.#fileNames = new FileNames(settings.randomPatterns);
    for (const node of plan.nodes) {
      const disk = disks.of(node);
      if (disk === undefined) continue;
      const gate = new PointGate(() => disk.cache.possibleLosses(), this.#fileNames);
      disk.operationGate = gate;
      this.#gates.set(node, gate);
    }
    const [first] = this.#settings.targets;
    if (first?.phase === 'start') this.atStart = this.arm(first, first.on === undefined ? plan.nodes : [first.on]);
  }

  /** The operations since the last call. */
  takeSteps(): StepLogs {
    return new Map(Array.from(this.#gates, ([node, gate]) => [node, gate.takeSteps()]));
  }

  /** The real names of the files that the nodes have changed since the last call. */
  takeFileNames(): string[] {
    return this.#fileNames.take();
  }

  /** The first of the nodes that reaches the point crashes. */
  arm(target: CrashTarget, nodes: readonly NodeName[]): ArmedCrash {
    const reached = new AbortController();
    let crashed: Promise<CrashEvent> | undefined;
    for (const node of nodes)
      this.#gates.get(node)?.arm(target, () => {
        this.#disarmAll();
        crashed = this.#crash(node, target);
        crashed.catch(() => undefined); // reported by `disarm`
        reached.abort('reached');
      });
    const disarm = async (): Promise<CrashEvent | undefined> => {
      if (crashed === undefined) this.#disarmAll();
      return crashed;
    };
    return { reached: reached.signal, disarm };
  }

  /** Discards all unsynced changes of these dead nodes, and describes them. */
  losePower(nodes: readonly NodeName[]): string[] {
    return this.#discard(nodes, 'lose-all').discarded;
  }

  /** A crash in the first start interrupts `work`. Whether the node recovers is a result of the run, not an error. */
  async tolerate(work: Promise<void>, part: 'node' | 'cluster'): Promise<void> {
    try {
      await work;
    } catch (error) {
      if (!this.atStart?.reached.aborted) throw error;
      await this.atStart.disarm();
      if (part === 'cluster') this.startError = this.#redact((error as Error).message);
    }
  }

  /** The likely reason for an exit, from what the node has logged since its last crash. */
  errorOf(node: NodeName): string {
    return this.#redact(exitMessageSince(this.#logOf(node), this.#logOffsets.get(node) ?? 0));
  }

  get notes(): string[] {
    const notes: string[] = [];
    if ([...this.#gates.values()].some((gate) => gate.hasDroppedSteps))
      notes.push(`only the first ${count(maxLoggedSteps)} file operations of each phase were observed`);
    const diskOf = (node: NodeName) => defined(this.#options.disks.of(node), 'a node with a gate has a traced disk');
    if ([...this.#gates.keys()].some((node) => diskOf(node).hasMappedFile))
      notes.push('writes to memory-mapped files are not crash points; their syncs are');
    return notes;
  }

  #gateOf(node: NodeName): PointGate {
    return defined(this.#gates.get(node), 'only nodes with a gate take part in a crash');
  }

  #disarmAll(): void {
    for (const gate of this.#gates.values()) gate.disarm();
  }

  async #crash(node: NodeName, target: CrashTarget): Promise<CrashEvent> {
    const { time, processOf } = this.#options;
    const others = this.#settings.hitsAll ? [...this.#gates.keys()].filter((other) => other !== node) : [];
    const late = this.#settings.hasLateMinority ? this.#minorityBeside(node) : [];
    const stopping = others.filter((other) => !late.includes(other));
    this.isRestarting = target.phase === 'start';
    if (target.effect === 'error') processOf(node).diskFault.begin();
    // Replicas do the same work at about the same time. If they stop at the same point, none can repair the others.
    else for (const other of stopping) this.#gateOf(other).arm({ ...target, occurrence: 1 }, () => undefined);
    const waitMs = target.effect === 'error' ? afterErrorMs : holdMs;
    // In ticks, so that one stall of the machine cannot use up the wait.
    for (let waitedMs = 0; waitedMs < waitMs; waitedMs += tickMs) await sleep(time, tickMs);
    const nodes = [node, ...others.filter((other) => processOf(other).state !== 'gone')];
    const atNs = Math.round(time.nowNs());
    await Promise.all(nodes.map((one) => processOf(one).killNow()));
    this.#disarmAll();
    for (const one of nodes) this.#logOffsets.set(one, logSize(this.#logOf(one)));
    const event = { node, nodes, atNs, ...this.#gateOf(node).trace, ...this.#discard(nodes, target.effect) };
    if (this.isRestarting) await Promise.allSettled(nodes.map((one) => processOf(one).start()));
    this.isRestarting = false;
    return { ...event, ...(late.length > 0 && { late }) };
  }

  /** The largest minority of the node's replicas. */
  #minorityBeside(node: NodeName): NodeName[] {
    const { system, nodes } = this.#options.plan;
    const replicas = roleOf(system.topology, node)?.nodes ?? nodes;
    return replicas.filter((other) => other !== node).slice(Math.floor(replicas.length / 2));
  }

  #discard(nodes: readonly NodeName[], effect: Effect): Pick<CrashEvent, 'discarded' | 'weakerThanExt4'> {
    if (!isLoss(effect)) return { discarded: [] };
    const losses = nodes.map((node) => ({ node, ...this.#options.disks.losePowerAsPlanned(node, effect) }));
    const discarded = losses.flatMap(({ node, discarded }) =>
      discarded.slice(0, maxDiscarded).map(({ what }) => (nodes.length > 1 ? `${what} on ${node}` : what)),
    );
    const weakerThanExt4 = losses.find((loss) => loss.weakerThanExt4 !== undefined)?.weakerThanExt4;
    return { discarded, ...(weakerThanExt4 !== undefined && { weakerThanExt4 }) };
  }

  #logOf(node: NodeName): string {
    return join(this.#options.plan.runDirectory, files.nodeLog(node));
  }

  #redact(text: string): string {
    return this.#options.plan.system.redact?.(text) ?? text;
  }
}
