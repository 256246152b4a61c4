/** Unrecognized operations in long histories, in worker threads and with user models. */
import { describe, expect, test } from 'vitest';
import { check } from '../../../checkers/check.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import type { AnyModel } from '../../../checkers/models/model.ts';
import { models } from '../../../checkers/models/models.ts';
import { checkSequential } from '../../../checkers/sequential/sequential.ts';
import { recordShared } from '../sequential/brute-force.ts';
import { type Call, record } from './recording.ts';

type Step = Omit<Call, 'invokedAt' | 'returnedAt' | 'outcome'> & Partial<Pick<Call, 'outcome'>>;

const inTurn = (steps: readonly Step[]): Call[] =>
  steps.map(({ outcome = 'ok', ...step }, at) => ({
    key: 'x',
    ...step,
    outcome,
    invokedAt: 2 * at,
    returnedAt: outcome === 'unknown' ? Number.POSITIVE_INFINITY : 2 * at + 1,
  }));

const write = (input: Value): Step => ({ f: 'write', input });
const read = (output: Value): Step => ({ f: 'read', output });
const reset: Step = { f: 'reset' };
const register = models.get('register')!;
const counter = models.get('counter')!;
const checked = (steps: readonly Step[], model = register) => checkLinearizability(model, record(inTurn(steps)));

/** A counter that no search decides: the read is odd, and every subset of the even additions has to be tried. */
const hopeless = (key: string, additions = 45): Step[] => [
  ...Array.from({ length: additions }, (_, i): Step => ({ f: 'add', key, input: (-2) ** (i + 1), outcome: 'unknown' })),
  { ...read(1), key },
];

describe('an operation with an unknown name', () => {
  test.each<[string, Step[], string]>([
    ['explains the next read', [write(1), reset, read(7)], 'undecided'],
    ['does not explain an earlier read', [write(1), read(7), reset], 'violation'],
    ['does not explain two reads that differ', [reset, read(7), read(8)], 'violation'],
    ['does not explain a read after a later write', [reset, write(1), read(7)], 'violation'],
    [
      'explains one late change if its outcome is unknown',
      [{ ...reset, outcome: 'unknown' }, write(1), read(7)],
      'undecided',
    ],
    [
      'does not explain two late changes if its outcome is unknown',
      [{ ...reset, outcome: 'unknown' }, write(1), read(7), read(8)],
      'violation',
    ],
    ['explains nothing if it failed', [{ ...reset, outcome: 'failed' }, read(7)], 'violation'],
    ['explains nothing on another key', [{ ...reset, key: 'y' }, read(7)], 'violation'],
  ])('%s', (_, steps, expected) => expect(checked(steps).verdict.kind).toBe(expected));

  test('may have changed every key if it has none', () => {
    const calls = inTurn([write(1), reset, read(7), { ...read(8), key: 'y' }]);
    const { key: _, ...keyless } = calls[1]!;
    const { verdict, refusal } = checkLinearizability(register, record(calls.with(1, keyless)));
    expect(verdict.kind).toBe('undecided');
    expect(refusal).toContain('"reset"');
  });

  test('keeps its key from passing when another key has a violation', () => {
    const { perKey } = checked([reset, write(1), read(1), { ...read(7), key: 'y' }, { ...read(null), key: 'z' }]);
    expect(perKey.map(({ kind }) => kind)).toEqual(['undecided', 'violation', 'pass']);
    expect(perKey[0]).toMatchObject({ why: expect.stringContaining('"reset"') });
  });

  test('leaves the fast procedures to a long history after it', () => {
    const timeouts = Array.from({ length: 200 }, (_, i): Step => ({ ...write(-1 - i), outcome: 'unknown' }));
    const busy = Array.from({ length: 5000 }, (_, i) => [write(i), read(i)]).flat();
    const verdictOf = (last: Value) =>
      checkLinearizability(register, record(inTurn([reset, ...timeouts, ...busy, read(last)])), { stepLimit: 1 })
        .verdict;
    expect(verdictOf(17).kind).toBe('violation');
    expect(verdictOf(4999)).toMatchObject({ kind: 'undecided', why: expect.stringContaining('"reset"') });
  });

  test("is handled the same way in a user's model", async () => {
    const { effect: _, ...cellOnly } = register;
    const { cell: __, ...effectOnly } = register;
    for (const own of [cellOnly, effectOnly]) {
      const model: AnyModel = { ...own, name: 'own' };
      const kindOf = async (...steps: Step[]) => (await check(model, record(inTurn(steps)))).verdict.kind;
      expect(await kindOf(reset, read(7), read(8))).toBe('violation');
      expect(await kindOf(reset, write(1), read(7))).toBe('violation');
      expect(await kindOf(write(1), { f: 'write' }, read(7))).toBe('undecided');
      expect(await kindOf(write(1), { f: 'read' }, read(7))).toBe('violation');
    }
  });
});

test('a malformed operation that failed prevents a pass wherever it is', () => {
  const good = { ...write(1), outcome: 'failed' } as const;
  const bad = { f: 'write', outcome: 'failed' } as const;
  expect(checked([good, bad, read(null)]).verdict.kind).toBe('undecided');
  expect(checked([bad, good, read(null)]).verdict.kind).toBe('undecided');
});

describe('a key that cannot be decided hides no violation on another', () => {
  const wrong = [{ f: 'add', input: 1 }, { f: 'add', input: -3 }, read(5)];
  const steps = [...hopeless('a'), { ...reset, key: 'b' }, ...hopeless('c'), ...wrong];

  test('for linearizability', () => {
    expect(checkLinearizability(counter, record(inTurn(steps)), { stepLimit: 200_000 }).verdict.kind).toBe('violation');
  });

  test('for sequential consistency', () => {
    const history = recordShared(inTurn(steps).map((call, at) => ({ call, process: call.key === 'x' ? 0 : at + 1 })));
    expect(checkSequential(counter, history, { stepLimit: 200_000 }).verdict.kind).toBe('violation');
  });

  test('when a worker thread has the violating key', async () => {
    const padding = Array.from({ length: 40 }, () => read(0));
    const history = record(
      inTurn([{ ...reset, key: 'b' }, ...hopeless('a'), ...padding, { f: 'read' }, ...hopeless('x', 15)]),
    );
    const { perKey, stats } = await check(counter, history, { workers: 1, helpAfterMs: 0, explain: 0 });
    expect(perKey.map(({ kind }) => kind)).toEqual(['undecided', 'undecided', 'violation']);
    expect(stats.workers).toBe(1);
  });
});
