import { array, assert, asyncProperty, constantFrom, integer, nat, record } from 'fast-check';
import { expect, test } from 'vitest';
import type { Call } from '../../../../harness/extensions/in-process/call.ts';
import { checkerForSpecification } from '../../../../harness/extensions/in-process/call-checker.ts';
import { IdleWait } from '../../../../harness/extensions/in-process/idle-wait.ts';
import { Specification } from '../../../../harness/extensions/in-process/specification.ts';

/** Has visible state, so equal states are merged. */
class Visible {
  held = 0;

  add(amount: number): number {
    this.held = (this.held + amount) % 3;
    return this.held;
  }
}

/** Has private state. */
class Hidden {
  #held = 0;

  add(amount: number): number {
    this.#held = (this.#held + amount) % 3;
    return this.#held;
  }
}

/** Returns promises. */
class Slow {
  readonly #hidden = new Hidden();

  async add(amount: number): Promise<number> {
    return this.#hidden.add(amount);
  }
}

/** Calls with arbitrary results. The last ones may be open. */
const calls = array(record({ amount: nat(2), answer: nat(2), begun: nat(20), length: integer({ min: 1, max: 12 }) }), {
  minLength: 1,
  maxLength: 6,
}).map((list) =>
  list.map(({ amount, answer, begun: started, length }, client): Call => {
    const call = {
      client,
      name: 'add',
      arguments: [amount],
      text: `add(${amount})`,
      startedAt: started * 2 + client / 10,
    };
    return started + length > 20
      ? call
      : { ...call, endedAt: call.startedAt + length * 2 + 0.05, answer: String(answer) };
  }),
);

/** Tries every order that respects real-time precedence. */
function explained(left: readonly Call[], held: number): boolean {
  if (left.every(({ endedAt }) => endedAt === undefined)) return true;
  return left.some((call) => {
    if (left.some((other) => other.endedAt !== undefined && other.endedAt < call.startedAt)) return false;
    const next = (held + (call.arguments[0] as number)) % 3;
    if (call.answer !== undefined && call.answer !== String(next)) return false;
    return explained(
      left.filter((other) => other !== call),
      next,
    );
  });
}

test('the search agrees with brute force, whether or not the state of the specification is visible', async () => {
  const verdicts = { true: 0, false: 0 };
  await assert(
    asyncProperty(calls, constantFrom(Visible, Hidden, Slow), async (list, Kind) => {
      const checker = checkerForSpecification(new Specification(() => new Kind(), Kind !== Slow, new IdleWait(100)));
      const expected = explained(list, 0);
      verdicts[`${expected}`]++;
      expect(await checker.isLinearizable(list, false)).toBe(expected);
    }),
    { numRuns: 300 },
  );
  expect(Math.min(verdicts.true, verdicts.false)).toBeGreaterThan(30);
});
