import type { Value } from '../../history/operation.ts';
import { canonical } from '../../history/tables/values.ts';
import { type CounterInput, counter } from '../../models/counter.ts';
import { fifoQueue, type QueueInput } from '../../models/fifo-queue.ts';
import { type AnyModel, illegal, legal, type Step } from '../../models/model.ts';
import { type MicroOperation, multiRegister } from '../../models/multi-register.ts';
import { type SetInput, type SetRead, set } from '../../models/set.ts';
import { unorderedQueue } from '../../models/unordered-queue.ts';
import { same, show } from '../../models/value.ts';

/**
 * Partial knowledge about an object whose state is unknown, gathered from later operations. The facts represent all
 * states consistent with them, so `step` rejects an operation only if the model rejects it in all of these.
 */
export interface Knowledge<Facts = unknown, In = unknown, Out = unknown> {
  readonly none: Facts;
  step(facts: Facts, input: In, seen: Out | undefined): Step<Facts>;
  /** Identifies the facts. */
  key(facts: Facts): string;
  show(facts: Facts): string;
}

const noKnowledge: Knowledge<null> = { none: null, step: () => legal(null), key: () => '', show: () => 'unknown' };

/** The only fact is whether the counter must exist. */
const ofCounter: Knowledge<boolean, CounterInput, Value> = {
  none: false,
  key: String,
  show: () => 'unknown',
  step(exists, input, seen) {
    const mayBeAbsent = input.kind === 'read' && !exists;
    if (seen === undefined || typeof seen === 'number' || (seen === null && mayBeAbsent)) return legal(!mayBeAbsent);
    return illegal(() => `it got ${show(seen)}, which is not a number`);
  },
};

/** Facts that list the elements that the object must hold, as canonical text in ascending order. */
const elements = {
  none: [],
  key: (held: readonly string[]) => held.join('\n'),
  show: (held: readonly string[]) => (held.length === 0 ? 'unknown' : `{${held.join(', ')}, …}`),
};

const ofSet: Knowledge<readonly string[], SetInput, SetRead> = {
  ...elements,
  step(held, input, seen) {
    if (input.kind === 'add') return set.step(held, input, seen);
    if (seen === undefined) return legal(held);
    const read = new Set(seen.elements);
    const missing = held.find((element) => !read.has(element));
    if (missing !== undefined) return illegal(() => `it read a set without ${missing}, which was in it`);
    return set.step(seen.elements, input, seen);
  },
};

/**
 * Ignores the order of elements. An indeterminate dequeue takes the first element, for the reason given at
 * `unorderedQueue`.
 */
const ofQueue: Knowledge<readonly string[], QueueInput, Value> = {
  ...elements,
  step(held, input, seen) {
    const tookAnother = seen !== undefined && seen !== null && !held.includes(canonical(seen));
    return tookAnother ? legal(held) : unorderedQueue.step(held, input, seen);
  },
};

const ofRegisters: Knowledge<ReadonlyMap<string, Value>, readonly MicroOperation[], readonly Value[]> = {
  none: new Map(),
  step(before, micros, seen) {
    const known = new Map(before);
    for (const [i, micro] of micros.entries()) {
      const value = micro.kind === 'write' ? micro.value : seen?.[i];
      if (value === undefined) continue;
      const held = known.get(micro.register);
      if (micro.kind === 'read' && held !== undefined && !same(held, value)) {
        return illegal(() => `it read ${show(value)} from ${micro.register}, which held ${show(held)}`);
      }
      known.set(micro.register, value);
    }
    return legal(known);
  },
  key: (known) => canonical([...known].sort(([a], [b]) => (a < b ? -1 : 1))),
  show: (known) =>
    [...[...known].map(([name, value]) => `${name} = ${show(value)}`).sort(), 'any other unknown'].join(', '),
};

const byModel = new Map<unknown, Knowledge>([
  [counter, ofCounter],
  [set, ofSet],
  [fifoQueue, ofQueue],
  [unorderedQueue, ofQueue],
  [multiRegister, ofRegisters],
]);

/** For other models nothing is known until an operation determines the whole state. */
export const knowledgeOf = (model: AnyModel): Knowledge => byModel.get(model) ?? noKnowledge;
