import { describe, expect, test } from 'vitest';
import type { Value } from '../../../checkers/history/operation.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../checkers/models/models.ts';
import { sweep } from '../sweep.ts';
import { generated } from './generated.ts';
import { objects } from './objects.ts';
import { Random } from './random.ts';
import { type Call, record } from './recording.ts';

const perModel = sweep(250);

/** Too large for the brute force, but these laws need no oracle. */
const maxCalls = 12;

/** Models that treat values as opaque, unlike those that add numbers. */
const opaque = ['register', 'cas-register', 'write-once', 'multi-register', 'set', 'fifo-queue', 'unordered-queue'];
/** Models that depend on durations. An event's time is its position here, so moving one changes other durations. */
const timed = ['owner-mutex', 'fenced-mutex'];

type Change = (calls: readonly Call[], random: Random) => readonly Call[];

const renamed = (value: Value): Value => {
  if (typeof value === 'number') return `v${value * 7}`;
  return Array.isArray(value) ? value.map(renamed) : value;
};

const renameValues: Change = (calls) =>
  calls.map((call) => ({
    ...call,
    ...(call.input === undefined ? {} : { input: renamed(call.input) }),
    ...(call.output === undefined ? {} : { output: renamed(call.output) }),
    ...(call.result === undefined ? {} : { result: renamed(call.result) }),
  }));

const renameKeys: Change = (calls) =>
  calls.map((call) => (call.key === undefined ? call : { ...call, key: { of: [call.key] } }));

const dropUnknownReads: Change = (calls) => calls.filter(({ f, outcome }) => f !== 'read' || outcome !== 'unknown');

const addUnknownRead: Change = (calls, random) => {
  const invokedAt = random.fraction() * 20;
  return [...calls, { f: 'read', outcome: 'unknown', invokedAt, returnedAt: Number.POSITIVE_INFINITY }];
};

/** One call begins earlier and ends later. */
const widen: Change = (calls, random) => {
  const at = random.below(calls.length);
  return calls.map((call, i) =>
    i === at
      ? {
          ...call,
          invokedAt: call.invokedAt - random.fraction() * 10,
          returnedAt: call.returnedAt + random.fraction() * 10,
        }
      : call,
  );
};

/** One call loses its response. */
const forget: Change = (calls, random) => {
  const at = random.below(calls.length);
  return calls.map((call, i) => {
    if (i !== at || call.outcome !== 'ok') return call;
    const { output: _, result: __, ...rest } = call;
    return { ...rest, outcome: 'unknown', returnedAt: Number.POSITIVE_INFINITY };
  });
};

/** The recording ends early. */
const cut: Change = (calls, random) => {
  const end = random.fraction() * 30;
  return calls
    .filter(({ invokedAt }) => invokedAt < end)
    .map((call) => {
      if (call.returnedAt < end || call.outcome === 'unknown') return call;
      const { output: _, result: __, ...rest } = call;
      return { ...rest, outcome: 'unknown', returnedAt: Number.POSITIVE_INFINITY };
    });
};

const laws: readonly {
  readonly name: string;
  readonly change: Change;
  readonly keeps: 'the verdict' | 'legality';
  readonly applies: (model: string) => boolean;
}[] = [
  { name: 'renaming values', change: renameValues, keeps: 'the verdict', applies: (model) => opaque.includes(model) },
  { name: 'renaming keys', change: renameKeys, keeps: 'the verdict', applies: () => true },
  { name: 'removing reads of unknown outcome', change: dropUnknownReads, keeps: 'the verdict', applies: () => true },
  {
    name: 'adding a read of unknown outcome',
    change: addUnknownRead,
    keeps: 'the verdict',
    applies: (model) => ['register', 'cas-register', 'kv', 'counter', 'set'].includes(model),
  },
  { name: 'widening an interval', change: widen, keeps: 'legality', applies: (model) => !timed.includes(model) },
  { name: 'losing a response', change: forget, keeps: 'legality', applies: (model) => !timed.includes(model) },
  { name: 'truncating the history', change: cut, keeps: 'legality', applies: () => true },
];

const verdict = (model: string, calls: readonly Call[]) =>
  checkLinearizability(models.get(model)!, record(calls), { vacuous: 'pass', explain: 0 }).verdict.kind;

/** The base histories of each object and their verdicts, shared by all laws. */
const baselines = new Map(
  objects.map((object) => {
    const histories = Array.from({ length: perModel }, (_, i) => generated(object, i + 1, maxCalls));
    return [object, histories.map((calls) => ({ calls, before: verdict(object.model, calls) }))];
  }),
);

/** Transformations that must not make a legal history illegal. */
describe.each(laws)('$name keeps $keeps', ({ change, keeps, applies }) => {
  for (const object of objects.filter(({ model }) => applies(model))) {
    test(object.model, { timeout: 3_600_000 }, () => {
      const seen = { pass: 0, violation: 0, undecided: 0 };
      for (const [i, { calls, before }] of baselines.get(object)!.entries()) {
        const seed = i + 1;
        if (calls.length === 0) continue;
        const changed = change(calls, new Random(seed));
        const after = verdict(object.model, changed);
        seen[before]++;
        const kept = keeps === 'legality' ? before !== 'pass' || after === 'pass' : before === after;
        if (!kept) throw new Error(`seed ${seed}: ${before}, then ${after}: ${JSON.stringify([calls, changed])}`);
      }
      expect(seen.undecided).toBe(0);
      expect(seen.pass).toBeGreaterThan(perModel / 10);
      expect(seen.violation).toBeGreaterThan(perModel / 10);
    });
  }
});
