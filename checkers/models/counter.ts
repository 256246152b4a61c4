import type { Value } from '../history/operation.ts';
import { matchesTotal, plus, roundingMargin } from './amounts.ts';
import { illegal, legal, type Model, operation, refused, unreachable } from './model.ts';
import { parseRead } from './register.ts';
import { show } from './value.ts';

export type CounterInput = { readonly kind: 'read' } | { readonly kind: 'add'; readonly delta: number };

/**
 * A number, initially 0. `add` (value: the delta, of either sign; ok `result` may be the new total), `read`. Decimal
 * amounts add up exactly (`amounts.ts`).
 *
 * Many stores create a counter at its first addition. Until then the state is null, and a read may return null or 0.
 */
export const counter: Model<number | null, CounterInput, Value> = {
  name: 'counter',
  summary: 'add of a delta (ok result = new total, if given), read; one counter per key',
  operations: ['add', 'read'],
  partition: 'key',
  timed: false,
  initial: null,
  startingFrom: (value) =>
    value === null || typeof value === 'number'
      ? { kind: 'state', state: value }
      : refused('the initial value of a counter must be a number or null'),
  understand(recorded) {
    const { f, outcome, input, output, result } = recorded;
    switch (f) {
      case 'read':
        if (outcome === 'ok' && typeof (output ?? 0) !== 'number')
          return refused(`the value of an ok read of a counter must be a number, got ${show(output)}`);
        return parseRead(recorded);
      case 'add':
        if (typeof input !== 'number') return refused('the value of an add must be a number');
        return operation({ kind: 'add', delta: input }, outcome === 'ok' ? result : undefined);
      default:
        return refused('the model counter supports only add and read');
    }
  },
  step(state, input, seen) {
    const total = state ?? 0;
    switch (input.kind) {
      case 'read':
        if (seen === undefined || seen === state || matchesTotal(seen, total)) return legal(state);
        return illegal(() => `it read ${show(seen)} while the counter was ${total}`);
      case 'add': {
        const next = plus(total, input.delta);
        if (seen === undefined || matchesTotal(seen, next)) return legal(next);
        return illegal(() => `it added ${input.delta} to ${total} and got ${show(seen)}`);
      }
      default:
        return unreachable(input);
    }
  },
  key: (state) => state,
  show: (state) => String(state ?? 0),
  // An addition of 0 creates the counter.
  observes: (input) => input.kind === 'read',
  growth: {
    grows: (input) => input.kind === 'add' && input.delta >= 0,
    mayBecome(state, _input, seen) {
      if (seen === null) return state === null;
      const total = state ?? 0;
      return typeof seen !== 'number' || total <= seen || total - seen <= roundingMargin(total);
    },
  },
};
