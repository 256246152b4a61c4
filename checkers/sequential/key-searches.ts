import type { Part } from '../linearizability/part.ts';
import type { Interleaving } from './interleaving.ts';
import type { Programs } from './programs.ts';

/** A search, and the operations that it puts in order. */
export interface ProgramSearch {
  readonly programs: Programs;
  readonly search: Interleaving;
}

/**
 * Searches each key by itself, in turns. An order of all operations is also one of each key's, so a key without an
 * order proves a violation, however hard the other keys are. A key with an order proves nothing.
 */
export class KeySearches {
  /** Configurations visited. */
  configurations = 0;
  /** A stack of the keys left in this round. Each search is created on its first turn. */
  private round: (Part | ProgramSearch)[];
  private nextRound: ProgramSearch[] = [];
  private readonly searchOf: (part: Part) => ProgramSearch;
  private bytes = 0;

  constructor(parts: readonly Part[], searchOf: (part: Part) => ProgramSearch) {
    this.round = parts.toSorted((a, b) => b.ops.length - a.ops.length);
    this.searchOf = searchOf;
  }

  get done(): boolean {
    return this.round.length + this.nextRound.length === 0;
  }

  /**
   * Gives the next key its turn, and returns its search if that found no order. A search that outgrows the memory is
   * dropped.
   */
  run(budget: number, memoryBytes: number): ProgramSearch | undefined {
    if (this.round.length === 0) {
      this.round = this.nextRound.reverse();
      this.nextRound = [];
    }
    const next = this.round.pop();
    if (next === undefined) return undefined;
    if ('search' in next) this.bytes -= next.search.bytes;
    const turn = 'search' in next ? next : this.searchOf(next);
    const before = turn.search.configurations;
    const progress = turn.search.run(budget);
    this.configurations += turn.search.configurations - before;
    if (progress === 'paused' && this.bytes + turn.search.bytes <= memoryBytes) {
      this.bytes += turn.search.bytes;
      this.nextRound.push(turn);
    }
    return progress === 'none' ? turn : undefined;
  }
}
