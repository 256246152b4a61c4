import { type Checker, judge, type Limits } from '../checker.ts';
import { ABSENT, type History } from '../history/history.ts';
import { guarded } from '../parallel/guard.ts';
import { graver, pass, undecided, type Verdict } from '../verdict.ts';
import { type FileReadOptions, IncrementalRead } from './incremental-read.ts';
import { Irregularities } from './irregularities.ts';
import { KeyTracker, startOfFile } from './key-tracker.ts';
import { prefixChecker } from './prefix-checker.ts';
import { PrefixDetector } from './prefix-detector.ts';
import { unitOf } from './unit.ts';

export interface FollowOptions {
  /** The read options that a check of the whole file would use. */
  readonly reading?: FileReadOptions;
  /** Transforms the history before it is checked. */
  readonly prepare?: ((history: History) => History) | undefined;
  /** Set if a check might never return, as with a custom model. */
  readonly mayHang?: boolean;
}

/** A checker that overruns its time limit by this much is terminated. */
const graceMs = 200;

/**
 * Checks a history while its file grows, by repeatedly running the ordinary checkers on the current prefix. Pending
 * operations are treated as indeterminate, which covers every way in which they can complete.
 *
 * Only for checkers whose violations are preserved under extension. No violation is reported while earlier events may
 * still be missing.
 *
 * Memory use is that of one check of the active keys. An idle key is evicted once it has passed; if it is used again,
 * it is reread from the start of the file.
 */
export class Follower {
  private readonly checkers: readonly Checker[];
  private readonly options: FollowOptions;
  private readonly keys: KeyTracker;
  private readonly order = new PrefixDetector();
  private readonly irregularities: Irregularities;
  private readonly isExact: boolean;
  private seen = startOfFile;
  private start = startOfFile;
  /** Every evicted key had passed the check. */
  private evictedKeysPassed = true;
  private hasEvictedKeys = false;
  private isBehind = false;

  constructor(checkers: readonly Checker[], options: FollowOptions = {}) {
    const prefixCheckers = checkers.map(prefixChecker);
    this.checkers = options.mayHang === true ? prefixCheckers.map(withTimeout) : prefixCheckers;
    this.options = options;
    this.irregularities = new Irregularities(options.reading ?? {});
    const { unit, isExact } = unitOf(checkers);
    this.keys = new KeyTracker(unit);
    this.isExact = isExact;
  }

  /** The byte offset at which the next read starts. */
  get from(): number {
    return this.start.bytes;
  }

  /** Operations and keys so far. */
  get counts(): { readonly operations: number; readonly keys: number } {
    return { operations: this.keys.operations, keys: this.keys.count };
  }

  /** Number of keys that were checked and evicted. */
  get evictedKeys(): number {
    return this.keys.evictedCount;
  }

  /**
   * True if the last verdict covers everything read so far although keys were evicted. Otherwise the caller should
   * check the whole file.
   */
  get isVerdictComplete(): boolean {
    return (
      this.isExact &&
      this.evictedKeysPassed &&
      this.hasEvictedKeys &&
      !this.isBehind &&
      !this.irregularities.needWholeFile
    );
  }

  /** Starts a read. The caller pushes all bytes from offset `from` on into it, and then checks it. */
  read(): IncrementalRead {
    const { keys, order, irregularities, start: from, seen } = this;
    return new IncrementalRead({ keys, order, irregularities, from, seen, reading: this.options.reading ?? {} });
  }

  check(reading: IncrementalRead, limits: Limits): Verdict {
    const history = reading.finish();
    const verdict = typeof history === 'string' ? undecided(history) : this.verdictOn(history, limits);
    if (verdict.kind === 'violation') return verdict;
    this.seen = reading.end;
    this.isBehind = this.keys.hasReusedKeys || reading.isTruncated;
    this.hasEvictedKeys = this.keys.evictedCount > 0;
    if (this.keys.evictIdle() && verdict.kind !== 'pass') this.evictedKeysPassed = false;
    this.start = this.keys.from ?? this.seen;
    return verdict;
  }

  private verdictOn(prefix: History, limits: Limits): Verdict {
    const history = this.options.prepare?.(prefix) ?? prefix;
    if (history.length === 0) return pass;
    const verdict = judge(this.checkers, history, limits)
      .map((finding) => finding.verdict)
      .reduce(graver, pass);
    const isFinal = this.order.isPrefix && (this.options.reading?.keyed !== undefined || keysAreUnambiguous(prefix));
    return verdict.kind === 'violation' && !isFinal
      ? undecided(`so far, but this may change: ${verdict.why}`)
      : verdict;
  }
}

const withTimeout = (checker: Checker): Checker => ({
  name: checker.name,
  check: (history, limits) => guarded(() => checker.check(history, limits), { timeoutMs: limits.timeMs + graceMs }),
});

/**
 * False while all values are pairs, because later events may still show that they are `[key, value]` tuples
 * (`keysOutOfValues`).
 */
function keysAreUnambiguous({ keys, values, names, f, input, output, length }: History): boolean {
  const transaction = names.find('txn');
  const cas = names.find('cas');
  const isPlain = (id: number): boolean => id !== ABSENT && values.get(id) !== null && values.part(id, 0) === ABSENT;
  for (let op = 0; op < length && keys.size === 0; op++) {
    if (f[op] === cas) continue;
    if (f[op] === transaction || isPlain(input[op]!) || isPlain(output[op]!)) return true;
  }
  return keys.size > 0;
}
