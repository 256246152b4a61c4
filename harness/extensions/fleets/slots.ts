import type { WorkUnit } from '../../run/jobs/job.ts';
import { clustersThatFit } from '../../support/host.ts';

/**
 * Decides which units a worker holds and executes. It holds spare seeds, so that no thread waits for the server, but no
 * spare runs, which another worker could start sooner.
 */
export class Slots {
  readonly size: number;
  busy = 0;
  readonly #spare: (() => void)[] = [];
  readonly #fit: (nodes: number) => number;
  #freeForRaces: number;
  #runs = 0;
  /** Measured while no run was using memory. */
  #cluster = { nodes: 0, fit: 0 };
  /** The kind of the latest unit, as a guess at the next one. */
  #expected: WorkUnit['kind'] = 'run';

  constructor(size: number, fit = clustersThatFit, maxRaces = 1) {
    this.#freeForRaces = maxRaces;
    this.size = size;
    this.#fit = fit;
  }

  /** How many more jobs to fetch. */
  get room(): number {
    if (this.#expected === 'seed') return (this.#runs === 0 ? 2 : 1) * this.size - this.busy - this.#spare.length;
    if (this.#expected === 'race' && this.#freeForRaces === 0) return 0;
    return Math.min(this.size - this.busy, this.#runs === 0 ? 1 : this.#cluster.fit - this.#runs);
  }

  /** Resolves once the unit has a slot, which `release` frees. Undefined for a run that cannot start now. */
  acquire({ kind, request }: WorkUnit): Promise<void> | undefined {
    this.#expected = kind;
    if (kind === 'race' && this.#freeForRaces === 0) return undefined;
    if (kind !== 'seed') {
      const { nodes, fit } = this.#cluster;
      if (this.#runs === 0) this.#cluster = { nodes: request.nodes, fit: this.#fit(request.nodes) };
      else if (request.nodes > nodes)
        this.#cluster = { nodes: request.nodes, fit: Math.floor((fit * nodes) / request.nodes) };
      if (this.busy === this.size || this.#runs >= this.#cluster.fit) return undefined;
      this.#runs++;
      if (kind === 'race') this.#freeForRaces--;
    }
    if (this.busy === this.size) return new Promise((resolve) => this.#spare.push(resolve));
    this.busy++;
    return Promise.resolve();
  }

  release({ kind }: WorkUnit): void {
    if (kind === 'race') this.#freeForRaces++;
    if (kind !== 'seed') this.#runs--;
    const next = this.#spare.shift();
    if (next === undefined) this.busy--;
    else next();
  }
}
