import { defined } from '../../contract/defined.ts';
import type { Timer } from '../../contract/world.ts';
import type { ApplicationContext, LeaderTasks } from '../../kit/service/application.ts';
import type { Directory, DirectoryOperation } from './directory.ts';
import type { Reached } from './milestones.ts';
import { countOf, type Placement, type Step, steps } from './moves.ts';
import type { Entry } from './rules.ts';
import type { Shard, ShardOperation } from './shard.ts';

/** A step that has not taken effect within this time is proposed again. */
const retryMs = 250;

export interface AgentParts extends Pick<ApplicationContext<ShardOperation>, 'clock' | 'propose'> {
  readonly group: string;
  /** This node's replicas of the directory and of the groups. They may be stale, but hold only committed state. */
  readonly directory: Directory;
  readonly shards: ReadonlyMap<string, Shard>;
  notifyDirectory(operation: DirectoryOperation): void;
  readonly reached: Reached;
}

/**
 * Runs on a group's leader: proposes the migration steps that the directory is waiting for, and reports their
 * completion to it. It has no essential state, so the next leader resumes where this one stopped.
 */
export class Agent implements LeaderTasks<ShardOperation> {
  readonly #parts: AgentParts;
  #timer: Timer | undefined;
  #leads = false;
  /** The last action, and the time until which it is not repeated. */
  #last = { what: '', untilMs: 0 };

  constructor(parts: AgentParts) {
    this.#parts = parts;
  }

  lead(): void {
    const { group, directory, shards, reached } = this.#parts;
    const { change } = directory;
    if (
      change !== null &&
      defined(shards.get(group), 'an agent runs beside the shard of its group').stepsTo(change.next.epoch) > 0
    )
      reached('move-resumed');
    this.#timer?.cancel();
    this.#leads = true;
    this.#last = { what: '', untilMs: 0 };
    this.#watch();
  }

  follow(): void {
    this.#leads = false;
    this.#timer?.cancel();
  }

  /** Called when the state of a group or of the directory has changed. */
  reconcile(): void {
    const { group, directory, shards, propose, notifyDirectory } = this.#parts;
    const { change } = directory;
    if (!this.#leads || change === null || change.taken.includes(group)) return;
    const { next, step: barrier } = change;
    const taken = defined(shards.get(group), 'an agent runs beside the shard of its group').stepsTo(next.epoch);
    if (taken >= countOf(barrier)) {
      this.#throttled(`told ${next.epoch} ${barrier}`, () =>
        notifyDirectory({ op: 'taken', group, epoch: next.epoch, step: barrier }),
      );
      return;
    }
    const step = steps[taken]!;
    const entries = this.#arriving(step, next);
    if (entries !== undefined)
      this.#throttled(`took ${next.epoch} ${step}`, () => propose({ op: 'step', step, next, entries }));
  }

  /** The entries that arrive with the step; undefined while the local replicas have not caught up. */
  #arriving(step: Step, next: Placement): readonly Entry[] | undefined {
    if (step !== 'copy' && step !== 'ship') return [];
    const { group, shards } = this.#parts;
    const all: Entry[] = [];
    for (const [name, shard] of shards) {
      const entries = name === group ? [] : shard.entriesFor(group, step, next);
      if (entries === undefined) return undefined;
      all.push(...entries);
    }
    return all;
  }

  #throttled(what: string, action: () => void): void {
    const nowMs = this.#parts.clock.monotonicMs();
    if (what === this.#last.what && nowMs < this.#last.untilMs) return;
    this.#last = { what, untilMs: nowMs + retryMs };
    action();
  }

  #watch(): void {
    this.reconcile();
    this.#timer = this.#parts.clock.after(retryMs, () => this.#watch());
  }
}
