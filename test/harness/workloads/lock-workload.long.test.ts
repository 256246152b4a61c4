import { expect, test } from 'vitest';
import type { SimulatedRun } from '../../../harness/extensions/simulation/seeds/one-run.ts';
import { simulate } from '../environments/simulation.ts';

interface Event {
  readonly type: string;
  readonly f: string;
  readonly key?: string;
  readonly value?: { readonly token?: number };
}

const eventsOf = ({ history }: SimulatedRun): Event[] =>
  history
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Event);

test('locks change owners frequently, while some are held for many lease periods', async () => {
  const asked = { workload: 'lock', nodes: 3, nemesis: 'partition,kill,pause', rate: 500 };
  for (const seed of [1, 2, 3]) {
    const run = await simulate({ ...asked, seed });
    expect(run.verdict.verdict, run.verdict.why).toBe('pass');
    const begun = eventsOf(run).filter(({ type }) => type === 'invoke');
    expect(begun.filter(({ f }) => f === 'release').length).toBeGreaterThan(100);
    const renewals = begun.filter(({ f }) => f === 'renew').map(({ key, value }) => `${key} ${value!.token}`);
    const longest = Math.max(...[...Map.groupBy(renewals, (grant) => grant).values()].map(({ length }) => length));
    expect(longest).toBeGreaterThan(10); // five renewals a lease
  }
});
