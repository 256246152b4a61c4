import { expect, test } from 'vitest';
import { defineFault } from '../../../harness/config/define-fault.ts';
import type { FaultDefinition } from '../../../harness/config/fault-definition.ts';
import { faultIn } from '../../../harness/config/fault-in.ts';
import type { Evidence, Fault, Stage } from '../../../nemesis/fault.ts';
import { defaultFaultSettings } from '../../../nemesis/parse-nemesis.ts';
import { stream } from '../../../nemesis/random.ts';
import { FakeCluster } from '../../nemesis/fake-cluster.ts';
import { targetingContext } from '../../nemesis/targeting-context.ts';
import { VirtualTime } from '../../nemesis/virtual-time.ts';

/** Three nodes with a flag each, and a fault that sets it. */
function stage(given: Partial<FaultDefinition> = {}) {
  const time = new VirtualTime();
  const cluster = Object.assign(new FakeCluster(time, 3), {
    addressOf: (node: string) => ({ host: '127.0.0.1', port: Number(node.slice(1)) }),
  });
  const on = new Set<number>();
  const definition: FaultDefinition = {
    name: 'switched',
    summary: 'turns a switch',
    inject: ({ port }) => on.add(port),
    heal: ({ port }) => on.delete(port),
    holds: ({ port }) => on.has(port),
    ...given,
  };
  const make = (variant?: string): Fault => faultIn(defineFault(definition)).make(variant, defaultFaultSettings);
  const stage: Stage = { cluster, time, signal: new AbortController().signal };
  const target = { targetSet: 'minority', nodes: ['n1', 'n2'] };
  const inject = (): Promise<Evidence> => time.run(make().inject(stage, target));
  const heal = (): Promise<Evidence> => time.run(make().heal(stage, target));
  return { cluster, on, make, inject, heal };
}

test('evidence comes from observations before and after injection', async () => {
  const { on, inject, heal } = stage();
  expect(await inject()).toMatchObject({ proven: true, what: 'in effect: n1, n2' });
  expect([...on]).toEqual([1, 2]);
  expect(await inject()).toMatchObject({ proven: false, what: 'already in effect before injection: n1, n2' });
  expect(await heal()).toMatchObject({ proven: true, what: 'no longer in effect: n1, n2' });
  expect(on.size).toBe(0);
});

test.each<[string, Partial<FaultDefinition>, Partial<Evidence>]>([
  ['does nothing', { inject: () => 0 }, { proven: false, what: 'not in effect: n1, n2' }],
  [
    'always reports being in effect',
    { holds: () => true },
    { proven: false, what: 'already in effect before injection: n1, n2' },
  ],
  ['cannot be observed', { holds: () => undefined }, { proven: false, unmeasurable: true }],
])('a fault that %s proves nothing', async (_, given, evidence) => {
  expect(await stage(given).inject()).toMatchObject(evidence);
});

test('a call that hangs or throws an uncaught error fails only that call', async () => {
  let signal: AbortSignal | undefined;
  const endless = stage({
    inject: (_, context) => {
      signal = context.signal;
      return new Promise(() => undefined);
    },
  });
  await expect(endless.inject()).rejects.toThrow('timed out after 10 s');
  expect(signal!.aborted).toBe(true);
  const refused = stage({ inject: () => Promise.reject(new Error('refused')) });
  await expect(refused.inject()).rejects.toThrow('refused');
});

test('dead and paused nodes are skipped, and healed when they are back', async () => {
  const { cluster, on, inject, heal } = stage();
  await inject();
  await cluster.processes.pause('n1');
  expect(await heal()).toMatchObject({ proven: false, what: 'cannot be healed yet: n1' });
  expect([...on]).toEqual([1]);
  await cluster.processes.resume('n1');
  expect(await heal()).toMatchObject({ proven: true });
  expect(on.size).toBe(0);
  await cluster.processes.kill('n1');
  await cluster.processes.kill('n2');
  expect(await inject()).toMatchObject({ proven: false, unmeasurable: true, what: 'already down or paused: n1, n2' });
});

test('a fault targets its declared target sets, or that of its variant', () => {
  const { cluster, make } = stage({ strikes: ['one', 'all'] });
  const random = stream(1, 'whom');
  const context = targetingContext(cluster, random);
  const drawn = Array.from({ length: 20 }, () => make().aim(context) as { readonly targetSet: string });
  expect(new Set(drawn.map(({ targetSet }) => targetSet))).toEqual(new Set(['one', 'all']));
  expect(make('all').aim(context)).toEqual({ targetSet: 'all', nodes: ['n1', 'n2', 'n3'] });
  expect(make().aim({ ...context, running: [] })).toBeUndefined();
});

test('a fault needs real nodes', () => {
  const { cluster, make } = stage();
  expect(make().possible(cluster)).toBe(true);
  expect(make().possible(new FakeCluster(new VirtualTime(), 3))).toContain('simulated nodes');
});

const right = { name: 'right', summary: '', inject: () => 0, heal: () => 0, holds: () => true };
test.each([
  [{ ...right, name: 'Wrong' }, "defineFault, 'Wrong': 'name' must start with a letter"],
  [{ ...right, holds: undefined }, "defineFault, 'right': 'holds' must be a function that checks whether"],
  [{ ...right, strikes: 'some' }, "'strikes' must be one or more of one, minority"],
  [{ ...right, holdMs: [5, 1] }, "'holdMs' must be a range of milliseconds"],
])('an invalid definition is rejected with what was expected', (given, message) => {
  expect(() => defineFault(given as never)).toThrow(message);
});
