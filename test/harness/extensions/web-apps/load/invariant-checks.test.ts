import { expect, test } from 'vitest';
import { IdleGate } from '../../../../../harness/extensions/web-apps/load/idle-gate.ts';
import { InvariantChecks } from '../../../../../harness/extensions/web-apps/load/invariant-checks.ts';
import type { OpenReaders } from '../../../../../harness/extensions/web-apps/load/state-readers.ts';
import { sleep } from '../../../../../harness/support/time.ts';
import type { Application } from '../../../../../system-under-test/contract/application.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

/** The state of an invariant at a time in milliseconds. */
type State = (ms: number) => boolean | 'error' | 'hangs';

function checking(states: Record<string, { state: State; withinMs?: number; isAtomic?: boolean }>) {
  const time = new VirtualTime();
  const last: Record<string, string> = {};
  const invariants = Object.entries(states).map(([name, { state, isAtomic = true, ...rest }]) => ({
    name,
    place: 'app.yaml:3',
    ...rest,
    async evaluate() {
      const holds = state(time.nowNs() / 1e6);
      if (holds === 'hangs') await new Promise(() => undefined);
      if (holds === 'error') throw new Error('no such column');
      return { holds, isAtomic, rows: holds ? [] : [{ id: 1 }], count: Number(!holds) };
    },
  }));
  const checks = new InvariantChecks({
    application: { invariants, misconfiguredRequest: () => undefined } as unknown as Application,
    readers: { refuseUnusedRoles: async () => undefined, unusedDatabase: async () => undefined } as OpenReaders,
    recorder: { evaluation: (name, { outcome }) => Object.assign(last, { [name]: outcome }) },
    time,
    signal: new AbortController().signal,
  });
  return { time, checks, last };
}

test.each<[string, State]>([
  ['app.yaml:3: invariant "it" cannot be evaluated: no such column', () => 'error'],
  ['cannot be evaluated: timeout', () => 'hangs'],
  ['does not hold before the first request: it found {"id":1}', () => false],
])('before the load: %s', async (message, state) => {
  const { time, checks } = checking({ it: { state } });
  await expect(time.run(checks.beforeLoad())).rejects.toThrow(message);
});

test.each<[string, string, State, boolean]>([
  ['holds just in time', 'holds', (ms) => ms >= 9900, true],
  ['holds too late', 'violated', (ms) => ms >= 10_500, true],
  ['never holds, but the system has not recovered', 'not-yet', () => false, false],
  ['can never be evaluated', 'error', () => 'error', true],
  ['cannot be evaluated at its deadline, and holds later', 'error', (ms) => ms > 12_000 || 'error', true],
  ['cannot be evaluated at its deadline, and fails later', 'violated', (ms) => ms < 12_000 && 'error', true],
])('an invariant with a deadline that %s ends as %s', async (_, outcome, state, hasRecovered) => {
  const { time, checks, last } = checking({ it: { state, withinMs: 10_000 } });
  await time.run(checks.afterLoad(hasRecovered));
  expect(last).toEqual({ it: outcome });
});

test('the work that a deadline waits for can violate another invariant', async () => {
  const { time, checks, last } = checking({
    once: { state: (ms) => ms < 3000 },
    paid: { state: (ms) => ms >= 3000, withinMs: 10_000 },
  });
  await time.run(checks.afterLoad(true));
  expect(last).toEqual({ paid: 'holds', once: 'violated' });
});

test.each([
  [true, 'invariant "it" was violated', 'violated'],
  [false, undefined, 'error'],
])('failing only while requests are in flight, with isAtomic %s, gives %s', async (isAtomic, reason, outcome) => {
  let inFlight = 0;
  const { time, checks, last } = checking({ it: { state: () => inFlight === 0, isAtomic } });
  const gate = new IdleGate();
  const stop = new AbortController();
  time.after(3000, () => stop.abort());
  for (const ms of [70, 110])
    void (async () => {
      while (!stop.signal.aborted)
        await gate.pass(async () => {
          inFlight++;
          await sleep(time, ms);
          inFlight--;
        });
    })();
  expect((await time.run(checks.duringLoad(gate, stop.signal)))?.what).toBe(reason);
  expect(last).toEqual({ it: outcome });
});
