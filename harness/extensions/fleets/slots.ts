import type { WorkUnit } from '../../run/jobs/job.ts';
import { clustersThatFit } from '../../support/host.ts';
import { kindOf } from './job-kinds.ts';

/**
 * Decides which units a worker holds and executes. It holds spare jobs in memory, so that no thread waits for the server, but no
 * spare runs, which another worker could start sooner.
 */
export class Slots {
  readonly size: number;
  busy = 0;
  readonly #spare: (() => void)[] = [];
  readonly #fit: (nodes: number) => number;
  /** See `RemoteJobs.prefersOneAtATime`. */
  #freeForSolitary: number;
  #runs = 0;
  /** Measured while no run was using memory. */
  #cluster = { nodes: 0, fit: 0 };
  /** The kind of the latest unit, as a guess at the next one. */
  #expected = kindOf({ kind: 'run' });

  constructor(size: number, fit = clustersThatFit, maxSolitary = 1) {
    this.#freeForSolitary = maxSolitary;
    this.size = size;
    this.#fit = fit;
  }

  /** How many more jobs to fetch. */
  get room(): number {
    if (this.#expected.isInMemory) return (this.#runs === 0 ? 2 : 1) * this.size - this.busy - this.#spare.length;
    if (this.#expected.remote?.prefersOneAtATime && this.#freeForSolitary === 0) return 0;
    return Math.min(this.size - this.busy, this.#runs === 0 ? 1 : this.#cluster.fit - this.#runs);
  }

  /** Resolves once the unit has a slot, which `release` frees. Undefined for a run that cannot start now. */
  acquire(unit: WorkUnit): Promise<void> | undefined {
    const { request } = unit;
    const kind = kindOf(unit);
    this.#expected = kind;
    if (kind.remote?.prefersOneAtATime && this.#freeForSolitary === 0) return undefined;
    if (!kind.isInMemory) {
      const { nodes, fit } = this.#cluster;
      if (this.#runs === 0) this.#cluster = { nodes: request.nodes, fit: this.#fit(request.nodes) };
      else if (request.nodes > nodes)
        this.#cluster = { nodes: request.nodes, fit: Math.floor((fit * nodes) / request.nodes) };
      if (this.busy === this.size || this.#runs >= this.#cluster.fit) return undefined;
      this.#runs++;
      if (kind.remote?.prefersOneAtATime) this.#freeForSolitary--;
    }
    if (this.busy === this.size) return new Promise((resolve) => this.#spare.push(resolve));
    this.busy++;
    return Promise.resolve();
  }

  release(unit: WorkUnit): void {
    const kind = kindOf(unit);
    if (kind.remote?.prefersOneAtATime) this.#freeForSolitary++;
    if (!kind.isInMemory) this.#runs--;
    const next = this.#spare.shift();
    if (next === undefined) this.busy--;
    else next();
  }
}
