/** Decides which nodes of a user's program may get damaged files, observes their reaction, and repairs them. */

import type {
  Damage,
  DamageKind,
  DamageReaction,
  DamageResult,
  FileDamage,
  NodeName,
  ProcessState,
} from '../../../nemesis/cluster.ts';
import { largestMinority } from '../../../nemesis/faults/targets.ts';
import { roleOf } from '../../../system-under-test/contract/topology.ts';
import { hasOpaqueFiles } from '../../config/fault-settings.ts';
import { setting } from '../../support/settings.ts';
import { nowMs, sleep, type Time } from '../../support/time.ts';
import { type ClusterPlan, defaultReadyTimeoutMs } from '../cluster/environment.ts';
import { notInAll, type SkipReason } from '../cluster/tracing.ts';
import type { NodeFiles } from '../processes/data-files/data-files.ts';

const writeTimeoutMs = 2000;
const writePollMs = 100;
const readyPollMs = 20;
/** The first write after the mark may complete a record that the mark saw in part. */
const laterWrites = 2;

export interface DamagedNodesOptions {
  readonly plan: Pick<ClusterPlan, 'system' | 'nodes'>;
  readonly time: Time;
  /** Has only the nodes whose files are accessible. */
  readonly files: ReadonlyMap<NodeName, NodeFiles>;
  start(node: NodeName): Promise<void>;
  state(node: NodeName): ProcessState;
  isReady(node: NodeName): Promise<boolean>;
}

/** Lasts from the damage to the repair. */
interface Injection {
  readonly wasIntact: boolean;
  reaction?: DamageReaction;
  hasExited?: true;
}

export class DamagedNodes implements FileDamage {
  readonly #options: DamagedNodesOptions;
  /** Nothing shows that a program has repaired its files, so only a rollback removes a node. */
  readonly #damaged = new Set<NodeName>();
  readonly #injections = new Map<NodeName, Injection>();
  readonly #marked = new Set<NodeName>();
  readonly #withoutData = new Set<NodeName>();
  readonly #unready = new Set<NodeName>();
  readonly #queues = new Map<NodeName, Promise<unknown>>();
  readonly #notes = new Set<string>();
  #signal: AbortSignal | undefined;

  constructor(options: DamagedNodesOptions) {
    this.#options = options;
  }

  async beginLoad(signal?: AbortSignal): Promise<void> {
    this.#signal = signal;
    await Promise.all(Array.from(this.#options.files.values(), (files) => files.markBaseline()));
  }

  candidates(how: DamageKind, chosen: readonly NodeName[]): NodeName[] {
    const allowed = [...this.#options.files.keys()].filter((node) => this.#mayDamage(node, how, chosen));
    const withData = allowed.filter((node) => !this.#withoutData.has(node));
    return withData.length > 0 ? withData : allowed;
  }

  async findLiveData(node: NodeName): Promise<boolean> {
    const files = this.#options.files.get(node)!;
    const hasData = await this.#untilWritten(() => files.markLiveData());
    let writes = 0;
    while (hasData && writes < laterWrites && (await this.#untilWritten(() => files.hasWrittenMore()))) writes++;
    // The other nodes of a stateless role need not be tried.
    const peers = this.#options.plan.system.topology === undefined ? [node] : this.#peersOf(node);
    if (hasData) this.#withoutData.delete(node);
    else for (const peer of peers) this.#withoutData.add(peer);
    if (writes === laterWrites) this.#marked.add(node);
    return writes === laterWrites;
  }

  damage(node: NodeName, damage: Damage): Promise<DamageResult | undefined> {
    return this.#enqueue(node, async () => {
      if (!this.#marked.has(node)) await this.findLiveData(node);
      if (!this.#marked.delete(node) || !this.#mayDamage(node, damage.how, [])) return undefined;
      const injection: Injection = { wasIntact: !this.#damaged.has(node) };
      this.#injections.set(node, injection);
      this.#damaged.add(node);
      const files = await this.#options.files.get(node)!.damageFiles(damage);
      if (files.length > 0) this.#notes.add(assumptions[damage.how]);
      else if (injection.wasIntact) this.#damaged.delete(node);
      if (damage.how !== 'wipe' && files.length > 1) this.#notes.add(severalFilesNote);
      injection.reaction = await this.#restart(node);
      return { files, reaction: injection.reaction };
    });
  }

  repair(node: NodeName): Promise<void> {
    return this.#enqueue(node, async () => {
      const injection = this.#injections.get(node);
      const files = this.#options.files.get(node)!;
      // Without replicas, one acknowledgement that the harness missed would make a rollback lose data.
      if (injection?.reaction === 'refused' && this.#isReplicated(node)) {
        await files.rollBackFiles();
        if (injection.wasIntact) this.#damaged.delete(node);
      } else if (this.#isOutOfService(node)) await files.unflipFiles();
      const needsStart = injection !== undefined || this.#isOutOfService(node);
      this.#injections.delete(node);
      if (!needsStart) return;
      this.#unready.delete(node);
      if (!this.#damaged.has(node)) await this.#options.start(node);
      else if (this.#options.state(node) === 'gone') await this.#restart(node);
    });
  }

  /** Replaces the environment's start for all other faults. A damaged node may refuse. */
  async start(node: NodeName): Promise<void> {
    if (this.isQuarantined(node)) return;
    await this.#options.start(node).catch((error: unknown) => {
      if (!this.#damaged.has(node)) throw error;
    });
  }

  /** The node's files may yet be rolled back, so clients must not reach it and other faults must not start it. */
  isQuarantined(node: NodeName): boolean {
    const injection = this.#injections.get(node);
    return injection !== undefined && (injection.reaction ?? 'refused') === 'refused';
  }

  /** Reports an exit that the harness did not cause. Returns whether the node's files are damaged. */
  recordExit(node: NodeName): boolean {
    if (!this.#damaged.has(node)) return false;
    const injection = this.#injections.get(node);
    if (injection !== undefined) injection.hasExited = true;
    return true;
  }

  /** The nodes that do not serve because of damage, and whose replicas must serve instead. */
  get lost(): NodeName[] {
    return [...this.#damaged].filter((node) => this.#isOutOfService(node) && this.#isReplicated(node));
  }

  get notes(): string[] {
    return [...this.#notes];
  }

  #isOutOfService(node: NodeName): boolean {
    return this.#damaged.has(node) && (this.#options.state(node) === 'gone' || this.#unready.has(node));
  }

  async #restart(node: NodeName): Promise<DamageReaction> {
    const { time, plan, start, state, isReady } = this.#options;
    const deadlineMs = nowMs(time) + (plan.system.processes?.readyWithinMs ?? defaultReadyTimeoutMs);
    await start(node).catch(() => undefined); // the state shows a refusal
    while (this.#mayWait(deadlineMs)) {
      const isGone = state(node) === 'gone';
      if (!isGone && (await isReady(node))) return 'serves';
      // The exit event follows the change of state.
      await sleep(time, readyPollMs);
      if (isGone) return this.#injections.get(node)?.hasExited ? 'refused' : 'killed';
    }
    this.#unready.add(node);
    return 'silent';
  }

  async #untilWritten(hasWritten: () => Promise<boolean>): Promise<boolean> {
    const { time } = this.#options;
    const deadlineMs = nowMs(time) + writeTimeoutMs;
    while (this.#mayWait(deadlineMs)) {
      await sleep(time, writePollMs);
      if (await hasWritten()) return true;
    }
    return false;
  }

  #mayWait(deadlineMs: number): boolean {
    return nowMs(this.#options.time) < deadlineMs && !this.#signal?.aborted;
  }

  #mayDamage(node: NodeName, how: DamageKind, chosen: readonly NodeName[]): boolean {
    if (chosen.includes(node) || this.#injections.has(node)) return false;
    if (how !== 'flip' && !this.#isReplicated(node)) return false;
    const damaged = new Set([...this.#damaged, ...chosen, node]);
    return [this.#options.plan.nodes, this.#peersOf(node)].every(
      (group) => group.filter((member) => damaged.has(member)).length <= largestMinority(group.length),
    );
  }

  #peersOf(node: NodeName): readonly NodeName[] {
    const { system, nodes } = this.#options.plan;
    return roleOf(system.topology, node)?.nodes ?? nodes;
  }

  #isReplicated(node: NodeName): boolean {
    return this.#peersOf(node).length > 2;
  }

  /** A replay does not wait for the damage before it requests the repair. */
  #enqueue<T>(node: NodeName, act: () => Promise<T>): Promise<T> {
    const done = (this.#queues.get(node) ?? Promise.resolve()).then(act, act);
    this.#queues.set(node, done);
    return done;
  }
}

export function whyDamageSkipped(fault: string, { system }: ClusterPlan): SkipReason | undefined {
  if (fault !== 'data-loss' || !hasOpaqueFiles(system)) return undefined;
  return {
    ...notInAll(),
    remedy: `name disk:flip in ${setting('nemesis')}, or with 3 or more nodes, data-loss or disk:truncate`,
  };
}

const assumptions: Readonly<Record<DamageKind, string>> = {
  flip: 'disk:flip assumes that a node detects damage to data that later writes followed, and does not discard it as a torn write',
  truncate: 'disk:truncate assumes that the nodes replicate all data, and tolerate a minority that loses synced writes',
  wipe: 'data-loss assumes that the nodes replicate all data, and that an empty node recovers it or refuses to rejoin',
};

const severalFilesNote =
  'several files of a node were damaged together, so the check of one may hide that another has none';
