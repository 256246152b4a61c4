import { GONE, KEPT, weakened } from '../part.ts';
import type { Subproblem } from '../procedure.ts';
import type { InSteps } from '../turns.ts';
import { prunedSuffixFrom } from './cuts.ts';
import type { Decider } from './decider.ts';
import { minimised } from './delta.ts';
import { writersFor } from './laws/cells.ts';
import { relevantTo } from './laws/columns.ts';
import type { Classified, Laws } from './laws/laws.ts';
import { classifyAndYield, definiteOf, overlapping, weakenChosen, withFates, withoutRedundant } from './weaken.ts';

/** With at most this many definite operations left, each facet is first tried alone, since one usually suffices. */
const fewDefinite = 64;

/** A core that mentions more facets than this is unlikely to need them all. */
const maxCoreFacets = 64;

/** The number of anchors tried per core, or per distance from the end. */
const maxStartsTried = 4;

/**
 * Limits on restoring a truncated prefix: how many extra operations are tried, and how many may remain after reduction.
 */
const maxRestoredTried = 64;
const maxRestoredKept = 3;

/**
 * The state of one shrink. `shrink` runs these passes in order:
 *
 * 1. `keepCore` keeps only what is relevant to the operations that a procedure reported as contradictory.
 * 2. `prune` drops indeterminate operations that no legal order needs.
 * 3. `truncatePrefix` drops the start of a long history, and begins at a state that some operation determines.
 * 4. `reduceFacets` keeps only a few facets of the object, such as two elements of a set.
 * 5. `reduce` drops operations and facets until none can be removed. If much is left, 3 and 5 run again.
 * 6. `restoreStart` restores the prefix if that adds only a few operations.
 *
 * Each pass proposes smaller subproblems and accepts those that are still illegal. Operations are identified by their
 * numbers in the history, which no pass changes. A scan of a million operations takes up to 0.1 s, so a `yield` follows
 * each scan.
 */
export class Shrinker {
  subproblem: Subproblem;
  /** See `Shrunk`. */
  anchor: number | undefined;
  facets: readonly string[] | undefined;
  private beforeTruncation: Subproblem | undefined;
  private known: Classified | undefined;
  /** Weakening one of these makes `neededIn` legal, and therefore also any subproblem that is weaker still. */
  private readonly needed = new Set<number>();
  private neededIn: Subproblem | undefined;
  private readonly original: Subproblem;
  private readonly laws: Laws;
  private readonly decider: Decider;

  constructor(subproblem: Subproblem, laws: Laws, decider: Decider) {
    this.subproblem = subproblem;
    this.original = subproblem;
    this.laws = laws;
    this.decider = decider;
  }

  /** The definite operations left, without the anchor: the start relies on it. */
  get definite(): number[] {
    return definiteOf(this.subproblem.part).filter((op) => op !== this.anchor);
  }

  /** How many definite operations are left. */
  get size(): number {
    return definiteOf(this.subproblem.part).length;
  }

  /** Keeps only what is relevant to `core`, if the result is still illegal. */
  *keepCore(core: ReadonlySet<number>): InSteps<void> {
    if (this.decider.exhausted) return;
    const fate = relevantTo(core, this.subproblem);
    if (
      fate !== undefined &&
      (yield* this.tryCandidate({ ...this.subproblem, part: weakened(this.subproblem.part, fate) }))
    )
      return;
    if (yield* this.keepFacetsOf(core)) return;
    yield* this.startAmong(core);
    yield* this.keepOnly(core);
  }

  /** Drops indeterminate operations that no legal order needs. */
  *prune(): InSteps<void> {
    if (this.decider.exhausted) return;
    this.subproblem = yield* withoutRedundant(this.subproblem, this.laws);
  }

  /**
   * Starts the history at a later operation that determines the state. Looks `from` operations before the end, then
   * doubles the distance. At each distance, prefers the anchors that overlap the fewest mutating operations, because
   * each of those becomes indeterminate and may explain away the violation.
   */
  *truncatePrefix(from: number): InSteps<void> {
    if (this.decider.exhausted) return;
    const known = this.laws.startsFrom && (yield* this.classified());
    if (known === undefined) return;
    const overlaps = overlapping(known);
    const end = this.subproblem.part.ops.length - 1;
    for (let distance = from; distance < 2 * end && !this.decider.exhausted; distance *= 2) {
      const starts = this.startsWithin(known, Math.max(0, end - 2 * distance + 1), Math.max(0, end - distance));
      starts.sort((a, b) => overlaps[a.op]! - overlaps[b.op]!);
      for (const { op, state } of starts.slice(0, maxStartsTried)) if (yield* this.takeStart(known, op, state)) return;
    }
  }

  *reduceFacets(): InSteps<void> {
    if (this.decider.exhausted) return;
    const known = this.laws.facets && (yield* this.classified());
    if (this.laws.facets === undefined || known === undefined) return;
    const all = this.laws.facets(known);
    if (all.length > 1 && this.definite.length <= fewDefinite && (yield* this.takeOneFacet(all))) return;
    yield* this.takeFewestFacets(all);
  }

  /** Alternates between removing operations and facets until neither can be removed. */
  *reduce(): InSteps<void> {
    for (let before = -1; before !== this.subproblem.part.ops.length && !this.decider.exhausted; ) {
      yield* minimised(this.definite, (some) => this.tryWeaken(some));
      before = this.subproblem.part.ops.length;
      yield* this.reduceFacets();
    }
  }

  /**
   * Restores the operations that produced the anchor's state, if a few suffice. They explain more than an assumed
   * starting state does.
   */
  *restoreStart(): InSteps<void> {
    if (this.decider.exhausted) return;
    const whole = this.beforeTruncation;
    const known = whole && (yield* classifyAndYield(whole));
    if (whole === undefined || known === undefined) return;
    const late = { question: this.subproblem, anchor: this.anchor, facets: this.facets };
    const core = new Set(definiteOf(late.question.part));
    const kept = new Set([...core, ...this.earlier(known, core)]);
    yield;
    const weakest = weakenChosen(known, (op) => !kept.has(op));
    yield;
    this.subproblem = yield* withoutRedundant(weakest, this.laws);
    this.anchor = undefined;
    if (
      this.subproblem.part.ops.length <= late.question.part.ops.length + maxRestoredTried &&
      (yield* this.stillIllegal())
    ) {
      yield* this.reduce();
      if (this.subproblem.part.ops.length <= late.question.part.ops.length + maxRestoredKept) return;
    }
    this.subproblem = late.question;
    this.anchor = late.anchor;
    this.facets = late.facets;
  }

  /** Keeps only the facets that carry the core's contradiction, and weakens all operations outside the core. */
  private *keepFacetsOf(core: ReadonlySet<number>): InSteps<boolean> {
    const { facets, suspects } = this.laws;
    if (facets === undefined) return false;
    const known = yield* this.classified();
    const alone = yield* classifyAndYield(withFates(this.subproblem, (op) => (core.has(op) ? KEPT : GONE)));
    if (known === undefined || alone === undefined) return false;
    for (const few of suspects?.(alone) ?? []) if (yield* this.keepFacets(known, few, core)) return true;
    const named = facets(alone);
    return named.length <= maxCoreFacets && (yield* this.keepFacets(known, named, core));
  }

  private *keepFacets(known: Classified, named: readonly string[], core: ReadonlySet<number>): InSteps<boolean> {
    if (this.decider.exhausted) return false;
    const about = yield* classifyAndYield(this.laws.only!(known, new Set(named), this.original.model));
    if (about === undefined || !(yield* this.tryCandidate(weakenChosen(about, (op) => !core.has(op))))) return false;
    if (this.subproblem.model !== this.original.model) this.facets = named;
    return true;
  }

  /** Starts the history at a core operation that determines the state: the earliest of a few, or the latest of many. */
  private *startAmong(core: ReadonlySet<number>): InSteps<void> {
    const known = this.laws.startsFrom && (yield* this.classified());
    if (known === undefined) return;
    const { ops } = known.subproblem.part;
    const starts = this.startsWithin(known, 0, ops.length - 1).filter(({ op }) => core.has(ops[op]!));
    const tried = starts.length <= maxStartsTried ? starts : starts.slice(-maxStartsTried).reverse();
    for (const { op, state } of tried) if (yield* this.takeStart(known, op, state)) return;
  }

  /** Makes all other operations indeterminate if the subproblem stays illegal, and returns whether it did. */
  private *keepOnly(kept: ReadonlySet<number>): InSteps<boolean> {
    const others = this.definite.filter((op) => !kept.has(op));
    return others.length === 0 || (yield* this.tryWeaken(others));
  }

  /** The operations from `first` to `last`, inclusive, that determine the state. */
  private startsWithin(known: Classified, first: number, last: number): { op: number; state: unknown }[] {
    const { definite } = this.subproblem.part;
    const starts: { op: number; state: unknown }[] = [];
    for (let op = first; op <= last; op++) {
      if (definite[op] === 0) continue;
      const opClass = known.classOf[op]!;
      const start = this.laws.startsFrom!(known.inputs[opClass], known.seen[opClass], this.subproblem);
      if (start !== undefined) starts.push({ op, state: start.state });
    }
    return starts;
  }

  /** Also reapplies the projection onto the facets chosen earlier. */
  private *stillIllegal(): InSteps<boolean> {
    if (this.facets !== undefined) return yield* this.takeFacets(new Set(this.facets));
    return yield* this.decider.illegal(this.subproblem);
  }

  /**
   * The operations that may be needed without an anchor: all others, or only the writers of values that the core needs.
   */
  private earlier(known: Classified, core: ReadonlySet<number>): number[] {
    const { part, model } = known.subproblem;
    const all = definiteOf(part).filter((op) => !core.has(op));
    if (all.length <= maxRestoredTried || model.effect === undefined) return all;
    const needing = new Set(Array.from(part.ops.keys()).filter((op) => core.has(part.ops[op]!)));
    return writersFor(known, needing).map((op) => part.ops[op]!);
  }

  private *takeOneFacet(facets: readonly string[]): InSteps<boolean> {
    for (const facet of facets) if (yield* this.takeFacets(new Set([facet]))) return true;
    return false;
  }

  private *takeFewestFacets(facets: readonly string[]): InSteps<void> {
    let kept: ReadonlySet<string> = new Set(facets);
    const takeFacets = this.takeFacets.bind(this);
    const { decider } = this;
    yield* minimised(facets, function* (some) {
      if (decider.exhausted) return false; // before the sets are made: there may be thousands
      const gone = new Set(some);
      const fewer = new Set([...kept].filter((facet) => !gone.has(facet)));
      if (fewer.size === 0 || !(yield* takeFacets(fewer))) return false;
      kept = fewer;
      return true;
    });
  }

  private *takeFacets(facets: ReadonlySet<string>): InSteps<boolean> {
    if (this.decider.exhausted) return false;
    const known = yield* this.classified();
    if (known === undefined || !(yield* this.tryCandidate(this.laws.only!(known, facets, this.original.model))))
      return false;
    if (this.subproblem.model !== this.original.model) this.facets = [...facets];
    return true;
  }

  private *takeStart(known: Classified, op: number, state: unknown): InSteps<boolean> {
    if (this.decider.exhausted) return false;
    const { subproblem, anchor } = this;
    this.anchor = subproblem.part.ops[op]!;
    if (yield* this.tryCandidate(prunedSuffixFrom(known, op, state))) {
      this.beforeTruncation ??= subproblem;
      return true;
    }
    this.anchor = anchor;
    return false;
  }

  /** Tries to make some definite operations indeterminate, dropping those that are observers. */
  private *tryWeaken(some: readonly number[]): InSteps<boolean> {
    if (this.decider.exhausted) return false;
    if (this.neededIn !== this.subproblem) this.needed.clear();
    if (some.some((op) => this.needed.has(op))) return false;
    const known = yield* this.classified();
    if (known === undefined) return false;
    const gone = new Set(some);
    const { legal } = this.decider;
    const isTaken = yield* this.tryCandidate(weakenChosen(known, (op) => gone.has(op)));
    if (some.length === 1 && this.decider.legal > legal) this.needed.add(some[0]!);
    this.neededIn = this.subproblem;
    return isTaken;
  }

  private *tryCandidate(candidate: Subproblem): InSteps<boolean> {
    if (this.decider.exhausted) return false;
    if (this.anchor !== undefined && !candidate.part.ops.includes(this.anchor)) return false;
    yield;
    const pruned = yield* withoutRedundant(candidate, this.laws);
    if (!(yield* this.decider.illegal(pruned))) return false;
    this.subproblem = pruned;
    return true;
  }

  private *classified(): InSteps<Classified | undefined> {
    if (this.known?.subproblem === this.subproblem) return this.known;
    this.known = yield* classifyAndYield(this.subproblem);
    return this.known;
  }
}
