import { defined } from '../../support/defined.ts';
import type { Random } from '../../support/random.ts';
import { exponential } from '../../support/random.ts';
import { nsPerMs, nsPerSecond } from '../../support/time.ts';
import type { ClientOperation, Completed, Context, Generator, Next } from './generator.ts';

export { insist } from './insist.ts';

const done: Next = { kind: 'done' };

/** The same step with another successor. Spreading is slow here, where steps of all shapes pass. */
export function withRest(next: Exclude<Next, { kind: 'done' }>, rest: Generator): Next {
  if (next.kind === 'wait')
    return next.untilNs === undefined ? { kind: 'wait', rest } : { kind: 'wait', untilNs: next.untilNs, rest };
  const { worker, operation, isNewClient, isPaired } = next;
  return isNewClient || isPaired ? { ...next, rest } : { kind: 'operation', worker, operation, rest };
}

/** Calls a function for each operation, and never ends. */
export function each(plan: (worker: number, context: Context) => ClientOperation): Generator {
  const self: Generator = {
    next(context) {
      const worker = defined(context.free[0], 'a worker is free');
      return { kind: 'operation', worker, operation: plan(worker, context), rest: self };
    },
    update: () => self,
  };
  return self;
}

/** Emits these operations in order. */
export function list(operations: readonly ClientOperation[], from = 0): Generator {
  return {
    next(context) {
      const operation = operations[from];
      if (operation === undefined) return done;
      return {
        kind: 'operation',
        worker: defined(context.free[0], 'a worker is free'),
        operation,
        rest: list(operations, from + 1),
      };
    },
    update() {
      return this;
    },
  };
}

/** Draws each operation from one of these generators, by weight. Ends when all have ended. */
export function mix(parts: readonly { readonly weight: number; readonly generator: Generator }[]): Generator {
  return {
    next(context) {
      if (parts.length === 0) return done;
      let sum = 0;
      for (const part of parts) sum += part.weight;
      let at = context.random() * sum;
      let chosen = 0;
      while (chosen < parts.length - 1 && at >= defined(parts[chosen], 'a mix has parts').weight)
        at -= defined(parts[chosen++], 'a mix has parts').weight;
      const next = defined(parts[chosen], 'a mix has parts').generator.next(context);
      if (next.kind === 'done') return mix(parts.filter((_, i) => i !== chosen)).next(context);
      const rest = mix(parts.map((part, i) => (i === chosen ? { ...part, generator: next.rest } : part)));
      return withRest(next, rest);
    },
    update(completed) {
      return mix(parts.map((part) => ({ ...part, generator: part.generator.update(completed) })));
    },
  };
}

/**
 * Limits the rate to an average of `perSecond` operations per second, at random intervals.
 *
 * The intervals are exponential (a Poisson process), so that arrivals do not synchronize with the system's timers. To
 * avoid bursts, it catches up on at most 100 ms of backlog.
 */
export function stagger(perSecond: number, inner: Generator, dueNs?: number): Generator {
  return staggerBy(() => perSecond, inner, dueNs);
}

/** Like `stagger`, for a rate that changes. @internal */
export function staggerBy(perSecond: () => number, inner: Generator, dueNs?: number): Generator {
  return {
    next(context) {
      const due = Math.max(dueNs ?? context.nowNs, context.nowNs - nsPerSecond / 10);
      if (due > context.nowNs) return { kind: 'wait', untilNs: due, rest: this };
      const next = inner.next(context);
      if (next.kind === 'done') return done;
      if (next.kind === 'wait') return withRest(next, staggerBy(perSecond, next.rest, dueNs));
      const gapNs = (exponential(context.random) * nsPerSecond) / perSecond();
      const rest = next.isPaired
        ? withoutGap(perSecond, next.rest, due + gapNs)
        : staggerBy(perSecond, next.rest, due + gapNs);
      return withRest(next, rest);
    },
    update: (completed) => staggerBy(perSecond, inner.update(completed), dueNs),
  };
}

/** Emits one operation at once. Its gap is made up for afterwards, so that the rate stays the same. */
const withoutGap = (perSecond: () => number, inner: Generator, dueNs: number): Generator => ({
  next(context) {
    const next = inner.next(context);
    if (next.kind === 'done') return done;
    const pace = next.kind === 'operation' && next.isPaired ? withoutGap : staggerBy;
    return withRest(next, pace(perSecond, next.rest, dueNs + nsPerSecond / perSecond()));
  },
  update: (completed) => withoutGap(perSecond, inner.update(completed), dueNs),
});

/** Ends after this many operations. */
export function limit(operations: number, inner: Generator): Generator {
  return {
    next(context) {
      if (operations <= 0) return done;
      const next = inner.next(context);
      if (next.kind === 'done') return done;
      return withRest(next, limit(next.kind === 'operation' ? operations - 1 : operations, next.rest));
    },
    update: (completed) => limit(operations, inner.update(completed)),
  };
}

/** Ends at this time of the run, in nanoseconds. */
export function until(endNs: number, inner: Generator): Generator {
  return {
    next(context) {
      if (context.nowNs >= endNs) return done;
      const next = inner.next(context);
      if (next.kind === 'done') return done;
      const rest = until(endNs, next.rest);
      if (next.kind === 'operation') return withRest(next, rest);
      return { kind: 'wait', untilNs: Math.min(next.untilNs ?? endNs, endNs), rest };
    },
    update: (completed) => until(endNs, inner.update(completed)),
  };
}

/** Switches to the second generator as soon as the first is exhausted, even if operations are still in flight. */
export function followed(first: Generator, second: Generator): Generator {
  return {
    next(context) {
      const next = first.next(context);
      return next.kind === 'done' ? second.next(context) : withRest(next, followed(next.rest, second));
    },
    update: (completed) => followed(first.update(completed), second),
  };
}

/** Runs a generator with its own random source, so that other generators cannot affect its choices. */
export function withChance(random: Random, inner: Generator): Generator {
  return {
    next(context) {
      const { nowNs, free, workers, system } = context;
      const processOf = (worker: number): number => context.processOf(worker);
      const next = inner.next({ nowNs, free, workers, processOf, random, system });
      return next.kind === 'done' ? done : withRest(next, withChance(random, next.rest));
    },
    update: (completed) => withChance(random, inner.update(completed)),
  };
}

/** After dropping this many consecutive operations, `without` waits a millisecond to avoid an infinite loop. */
const maxConsecutiveDrops = 1000;

/** Drops the operations with these names, and immediately reports them to `inner` as failed. */
export function without(kinds: readonly string[], inner: Generator): Generator {
  return {
    next(context) {
      let next = inner.next(context);
      for (let dropped = 0; next.kind === 'operation' && kinds.includes(next.operation.f); dropped++) {
        const { operation, worker, rest } = next;
        const updated = rest.update({ operation, worker, process: context.processOf(worker), type: 'fail' });
        next =
          dropped < maxConsecutiveDrops
            ? updated.next(context)
            : { kind: 'wait', untilNs: context.nowNs + nsPerMs, rest: updated };
      }
      return next.kind === 'done' ? done : withRest(next, without(kinds, next.rest));
    },
    update: (completed) => without(kinds, inner.update(completed)),
  };
}

/** Runs generators in sequence. Each starts when all operations of the previous one have completed. */
export function phases(parts: readonly Generator[], open = 0): Generator {
  return {
    next(context) {
      const [first, ...others] = parts;
      if (first === undefined) return done;
      const next = first.next(context);
      if (next.kind === 'operation') return withRest(next, phases([next.rest, ...others], open + 1));
      if (next.kind === 'wait') return withRest(next, phases([next.rest, ...others], open));
      if (open > 0) return { kind: 'wait', rest: this };
      return phases(others).next(context);
    },
    update(completed) {
      const [first, ...others] = parts;
      if (first === undefined) return this;
      return phases([first.update(completed), ...others], Math.max(0, open - 1));
    },
  };
}

/**
 * Uses `active` keys at a time, and replaces each after `operationsPerKey` operations. `start` returns the generator
 * for a key number.
 *
 * Short per-key histories keep indeterminate operations from accumulating on one key.
 */
export function perKey(options: {
  readonly active: number;
  readonly operationsPerKey: number;
  readonly start: (number: number) => Generator;
}): Generator {
  const fresh = (number: number): KeySlot => ({
    number,
    generator: options.start(number),
    left: options.operationsPerKey,
  });
  const rotate = (slots: readonly KeySlot[], created: number): Generator => ({
    next(context) {
      const chosen = Math.floor(context.random() * slots.length);
      const slot = defined(slots[chosen], 'the slot exists');
      const next = slot.generator.next(context);
      const replace = (by: KeySlot, total: number) =>
        rotate(
          slots.map((old, i) => (i === chosen ? by : old)),
          total,
        );
      if (next.kind === 'done') return replace(fresh(created), created + 1).next(context);
      if (next.kind === 'wait') return withRest(next, replace({ ...slot, generator: next.rest }, created));
      const rest =
        slot.left <= 1
          ? replace(fresh(created), created + 1)
          : replace({ ...slot, generator: next.rest, left: slot.left - 1 }, created);
      return withRest(next, rest);
    },
    update: (completed) =>
      rotate(
        slots.map((slot) => ({ ...slot, generator: slot.generator.update(completed) })),
        created,
      ),
  });
  return rotate(
    Array.from({ length: options.active }, (_, number) => fresh(number)),
    options.active,
  );
}

interface KeySlot {
  readonly number: number;
  readonly generator: Generator;
  readonly left: number;
}

/**
 * Runs a separate generator for every client, which `start` returns for its process and worker. Ends when all have
 * ended.
 *
 * A client that takes over after an indeterminate operation gets a new generator. Each generator sees only its own
 * worker and its own completions.
 */
export function eachProcess(start: (process: number, worker: number) => Generator): Generator {
  const run = (scripts: ReadonlyMap<number, ProcessScript>): Generator => ({
    next(context) {
      let untilNs: number | undefined;
      let current = scripts;
      let ended = 0;
      for (const worker of context.free) {
        const process = context.processOf(worker);
        const known = current.get(worker);
        const script = known?.process === process ? known : { process, generator: start(process, worker) };
        const next = script.generator.next({ ...context, free: [worker] });
        if (next.kind === 'done') {
          ended++;
          continue;
        }
        current = new Map(current).set(worker, { process, generator: next.rest });
        if (next.kind === 'operation') return withRest(next, run(current));
        if (next.untilNs !== undefined) untilNs = Math.min(untilNs ?? next.untilNs, next.untilNs);
      }
      if (ended === context.workers) return done;
      return { kind: 'wait', ...(untilNs === undefined ? {} : { untilNs }), rest: run(current) };
    },
    update(completed: Completed) {
      const script = scripts.get(completed.worker);
      if (script === undefined || script.process !== completed.process) return this;
      const generator = script.generator.update(completed);
      return run(new Map(scripts).set(completed.worker, { process: script.process, generator }));
    },
  });
  return run(new Map());
}

interface ProcessScript {
  readonly process: number;
  readonly generator: Generator;
}
