import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { appendMonitor } from '../../../../checkers/linearizability/monitors/append/append.ts';
import { nightlyOr } from '../../../support/nightly.ts';
import { sweep } from '../../sweep.ts';
import { explainable } from '../brute-force.ts';
import { generated } from '../generated.ts';
import { objects } from '../objects.ts';
import { Random } from '../random.ts';
import { type Call, inOrder } from '../recording.ts';
import { agreesWithDefinition, agreesWithSearch, type Case, decide, expectReasons, noCounts } from './agreement.ts';

const small = sweep(nightlyOr(8000, 2500));
const middle = sweep(1500);

interface Values {
  readonly initial: readonly Value[];
  readonly appended: (random: Random, serial: number) => Value;
  readonly written: (random: Random, serial: number) => Value;
}

const letter = (serial: number): string => String.fromCharCode(97 + serial);
const fewLetters = (random: Random): string => letter(random.below(6));
const overlapping = (random: Random): string => random.pick(['a', 'b', 'ab', 'ba', 'aa', 'abc', 'c', 'bc', 'd', '']);

const kinds: readonly Values[] = [
  { initial: ['', '', '_', null], appended: (_, serial) => letter(serial), written: (_, serial) => letter(serial) },
  { initial: [null, [], [0]], appended: (_, serial) => serial, written: (_, serial) => [serial] },
  { initial: [''], appended: fewLetters, written: fewLetters },
  { initial: ['', 'a', null], appended: overlapping, written: overlapping },
  {
    initial: [null, [], [1], 7],
    appended: (random) => random.pick([0, 1, 2, 3, 4, [1], null, '']),
    written: (random) => random.pick([null, [], [1], [1, 2], [[1]], [5], 'a']),
  },
];

function example(seed: number, maxCalls: number): Case {
  const random = new Random(seed);
  const values = random.pick(kinds);
  const initial = random.pick(values.initial);
  const writes = random.pick([0, 0.2, 0.4]);
  let serial = 0;
  const randomCall = (choice: Random) => {
    if (choice.chance(0.4)) return { f: 'read' };
    if (choice.chance(writes)) return { f: 'write', input: values.written(choice, serial++) };
    return { f: 'append', input: values.appended(choice, serial++) };
  };
  const object = { ...objects.find(({ model }) => model === 'kv')!, keyed: false, fresh: initial, randomCall };
  const calls = generated(object, seed, maxCalls);
  const rate = random.pick([0, 0, 2 / calls.length]);
  const changed = calls.map((call) => (random.chance(rate) ? withEditedOutput(call, random) : call));
  return { monitor: appendMonitor, object, calls: changed, initial };
}

/** Removes, repeats or moves one character or item of a read's value. */
function withEditedOutput(call: Call, random: Random): Call {
  const { output } = call;
  if ((typeof output !== 'string' && !Array.isArray(output)) || output.length === 0) return call;
  const items: Value[] = [...output];
  const at = random.below(items.length);
  const item = items[at]!;
  if (random.chance(0.8)) items.splice(at, 1);
  if (random.chance(0.5)) items.splice(random.below(items.length + 1), 0, item);
  return { ...call, output: typeof output === 'string' ? items.join('') : items };
}

describe('the monitor of appends', () => {
  test('agrees with the definition', { timeout: 600_000 }, () => {
    const counts = noCounts();
    for (let seed = 1; seed <= small; seed++) agreesWithDefinition(example(seed, 9), counts);
    expect(counts.legal).toBeGreaterThan(small / 4);
    expect(counts.illegal).toBeGreaterThan(small / 10);
    expect(counts.notApplicable).toBeLessThan(small / 3);
  });

  test('agrees with the search on longer histories', { timeout: 600_000 }, () => {
    const counts = noCounts();
    for (let seed = 1; seed <= middle; seed++) agreesWithSearch(example(seed, 24), counts, 20_000);
    expect(counts.legal).toBeGreaterThan(middle / 8);
    expect(counts.illegal).toBeGreaterThan(middle / 8);
    const reads = [/^stale read/, /^divergent reads/, /^read from the future/, /^unwritten value/];
    expectReasons(counts, [...reads, /^lost append/, /^lost write/, /^reordered/, /^duplicated/, /^resurrected/]);
  });

  test('reports the first read that makes the history illegal', { timeout: 600_000 }, () => {
    let violations = 0;
    for (let seed = 1; seed <= small; seed++) {
      const history = example(seed, 9);
      const decision = decide(history);
      if (decision?.kind !== 'illegal') continue;
      violations++;
      const numbered = inOrder(history.calls);
      const moment = Math.max(...decision.core.map((op) => numbered[op]!.returnedAt));
      const legal = (inclusive: boolean) =>
        explainable(history.object, history.calls, { failedCas: 'ignore', upTo: { moment, inclusive } });
      expect([legal(false), legal(true)], `seed ${seed}`).toEqual([true, false]);
    }
    expect(violations).toBeGreaterThan(small / 10);
  });
});
