import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { Response } from '../../../../system-under-test/kit/service/command.ts';
import { type Placement, type Step, steps } from '../../../../system-under-test/reference/sharded-kv/moves.ts';
import { Ring } from '../../../../system-under-test/reference/sharded-kv/ring/ring.ts';
import { type Entry, rules } from '../../../../system-under-test/reference/sharded-kv/rules.ts';
import { Shard, type ShardOperation } from '../../../../system-under-test/reference/sharded-kv/shard.ts';

const groups = ['g1', 'g2', 'g3'];
const first: Placement = { epoch: 1, weights: { g1: 1, g2: 1 } };
const next: Placement = { epoch: 2, weights: { g2: 1, g3: 2 } };
const keys = Array.from({ length: 20 }, (_, at) => `k${at}`);

/** One replica of a group, and the log that it has applied. */
class Replica {
  readonly group: string;
  readonly log: ShardOperation[] = [];
  readonly shard: Shard;
  #answer: Response | undefined;

  constructor(group: string) {
    this.group = group;
    this.shard = new Shard({
      group,
      placement: first,
      rules,
      reached: () => {},
      stepped: () => {},
      ringOf: (weights) => new Ring(weights, { tokens: 8 }),
      answered: (_, response) => {
        this.#answer = response;
      },
    });
  }

  apply(operation: ShardOperation): Response | undefined {
    this.log.push(operation);
    const origin = { node: 'n1', incarnation: 1, request: this.log.length };
    this.shard.apply({ index: this.log.length, term: 1 }, { origin, operation });
    return this.#answer;
  }

  write(key: string, value: Json): boolean {
    return this.apply({ op: 'write', key, value })!.ok;
  }
}

/** Every group takes the step, with the entries that the other groups have for it. */
function take(step: Step, replicas: readonly Replica[]): void {
  for (const replica of replicas) {
    const others = replicas.filter((other) => other !== replica);
    const entries: readonly Entry[] =
      step === 'copy' || step === 'ship'
        ? others.flatMap(({ shard }) => shard.entriesFor(replica.group, step, next)!)
        : [];
    replica.apply({ op: 'step', step, next, entries });
  }
}

/** The step after which a key is written. */
const write = fc.record({ after: fc.nat({ max: steps.length - 1 }), key: fc.constantFrom(...keys) });

test('during a migration, at most one group serves a key and no acknowledged write is lost', () => {
  fc.assert(
    fc.property(fc.array(write, { maxLength: 40 }), fc.boolean(), (writes, twice) => {
      const replicas = groups.map((group) => new Replica(group));
      const stored = new Map<string, number>();
      let value = 0;
      const attempt = (key: string): void => {
        value++;
        const taken = replicas.filter((replica) => replica.write(key, value));
        expect(taken.length).toBeLessThanOrEqual(1);
        if (taken.length === 1) stored.set(key, value);
      };
      for (const key of keys) attempt(key);
      for (const [at, step] of steps.entries()) {
        take(step, replicas);
        if (twice) for (const replica of replicas) replica.apply(replica.log.findLast(({ op }) => op === 'step')!);
        for (const { key } of writes.filter(({ after }) => after === at)) attempt(key);
      }
      const ring = new Ring(next.weights, { tokens: 8 });
      for (const key of keys)
        for (const { group, shard } of replicas)
          expect(shard.read(key)).toEqual(
            ring.owner(key) === group
              ? { value: stored.get(key) }
              : { refusal: expect.objectContaining({ definite: true }) },
          );
      // Outgoing keys are deleted.
      expect(replicas.flatMap(({ shard }) => shard.snapshot().keys)).toHaveLength(keys.length);
    }),
    { numRuns: 60 },
  );
});

test('a replica provides no entries until it has caught up in its own log', () => {
  const replica = new Replica('g1');
  expect(replica.shard.entriesFor('g3', 'copy', next)).toBeUndefined();
  replica.apply({ op: 'step', step: 'prepare', next, entries: [] });
  expect(replica.shard.entriesFor('g3', 'copy', next)).toEqual([]);
  expect(replica.shard.entriesFor('g3', 'ship', next)).toBeUndefined();
});

test('a replica restored from a snapshot during a migration behaves identically', () => {
  const one = new Replica('g1');
  const other = new Replica('g1');
  for (const key of keys) one.write(key, 1);
  for (const step of steps.slice(0, 3)) one.apply({ op: 'step', step, next, entries: [['new', 1]] });
  other.shard.restore(JSON.parse(JSON.stringify(one.shard.snapshot())));
  expect(other.shard.snapshot()).toEqual(one.shard.snapshot());
  expect(other.shard.read('k1')).toEqual(one.shard.read('k1'));
  expect(other.shard.entriesFor('g3', 'ship', next)).toEqual(one.shard.entriesFor('g3', 'ship', next));
});
