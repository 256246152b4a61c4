import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { watch } from '../../../../checkers/index.ts';
import { defaultWatchWithinMs, type WatcherMessage } from '../../../../system-under-test/contract/watch.ts';
import type { Random } from '../../linearizability/random.ts';
import { sweep } from '../../sweep.ts';
import { checkEvents, kindsOf } from '../check-helpers.ts';
import { forSeeds, lines } from '../simulated/simulator.ts';
import { allGuarantees, type Call, eventsOf, legalFeed, mutatedFeed, mutations } from '../simulated/watches.ts';
import { isLegal } from './oracle.ts';

const check = (calls: readonly Call[]) => checkEvents(watch(), eventsOf(calls));

test('never reports a legal feed or a prefix of its history, under any guarantees', () => {
  for (const guarantees of allGuarantees)
    forSeeds(sweep(10), (random) => {
      const events = eventsOf(legalFeed(random, guarantees, false).calls);
      for (const part of [events, events.slice(0, random.below(events.length))]) {
        const { verdict } = checkEvents(watch(), part);
        if (verdict.kind === 'violation') expect.fail(`${verdict.why}\n${lines(part)}`);
      }
    });
});

test.each(Object.entries(mutations))('reports "%s" unless the guarantees allow it', (name, { kind, isAllowed }) => {
  forSeeds(sweep(1), (random) => {
    for (const guarantees of allGuarantees.filter(({ resumable }) => resumable)) {
      const calls = mutatedFeed(random, guarantees, name);
      expect(kindsOf(check(calls)), lines(eventsOf(calls))).toEqual(isAllowed?.(guarantees) ? [] : [kind]);
    }
  });
});

/** Changes one random message, without regard to whether the result is legal. */
function perturbed(random: Random, calls: readonly Call[]): Call[] {
  const watches = calls.filter(({ f }) => f === 'watch');
  const call = random.pick(watches);
  const messages = call.result as readonly WatcherMessage[];
  const body = messages.filter((it) => 'events' in it || 'progress' in it);
  const at = random.below(body.length + 1);
  const [taken] = random.chance(0.6) ? body.splice(at, 1) : [];
  const position = random.below(20);
  const events = taken !== undefined && 'events' in taken ? taken.events : [];
  const added = random.pick<readonly WatcherMessage[]>([
    [],
    [{ events }],
    [{ events }, { events }],
    [{ events: events.slice(1) }],
    events.map((event) => ({ events: [event] })),
    [{ events }, { progress: position }],
    [{ events }, { events: [{ position, key: 'a2', value: null }] }],
  ]);
  const moved = (body as WatcherMessage[]).toSpliced(at + random.below(2), 0, ...added);
  const result = [...messages.filter((it) => 'created' in it), ...moved];
  result.push(...messages.filter((it) => 'ended' in it || 'cancelled' in it));
  return calls.map((it) => (it === call ? { ...call, result } : it));
}

test('agrees with a naive oracle', () => {
  const verdicts: boolean[] = [];
  forSeeds(sweep(400), (random) => {
    const guarantees = random.pick(allGuarantees);
    const calls = perturbed(random, legalFeed(random, guarantees, false).calls);
    const { verdict } = check(calls);
    verdicts.push(isLegal(calls, guarantees));
    if (verdicts.at(-1) === (verdict.kind === 'violation'))
      expect.fail(`${JSON.stringify(verdict)}\n${lines(eventsOf(calls))}`);
  });
  for (const legal of [true, false])
    expect(verdicts.filter((it) => it === legal).length).toBeGreaterThan(verdicts.length / 5);
});

describe('examples', () => {
  type Step = Partial<Call> & { readonly f: string };
  const put = (value: number, result: Value = value): Step => ({ f: 'put', key: 'a', value, result });
  const subscribe = (after: number | null, watcher = 0): Step => ({
    ...{ f: 'subscribe', key: 'a' },
    ...{ value: { watcher }, result: { after } },
  });
  const take = (...result: Value[]): Step => ({ f: 'watch', value: { watcher: 0 }, result });
  const event = (position: number, value: Value = position, key = 'a') => ({ events: [{ position, key, value }] });
  /** Steps run in sequence. The final phase begins at 2000 ms. */
  const run = (...steps: Step[]) => {
    let now = 0;
    return check(
      steps.map((step) => {
        now = step.from ?? now + 2;
        return { type: 'ok', ...step, from: now, to: now + 1 };
      }),
    );
  };
  const why = ({ verdict }: ReturnType<typeof run>) => (verdict.kind === 'pass' ? 'pass' : verdict.why);
  const started = [put(1), subscribe(0), take(event(1))];
  const final = [...started, { ...put(2), from: 2000 }];
  const overdue = { ...take(), from: 2001 + defaultWatchWithinMs };
  const batch: Step = { f: 'batch', value: Object.entries({ a: 2, ab: 3 }), result: 2 };

  test('locates an event that a notification overtook, and reports it once', () => {
    expect(run(put(1), subscribe(0), take({ created: true }, { progress: 1 }), take(event(1))).details).toMatchObject({
      ...{ subscriptions: 1, events: 1, cancellations: 0, violations: { 'early-progress': 1 } },
      anomalies: [
        { watcher: 0, subscribe: 2, watch: 6, message: 0, position: 1, write: 0, earlier: { watch: 4, message: 1 } },
      ],
    });
  });

  test.each<[string, Step[]]>([
    [
      'that skipped the put of 2 to a at position 2; the subscription ended',
      [...started, put(2), take({ progress: 2 })],
    ],
    ['but never the put of 2 to a', [...started, put(2, true), put(3, true), take(event(9, 3))]],
    ['but never the put of 1', [subscribe(null), take({ created: true }), put(1), put(2), take(event(2))]],
    ['a part of a batch without the put of 3 to ab', [...started, batch, take(event(2), { ended: 'closed' })]],
    ['its write failed', [...started, { f: 'put', key: 'a', value: 2, type: 'fail' }, take(event(2))]],
    ['its write had not been invoked yet', [...started, take(event(2)), put(2)]],
    ['outside the prefix', [...started, { ...put(2), key: 'b' }, take(event(2, 2, 'b'))]],
    ['no delete', [...started, { f: 'delete', key: 'a', result: false }, take(event(2, null))]],
    ['no delete', [...started, { f: 'delete', key: 'a', type: 'info' }, take(event(2, null), event(3, null))]],
    ['for 0, which is before the requested start', [put(1), subscribe(1), take({ progress: 0 })]],
    [`within ${defaultWatchWithinMs} ms`, [...final, overdue, take(event(2))]],
    ['pass', [...final, { ...overdue, from: overdue.from - 1 }]],
    ['pass', [...final, { ...take(), value: { watcher: 0, pause: true } }, overdue, take(event(2))]],
    ['pass', [...started, put(2, true), put(3, true), put(4, true), take(event(2, 4), event(3))]],
    ['pass', [put(1), subscribe(50), take({ progress: 1 }, event(1))]],
    ['pass', [...started, put(2), put(3), { f: 'watch', value: { watcher: 0 }, type: 'info' }, take(event(3))]],
    ['no events were delivered; 1 of 1 subscriptions ended with "404"', [put(1), subscribe(0), take({ ended: '404' })]],
    [
      'no final write; 1 of 1 subscriptions were cancelled with "x"',
      [...final, { ...overdue, result: [{ cancelled: 'x' }] }],
    ],
    ['no message shows that its subscription was established', [...final, subscribe(null), overdue]],
    ['no final write was acknowledged', [...started, { f: 'put', key: 'a', value: 2, type: 'info', from: 2000 }]],
    ['expected unique values', [...started, put(1, 2), take(event(2, 1))]],
    ['watch at index 6: expected a message with', [...started, take({ events: [{ key: 'a' }] })]],
  ])('%s', (expected, steps) => expect(why(run(...steps))).toContain(expected));
});
