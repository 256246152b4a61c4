import type { History } from '../history/history.ts';
import type { Value } from '../history/operation.ts';
import { describe } from '../linearizability/explain/describe.ts';
import { interpret, refusalOfOptions } from '../linearizability/interpret.ts';
import { type LimitOptions, Limits } from '../linearizability/limits.ts';
import { type NilReads, nilReadsIn } from '../linearizability/nil-reads.ts';
import { type FailedCas, keyOfPart, type Part, split } from '../linearizability/part.ts';
import { ClassTable } from '../linearizability/search/class-table.ts';
import { refusalOfFailed } from '../linearizability/search/recorded.ts';
import { Transitions } from '../linearizability/search/transitions.ts';
import { exactly, withHavoc } from '../linearizability/unrecognized/havoc-model.ts';
import {
  harmless,
  including,
  keylessPart,
  refusalOfKeyless,
  unrecognizedIn,
  without,
} from '../linearizability/unrecognized/operations.ts';
import { whyVacuous } from '../linearizability/vacuity.ts';
import { type CustomModel, toModel } from '../models/custom-model.ts';
import { type AnyModel, type Refusal, refused } from '../models/model.ts';
import { same } from '../models/value.ts';
import { otherReadingOf } from '../readings/readings.ts';
import { pass, undecided, type Verdict, violation } from '../verdict.ts';
import { Interleaving } from './interleaving.ts';
import { KeySearches, type ProgramSearch } from './key-searches.ts';
import { clients, type Programs, programsOf } from './programs.ts';

/** How a history is interpreted, and the resource limits of the check. */
export interface SequentialOptions extends LimitOptions {
  /** What a failed compare-and-set means. Default: `ignore`. */
  readonly failedCas?: FailedCas;
  /** What a read of nil means. Default: `absent`. */
  readonly nilReads?: NilReads;
  /** The verdict for a vacuous history, in which no result could be wrong. Default: `undecided`. */
  readonly vacuous?: 'undecided' | 'pass';
  /** The value before the first operation. Default: the model's own. */
  readonly initial?: Value;
  /** Checks the operations on this key only. A violation is then one of the whole history too; a pass is not. */
  readonly key?: Value;
  /** The verdict is `undecided` once the search has reached more distinct states than this. Default: no limit. */
  readonly stateLimit?: number;
}

/** The verdict, and the order that explains a pass. */
export interface SequentialResult {
  /** The verdict. */
  readonly verdict: Verdict;
  /** The operations in an order that explains them, by their number in the history. */
  readonly order?: readonly number[];
  /** Number of configurations that the search visited. */
  readonly configurations: number;
  /** Number of operations checked. */
  readonly operations: number;
}

/** Configurations between checks of the limits. */
const slice = 64;

/** Configurations per operation that the combined search visits before the per-key searches start. */
const headStart = 4;

/** The share of the memory limit that single keys may use even if the search of all keys has filled it. */
const reservedShare = 0.05;

/**
 * Decides whether a history is sequentially consistent: whether some order of all operations explains the results and
 * preserves each client's program order.
 *
 * This is Lamport's definition (1979). Real time is ignored, so "stale but ordered" histories pass. An indeterminate
 * operation may take effect at its place in its process, or never.
 *
 * Unlike linearizability it is not local: keys that are sequentially consistent one by one may not be so together. So
 * all keys of a keyed model are searched as one object. NP-complete even for one register (Gibbons and Korach 1997,
 * "Testing Shared Memories"); exponential in the number of processes, see `Interleaving`. For histories of a few
 * hundred operations by a few processes.
 *
 * A key that is not sequentially consistent by itself is a violation even if the others are too hard to decide. An
 * operation that the model does not recognize prevents a pass; a violation is still reported if it holds whatever that
 * operation did to its key, at its place in its process.
 *
 * A client that continues after an indeterminate operation counts as a new process, whatever its number. Its operations
 * before and after that point are not ordered relative to each other.
 *
 * @example
 * import { checkSequential, models, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"write","key":"x","value":1}
 * {"process":0,"type":"ok","f":"write","key":"x","value":1}
 * {"process":1,"type":"invoke","f":"read","key":"x"}
 * {"process":1,"type":"ok","f":"read","key":"x","value":null}
 * `);
 * if (read.kind === 'history') console.log(checkSequential(models.get('kv')!, read.history).verdict.kind); // pass
 */
export function checkSequential(
  model: CustomModel,
  history: History,
  options: SequentialOptions = {},
): SequentialResult {
  const startedMs = options.now?.() ?? 0;
  const result = findOrder(model, history, options);
  const second = otherReadingOf(history, result.verdict, { model, initial: options.initial });
  if (second === undefined) return result;
  const { timeLimitMs, now } = options;
  const left = timeLimitMs !== undefined && now && { timeLimitMs: Math.max(0, startedMs + timeLimitMs - now()) };
  const doubt = second.doubtOf(
    checkSequential(model, second.history, { ...options, ...left, vacuous: 'pass' }).verdict,
  );
  const { order: _, ...counts } = result;
  return doubt === undefined ? result : { ...counts, verdict: doubt };
}

function findOrder(model: CustomModel, history: History, options: SequentialOptions): SequentialResult {
  const prepared = begin(toModel(model), history, options);
  if ('why' in prepared) return { verdict: undecided(prepared.why), configurations: 0, operations: 0 };
  const { whole, keys, transitions, limits, refusal, vacuity } = prepared;
  const { search, programs } = whole;
  const finished = (verdict: Verdict): SequentialResult => ({
    verdict,
    configurations: search.configurations + keys.configurations,
    operations: programs.ops.length,
  });
  const violated = (stuck: ProgramSearch) => finished(notSequential(history, waitingIn(stuck)));
  const gaveUp = (why: string) => finished(undecided(refusal?.why ?? `sequential consistency: ${why}`));
  for (;;) {
    const why = limits.exceeded();
    if (why !== undefined) return gaveUp(why);
    if (transitions.stateCount > (options.stateLimit ?? Number.POSITIVE_INFINITY)) return gaveUp('too many states');
    const isFull = search.bytes > limits.memoryBytes;
    if (isFull && keys.done) return gaveUp('out of memory');
    const progress = isFull ? 'paused' : search.run(slice);
    limits.spend(slice);
    if (progress === 'none') return violated(whole);
    if (progress === 'found') {
      const why = refusal?.why ?? (options.vacuous === 'pass' ? undefined : vacuity());
      if (why !== undefined) return finished(undecided(why));
      return { ...finished(pass), order: search.order.map((row) => programs.ops[row]!) };
    }
    // Most histories are decided before this, and then need no search for each key.
    if (!isFull && search.configurations < headStart * programs.ops.length) continue;
    const stuck = keys.run(slice, Math.max(limits.memoryBytes - search.bytes, reservedShare * limits.memoryBytes));
    if (stuck !== undefined) return violated(stuck);
  }
}

const waitingIn = ({ search, programs }: ProgramSearch): number[] => search.waiting.map((row) => programs.ops[row]!);

function begin(model: AnyModel, given: History, options: SequentialOptions) {
  const start = refusalOfOptions(options) ?? startOf(model, options.initial);
  if ('why' in start) return start;
  const { history, doubt } = interpret(model, given);
  if (model.timed) return refused(`the model ${model.name} depends on real time, which sequential consistency ignores`);
  const limits = new Limits(options);
  const hasUnknownResult = options.nilReads === 'unknown' ? nilReadsIn(model, history) : undefined;
  const all = split(history, model.partition, options.failedCas ?? 'ignore', hasUnknownResult);
  const selected = all.filter((part) => options.key === undefined || isOn(history, part, options.key));
  const client = clients(history);

  const prepare = (by: AnyModel, initial: unknown, parts: readonly Part[]) => {
    const classes = new ClassTable(by, history);
    const programs = programsOf(client, parts, classes);
    if ('why' in programs) return programs;
    limits.beginSearch();
    const transitions = new Transitions(initial, classes);
    const searchOf = (some: Programs) => ({
      programs: some,
      search: new Interleaving(some, classes.observer, transitions),
    });
    // All parts were classified above, so none is refused.
    const ofKey = (part: Part) => searchOf(programsOf(client, [part], classes) as Programs);
    return { whole: searchOf(programs), keys: new KeySearches(parts.length > 1 ? parts : [], ofKey), transitions };
  };

  const plain = refusalOfKeyless(model, history, all) ?? prepare(model, start.state, selected);
  const refusal = refusalOfFailed(model, history) ?? doubt ?? ('why' in plain ? plain : undefined);
  const prepared =
    'why' in plain
      ? prepare(withHavoc(model), exactly(start.state), aroundUnrecognized(model, history, all, selected))
      : plain;
  if ('why' in prepared) return prepared;
  return { ...prepared, limits, refusal, vacuity: () => whyVacuous(model, history, selected, () => {}) };
}

/** Removes harmless unrecognized operations from each part, and adds the keyless havoc operations to it. */
function aroundUnrecognized(
  model: AnyModel,
  history: History,
  all: readonly Part[],
  selected: readonly Part[],
): Part[] {
  const keyless = keylessPart(all);
  const everywhere = keyless === undefined ? [] : unrecognizedIn(model, history, keyless).havoc;
  return selected.map((part) => {
    const own = without(part, harmless(unrecognizedIn(model, history, part)));
    return part === keyless ? own : including(history, own, everywhere);
  });
}

/** The initial state for `value`, or the model's own if no value is given. */
export function startOf(model: AnyModel, value: Value | undefined): { readonly state: unknown } | Refusal {
  return value === undefined ? { state: model.initial } : model.startingFrom(value);
}

function isOn(history: History, part: Part, key: Value): boolean {
  const own = keyOfPart(history, part);
  return own !== undefined && same(own, key);
}

/** Caps the blocked operations that the message lists. */
const maxListed = 4;

function notSequential(history: History, waiting: readonly number[]): Verdict {
  const ops = [...new Set(waiting)].sort((a, b) => a - b);
  const named = ops.slice(0, maxListed).map((op) => describe(history, op));
  const more = ops.length > maxListed ? `, and ${ops.length - maxListed} more` : '';
  const why = `no order that respects the order of each process explains all operations; the longest one ends before ${named.join('; ')}${more}`;
  return violation(
    `not sequentially consistent: ${why}`,
    ops.map((op) => history.index(op)),
  );
}
