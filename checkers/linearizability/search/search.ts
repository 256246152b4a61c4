import type { Cell } from './cell.ts';
import { Choices } from './choices.ts';
import type { ClassTable } from './class-table.ts';
import { Configuration } from './configuration.ts';
import { SearchContext } from './context.ts';
import { FailureCache } from './failures.ts';
import { Frames } from './frames.ts';
import { Moves } from './moves.ts';
import { NO_OPERATION } from './pending.ts';
import { doubleGrant, staleValue } from './plain-contradictions.ts';
import { allReductions, type Reductions } from './reductions.ts';
import { Refuter, type Span } from './refuter.ts';
import type { Transitions } from './transitions.ts';
import type { Window } from './window.ts';

/**
 * `stuck`: no order explains the history up to and including the event at `refutedAt`. `full`: the next step might take
 * more memory than `memoryBudget`; the search may go on if that is raised.
 */
export type Progress = 'linearizable' | 'stuck' | 'paused' | 'full';

// How far a frame has come in trying moves.
const FRESH = 0;
const TRIED_FIRST = 1;
const TRIED_SECOND = 2;
const LISTED = 3;

/** With fewer indeterminate operations, the search is quick, and its dead end helps to explain a violation. */
const minUnknownForShortcut = 20;

/** The refuter's step budget per turn. */
const refuterSlice = 256;

/**
 * Just-in-time linearization (Lowe, "Testing for Linearizability", 2017) over the window of pending operations, depth
 * first, with failed configurations remembered.
 *
 * The search runs through the events. An invocation opens an operation; the return of an operation that is linearized
 * already closes it. Only the return of an operation that is not linearized *blocks*: then pending operations are
 * linearized, one per frame of the stack, until the blocked one is. Exact: every linearization can be put in this
 * form by moving each operation to the last moment at which some return demands it.
 *
 * Reductions R1 to R7 leave out moves; `configuration.ts` and `wants.ts` draw examples. None loses a linearization: for
 * every order of the operations that are left (a *completion*) there is one, no longer, that begins with a move that is
 * tried. So if a search failed although some configuration had a completion, take the shortest of all: its first move
 * leads to a shorter one, which is a contradiction.
 * - R1: a pure observer goes as soon as it is pending and legal. It changes no state, so in any completion it can be
 *   moved to the front. (A write of the current value is no observer: moving it forward may free nothing and spend it.)
 * - R2: the order of moves: what unblocks first. An order loses nothing.
 * - R3, R4, R6: `look-ahead.ts`, `dead-writes.ts`, `unobservable.ts` and `wants.ts`.
 * - R5: of pending twins (the same class) only the one that returns first; one that never returns last, in order of
 *   invocation. In a completion that uses another first, the two can change places. See also `escapes.ts`.
 * - R6: for models that declare no effects, an indeterminate operation that leaves the state as it is, or whose only
 *   trace is wiped out by the next move, is not used: leaving it out is a completion too.
 * - R7, ours: a pending write is *covered* once another write was linearized, or its value was there, while it was
 *   pending: it may have taken effect just before or just then, unseen. So before its return demands it, it is
 *   linearized only if something pending needs its value (`wants.ts`), and when its return demands it, it may go
 *   unseen. In a completion that has it elsewhere, another write follows on it, and covers it there.
 * A search that keeps backtracking is ended by `refuter.ts` where the contradiction is local.
 *
 * Time and memory O(n · 2^d · states) for n operations and d concurrent ones; linear in n when little is ambiguous.
 */
export class Search {
  /** The memory limit of the search, in bytes. */
  memoryBudget = Number.POSITIVE_INFINITY;
  /** Configurations searched so far. */
  configurations = 0;
  private readonly setting: SearchContext;
  private readonly configuration: Configuration;
  private readonly failures: FailureCache;
  private readonly frames: Frames;
  private readonly moves = new Moves();
  private readonly choices: Choices;
  private readonly refuter: Refuter | undefined;
  /** R3, before anything is linearized. */
  private readonly hopeless: boolean;
  private readonly contradictedAt: number | undefined;
  /** Set while the topmost frame has no move left and is waiting to be popped. */
  private backtracking = false;
  private blockedFurthest = 0;

  /**
   * Decides the part's events before `end`, ignoring later returns. `initial` overrides the initial state of
   * `transitions` with a value, by number in `classes.effects`. O(operations) time and initial memory.
   */
  constructor(
    part: Window,
    classes: ClassTable,
    transitions: Transitions,
    end: number = part.events.length,
    reductions: Reductions = allReductions,
    initial?: number,
  ) {
    const setting = new SearchContext(part, classes, transitions, end, reductions, initial);
    const { cell, covers, lookAhead } = setting;
    this.setting = setting;
    this.configuration = new Configuration(setting);
    const { pending, usedSets, state } = this.configuration;
    const burdenWords = covers ? 2 * pending.words : pending.words;
    this.failures = new FailureCache(pending.words, burdenWords, usedSets, reductions.dominance);
    this.frames = new Frames(pending.words);
    this.choices = new Choices(setting, this.configuration, this.moves);
    if (cell !== undefined && reductions.stretches) this.refuter = this.newRefuter(cell);
    if (reductions.lookAhead && part.unknown.length >= minUnknownForShortcut)
      this.contradictedAt = this.plainContradiction();
    this.hopeless = this.contradictedAt !== undefined || (reductions.lookAhead && lookAhead?.hopeless(state) === true);
  }

  private plainContradiction(): number | undefined {
    const { part, classes, cell, locks, timing } = this.setting;
    return cell === undefined ? locks && doubleGrant(part, classes, timing) : staleValue(part, cell, timing);
  }

  /** Memory held by this search alone, in bytes. */
  get bytes(): number {
    const { setting, configuration, failures, frames, moves, refuter } = this;
    const tables = failures.bytes + frames.bytes + moves.bytes;
    return setting.bytes + configuration.bytes + tables + (refuter?.bytes ?? 0);
  }

  /** A position up to and including which the history is known to be illegal, once the search is stuck. */
  get refutedAt(): number {
    const { lookAhead, growth } = this.setting;
    return this.contradictedAt ?? Math.max(this.blockedFurthest, lookAhead?.evidence ?? 0, growth?.evidence ?? 0);
  }

  /**
   * The self-contradictory stretch that ended the search, if any. It is illegal from every starting state. It is short
   * if the contradiction is, but not minimal.
   */
  get contradiction(): Span | undefined {
    return this.refuter?.refuted;
  }

  /** The number of returns that had been linearized at the search's furthest point. */
  get explained(): number {
    let count = 0;
    for (let at = 0; at < this.blockedFurthest; at++) count += this.setting.part.events[at]! & 1;
    return count;
  }

  /** The operations in the order of the present, partial or complete linearization. */
  get linearization(): Int32Array {
    return this.configuration.linearization;
  }

  /** The states in which the search was ever blocked at a position. */
  statesAt(position: number): number[] {
    const states = new Set([...this.failures.statesAt(position), ...this.frames.statesAt(position)]);
    return [...states].sort((a, b) => a - b).map((state) => this.setting.steps.numberOf(state));
  }

  /** Continues for about `budget` steps of the search or the model. Can be resumed. */
  run(budget: number): Progress {
    const { refuter } = this;
    const { transitions } = this.setting;
    if (this.hopeless) return 'stuck';
    const callsBefore = transitions.modelCalls;
    for (let steps = 0; ; steps++) {
      const left = budget - steps - (transitions.modelCalls - callsBefore);
      if (refuter?.busy) {
        if (left <= 0) return 'paused';
        const slice = Math.min(left, refuterSlice);
        if (refuter.run(slice)) return 'stuck';
        steps += slice;
        continue;
      }
      if (!this.backtracking) {
        this.configuration.advance();
        if (this.configuration.position === this.setting.end) return 'linearizable';
        if (left <= 0) return 'paused';
        if (this.exceedsBudget(this.growthOfMove)) return 'full';
        this.enter();
      } else if (left <= 0) return 'paused';
      if (this.frames.depth === 0) return 'stuck';
      if (!this.nextMove()) return 'full';
    }
  }

  /** Pushes the current configuration, unless it is known to fail. */
  private enter(): void {
    const { configuration, failures } = this;
    const { position } = configuration;
    if (position <= this.blockedFurthest) {
      configuration.describeTo(failures);
      if (failures.known()) return;
    } else this.blockedFurthest = position;
    this.configurations++;
    configuration.pushTo(this.frames, this.moves.count);
  }

  /**
   * Makes the topmost frame's next untried move, or pops the frame. Returns false if memory is too short to cache the
   * failure.
   */
  private nextMove(): boolean {
    const { configuration, frames, failures } = this;
    configuration.restore(frames);
    this.backtracking = !this.tryMoves(this.setting.part.events[configuration.position]! >>> 1);
    if (!this.backtracking) return true;
    if (this.exceedsBudget(failures.growth)) return false;
    configuration.describeTo(failures);
    failures.add();
    frames.pop();
    this.refuter?.failed(this.blockedFurthest, this.refutedAt);
    return true;
  }

  /** Tries the moves of the topmost frame that are left; false if there are no more. */
  private tryMoves(blocked: number): boolean {
    const { configuration, frames, moves } = this;
    for (;;) {
      switch (frames.stage) {
        case FRESH:
          if (this.goHarmless()) return true;
          frames.stage = TRIED_FIRST;
          if (this.goFirst(blocked)) return true;
          break;
        case TRIED_FIRST:
          frames.stage = TRIED_SECOND;
          if (configuration.mayGoUnseen(blocked) && this.goSecond(blocked)) return true;
          break;
        case TRIED_SECOND:
          frames.stage = LISTED;
          this.choices.list(blocked);
          break;
        default: {
          if (moves.count === frames.moves) return false;
          const { op, next } = moves;
          moves.count--;
          if (configuration.make(op, next)) return true;
        }
      }
    }
  }

  /** R1 for sets of states: an observer that every state of the set allows is the frame's only move. */
  private goHarmless(): boolean {
    const { classes, part, steps } = this.setting;
    if (classes.narrowing.length === 0) return false;
    const { pending, state } = this.configuration;
    for (const op of pending.ops) {
      if (op === NO_OPERATION || !classes.narrowing[part.classOf[op]!] || pending.has(pending.linearized, op)) continue;
      if (steps.step(state, op) !== state) continue;
      this.frames.stage = LISTED;
      return this.configuration.make(op, state);
    }
    return false;
  }

  private goFirst(blocked: number): boolean {
    const { configuration } = this;
    return configuration.prefersUnseen(blocked) ? configuration.goUnseen(blocked) : configuration.goDirectly(blocked);
  }

  private goSecond(blocked: number): boolean {
    const { configuration } = this;
    return configuration.prefersUnseen(blocked) ? configuration.goDirectly(blocked) : configuration.goUnseen(blocked);
  }

  /** The additional bytes that the next move may allocate, ignoring the small move stack; 0 unless a table is full. */
  private get growthOfMove(): number {
    const { frames } = this;
    const { growth } = this.setting;
    const { usedSets, pending } = this.configuration;
    const lookAheadBytes = growth === undefined ? 0 : growth.growthFor(pending.ops.length);
    return frames.growth + usedSets.growth + lookAheadBytes;
  }

  private exceedsBudget(growth: number): boolean {
    return growth !== 0 && this.bytes + growth > this.memoryBudget;
  }

  private newRefuter(cell: Cell): Refuter {
    const { part: window, classes, transitions, timing } = this.setting;
    const reductions: Reductions = { ...this.setting.reductions, stretches: false };
    const search = (stretch: Window, initial: number) =>
      new Search(stretch, classes, transitions, undefined, reductions, initial);
    return new Refuter({ window, classes, cell, timing, search });
  }
}
