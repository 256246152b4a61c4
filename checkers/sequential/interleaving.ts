import { REFUSED, type Transitions } from '../linearizability/search/transitions.ts';
import { TupleTable } from '../linearizability/search/tuple-table.ts';
import type { Programs } from './programs.ts';

export type Progress = 'found' | 'none' | 'paused';

/** Sentinel row: the process has no operations left. */
const END = -1;

const lastRank = 0x7fffffff;

interface Frame {
  readonly depth: number;
  /** The processes whose next operation may be performed. */
  readonly moves: number[];
}

/**
 * Searches for a total order of all operations that preserves each process's program order and produces the observed
 * results. Depth-first over the processes' next operations (their *fronts*), with memoisation of (fronts, object
 * states).
 *
 * An indeterminate operation is the last of its process, so stopping before it omits it.
 *
 * A pure observer is applied as soon as it is at the front of its process and legal. It changes no state, so it can be
 * moved to the front of any completion.
 *
 * Time and memory O(n^p · states) for p processes: exponential only in their number.
 */
export class Interleaving {
  /** Configurations visited. */
  configurations = 0;
  private readonly programs: Programs;
  private readonly observer: readonly number[];
  private readonly transitions: Transitions;
  private readonly processes: number;
  private readonly fronts: Int32Array;
  private readonly states: Int32Array;
  /** Scratch space of `moves`, by process. */
  private readonly ranks: Int32Array;
  private readonly visited: TupleTable;
  private readonly frames: Frame[] = [];
  /** Pairs: the process that moved, and the state that its object was in. */
  private readonly trail: number[] = [];
  private furthest = new Int32Array(0);
  private remaining: number;
  private fewestRemaining = Number.POSITIVE_INFINITY;

  constructor(programs: Programs, observer: readonly number[], transitions: Transitions) {
    this.programs = programs;
    this.observer = observer;
    this.transitions = transitions;
    this.processes = programs.starts.length - 1;
    this.fronts = programs.starts.slice(0, this.processes);
    this.ranks = new Int32Array(this.processes);
    this.states = new Int32Array(programs.objectCount).fill(transitions.initial);
    this.visited = new TupleTable(this.processes + programs.objectCount);
    this.remaining = programs.definite.reduce((sum, definite) => sum + definite, 0);
  }

  /** Memory held, in bytes: exact for the table, estimated for the moves that are still to be tried. */
  get bytes(): number {
    return this.visited.bytes + 64 * this.frames.length * this.processes + 16 * this.trail.length;
  }

  /** The next row of each unfinished process, at the search's furthest point. */
  get waiting(): readonly number[] {
    const { starts, definite } = this.programs;
    return Array.from(this.furthest).filter((row, process) => row !== starts[process + 1] && definite[row] === 1);
  }

  /** The rows performed so far, in order. */
  get order(): number[] {
    const at = this.programs.starts.slice(0, this.processes);
    const rows: number[] = [];
    for (let step = 0; step < this.trail.length; step += 2) {
      rows.push(at[this.trail[step]!]!++);
    }
    return rows;
  }

  /** Continues for `budget` configurations. Can be resumed. */
  run(budget: number): Progress {
    for (let steps = 0; ; steps++) {
      this.observe();
      this.noteFewest();
      if (this.remaining === 0) return 'found';
      if (steps >= budget) return 'paused';
      if (this.visit()) this.frames.push({ depth: this.trail.length, moves: this.moves() });
      if (!this.nextMove()) return 'none';
    }
  }

  private observe(): void {
    const { classOf, objects } = this.programs;
    for (let process = 0; process < this.processes; process++) {
      for (let row = this.front(process); row !== END; row = this.front(process)) {
        if (this.observer[classOf[row]!] !== 1) break;
        if (this.transitions.step(this.states[objects[row]!]!, classOf[row]!) === REFUSED) break;
        this.perform(process);
      }
    }
  }

  private front(process: number): number {
    const row = this.fronts[process]!;
    return row === this.programs.starts[process + 1] ? END : row;
  }

  private visit(): boolean {
    const { probe } = this.visited;
    probe.set(this.fronts);
    probe.set(this.states, this.processes);
    const known = this.visited.size;
    const fresh = this.visited.intern() === known;
    if (fresh) this.configurations++;
    return fresh;
  }

  /**
   * The moves from here, the best last. Most histories are nearly linearizable, so the best move performs or unblocks
   * the definite operation that was invoked first.
   */
  private moves(): number[] {
    const { ops, classOf, objects, definite } = this.programs;
    const { ranks, transitions } = this;
    const legal: number[] = [];
    const blocked: number[] = [];
    for (let process = 0; process < this.processes; process++) {
      const row = this.front(process);
      if (row === END) continue;
      if (this.nextState(row) !== REFUSED) legal.push(process);
      else if (definite[row] === 1) blocked.push(row);
    }
    for (const process of legal) {
      const moved = this.fronts[process]!;
      const next = this.nextState(moved);
      let first = definite[moved] === 1 ? ops[moved]! : lastRank;
      for (const row of blocked) {
        if (ops[row]! >= first || objects[row] !== objects[moved]) continue;
        if (transitions.step(next, classOf[row]!) !== REFUSED) first = ops[row]!;
      }
      ranks[process] = first;
    }
    return legal.sort((a, b) => ranks[b]! - ranks[a]! || ops[this.fronts[b]!]! - ops[this.fronts[a]!]!);
  }

  private nextState(row: number): number {
    const { classOf, objects } = this.programs;
    return this.transitions.step(this.states[objects[row]!]!, classOf[row]!);
  }

  private nextMove(): boolean {
    for (let frame = this.frames.at(-1); frame !== undefined; frame = this.frames.at(-1)) {
      while (this.trail.length > frame.depth) this.undo();
      const move = frame.moves.pop();
      if (move !== undefined) {
        this.perform(move);
        return true;
      }
      this.frames.pop();
    }
    return false;
  }

  private perform(process: number): void {
    const { objects, definite } = this.programs;
    const row = this.fronts[process]!++;
    const object = objects[row]!;
    this.trail.push(process, this.states[object]!);
    this.remaining -= definite[row]!;
    this.states[object] = this.nextState(row);
  }

  private undo(): void {
    const { objects, definite } = this.programs;
    const former = this.trail.pop()!;
    const row = --this.fronts[this.trail.pop()!]!;
    this.remaining += definite[row]!;
    this.states[objects[row]!] = former;
  }

  private noteFewest(): void {
    if (this.remaining >= this.fewestRemaining) return;
    this.fewestRemaining = this.remaining;
    this.furthest = this.fronts.slice();
  }
}
