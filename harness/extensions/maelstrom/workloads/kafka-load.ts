import { nsPerSecond } from '../../../support/time.ts';
import type { ClientOperation, Generator } from '../../../workloads/generator/generator.ts';
import { transactions } from '../../../workloads/generator/transactions.ts';
import type { MaelstromSettings } from '../settings.ts';
import { offsetsSeenBy, pollOperation } from './kafka-client.ts';

const assignChance = 1 / 64;
/** The chance that an assignment adds the keys with records that no client has polled yet. */
const catchUpChance = 1 / 3;
const maxUnpolledKeys = 100;
const meanClientLifetimeNs = 30 * nsPerSecond;

interface State {
  /** Transactions of one step: a read becomes a poll, and an append a send. */
  readonly steps: Generator;
  /** For each key, the highest acknowledged offset, if it has not been polled. */
  readonly unpolled: ReadonlyMap<string, number>;
  /** For each worker, the last of its clients that was assigned keys. */
  readonly assigned: ReadonlyMap<number, number>;
  readonly crashNs?: number;
}

/** Sends and polls in equal shares, with occasional reassignments and replacements of clients. */
export function kafkaLoad({ keyCount, maxWritesPerKey }: MaelstromSettings, firstKey: number): Generator {
  const shape = { write: 'append', maxSteps: 1, activeKeys: keyCount, writesPerKey: maxWritesPerKey } as const;
  return load({ steps: transactions(shape, firstKey), unpolled: new Map(), assigned: new Map() });
}

const load = (state: State): Generator => ({
  next(context) {
    const { nowNs, random, workers, free } = context;
    const worker = free[0]!;
    const nextCrashNs = (): number => nowNs + (2 * random() * meanClientLifetimeNs) / workers;
    const crashNs = state.crashNs ?? nextCrashNs();
    const emit = (operation: ClientOperation, changes: Partial<State>) =>
      ({ kind: 'operation', worker, operation, rest: load({ ...state, crashNs, ...changes }) }) as const;
    if (crashNs <= nowNs) return emit({ f: 'crash' }, { crashNs: nextCrashNs() });
    const next = state.steps.next(context);
    if (next.kind !== 'operation') throw new Error(`expected a transaction, found '${next.kind}'`);
    const [[f, number, element]] = next.operation.value as [[string, number, number]];
    const key = String(number);
    const process = context.processOf(worker);
    if (random() < assignChance || (f === 'r' && state.assigned.get(worker) !== process)) {
      const keys = new Set([key, ...(random() < catchUpChance ? state.unpolled.keys() : [])]);
      return emit({ f: 'assign', value: [...keys] }, { assigned: new Map(state.assigned).set(worker, process) });
    }
    return emit(f === 'r' ? pollOperation : { f: 'send', value: [['send', key, element]] }, { steps: next.rest });
  },
  update(completed) {
    const seen = offsetsSeenBy(completed);
    if (seen.length === 0) return this;
    const unpolled = new Map(state.unpolled);
    for (const [key, offset] of seen) {
      const known = unpolled.get(key) ?? offset;
      if (completed.operation.f === 'send') unpolled.set(key, Math.max(known, offset));
      else if (offset >= known) unpolled.delete(key);
    }
    if (unpolled.size > maxUnpolledKeys) unpolled.delete(unpolled.keys().next().value!);
    return load({ ...state, unpolled });
  },
});
