import fc from 'fast-check';
import type { LooseEvent } from '../../../../checkers/history/event.ts';
import { type Pair, puts } from './objects.ts';

export interface Shape {
  readonly object: keyof typeof puts;
  readonly clients: number;
  readonly operations: number;
  /** The percentage of puts without a response. Half of them take effect. */
  readonly unknown: number;
  /** One read, after 80% of the operations, misses an acknowledged put. */
  readonly isStale: boolean;
}

/** Interleaves clients at random. Each operation has three steps: its invocation, its effect and its return. */
export function eventsOf({ object, clients, operations, unknown, isStale }: Shape, seed = 1): LooseEvent[] {
  const numbers = fc.sample(fc.noBias(fc.nat(2 ** 30)), { seed, numRuns: 10 * operations + clients });
  const below = (limit: number): number => numbers.pop()! % limit;
  const events: LooseEvent[] = [];
  const states: Pair[] = [{ value: 0, n: 0 }];
  let started = 0;
  let acknowledged = 0;
  let mustLie = isStale;

  function* get(process: number) {
    const lies = mustLie && started > 0.8 * operations;
    if (lies) mustLie = false;
    const stale = states[acknowledged - 1]!;
    yield events.push({ process, type: 'invoke', f: 'get' });
    const value = lies ? stale : states.at(-1)!;
    yield;
    yield events.push({ process, type: 'ok', f: 'get', value });
  }

  function* put(process: number) {
    const argument = { value: process, n: object === 'stream' ? 1 + below(3) : states.at(-1)!.n };
    yield events.push({ process, type: 'invoke', f: 'put', value: argument });
    const isLost = below(100) < unknown;
    const effects = puts[object](states.at(-1)!, argument);
    const { state, n } = effects[below(effects.length)]!;
    const made = state !== states.at(-1) && !(isLost && below(2) === 0) ? states.push(state) - 1 : 0;
    yield;
    if (!isLost) acknowledged = Math.max(acknowledged, made);
    yield events.push(isLost ? { process, type: 'info', f: 'put' } : { process, type: 'ok', f: 'put', value: { n } });
  }

  function* client() {
    while (started < operations) yield* (below(2) === 0 ? get : put)(++started);
  }

  const running = Array.from({ length: clients }, client);
  while (running.length > 0) {
    const at = below(running.length);
    if (running[at]!.next().done) running.splice(at, 1);
  }
  return events;
}
