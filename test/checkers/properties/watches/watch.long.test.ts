import { describe, expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { notesOf, watch } from '../../../../checkers/index.ts';
import {
  defaultWatchWithinMs,
  parseWatchMessage,
  type WatcherMessage,
} from '../../../../system-under-test/contract/watch.ts';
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
    f: 'subscribe',
    key: 'a',
    value: { watcher },
    result: { after },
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
  const promising = (guarantees: Value, after = 0): Step => ({
    ...subscribe(after),
    value: { watcher: 0, guarantees },
  });
  const takeAs = (watcher: number, ...result: Value[]): Step => ({ ...take(...result), value: { watcher } });
  const reset = { ended: 'reset' };
  const batch: Step = { f: 'batch', value: Object.entries({ a: 2, ab: 3 }), result: 2 };

  test('locates an event that a notification overtook, and reports it once', () => {
    expect(run(put(1), subscribe(0), take({ created: true }, { progress: 1 }), take(event(1))).details).toMatchObject({
      subscriptions: 1,
      events: 1,
      cancellations: 0,
      violations: { 'early-progress': 1 },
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
    ['was not read for 5000 ms after one', [...final, { ...overdue, from: overdue.from - 1 }]],
    ['pass', [...final, { ...take(), value: { watcher: 0, pause: true } }, overdue, take(event(2))]],
    ['pass', [...started, put(2, true), put(3, true), put(4, true), take(event(2, 4), event(3))]],
    ['at position 2, which is not after the requested start', [put(1), subscribe(50), put(2), take(event(2))]],
    ['for 1, which is before the requested start', [put(1), subscribe(50), take({ progress: 1 })]],
    ['no events were delivered', [put(1), promising({ duplicates: true }, 50), put(2), take(event(2))]],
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

  /** The puts of 1 and 2 both get position 1, and the watcher has received only the first. */
  const halfway = [put(1), subscribe(0), take(event(1), reset), put(2, 1), put(3)];
  const remove: Step = { f: 'delete', key: 'a', result: 1 };

  test.each<[string, Step[]]>([
    ['never received the put of 2 to a at position 1: it resumed there', [...halfway, subscribe(1), take(event(3))]],
    ['it resumed there', [...halfway, subscribe(1), take(reset), promising({ duplicates: true }, 1), take(event(3))]],
    ['pass', [...halfway, promising({ duplicates: true }, 1), take(event(1), event(1, 2), event(3))]],
    ['pass', [put(1), put(2, 1), put(3), subscribe(0), take(event(1), event(1, 2)), subscribe(1), take(event(3))]],
    ['those at index 0 and 6 both have 1', [...halfway, subscribe(1), take()]],
    ['whether watcher 1 missed a change', [...halfway, subscribe(1, 1), takeAs(1, event(3))]],
    [
      'whether watcher 0 missed a change',
      [...started, put(2, 1), put(3), { ...take(), type: 'info' }, subscribe(1), take(event(3))],
    ],
    ['cannot check the order', [put(1), put(2, 1), subscribe(0), take(event(1, 2), event(1))]],
    [
      'received the latest change of a',
      [put(1), put(2, 1), promising({ latestOnly: true }), take(event(1), { progress: 1 })],
    ],
    ['a new position for each delete', [remove, remove, subscribe(0), take(event(1, null), event(1, null))]],
  ])('shared positions: %s', (expected, steps) => expect(why(run(...steps))).toContain(expected));

  test('the concurrent writes of a group commit may share a position', () => {
    const group = [put(1), put(2, 1)].map((step): Call => ({ type: 'ok', ...step, from: 0, to: 1 }));
    const rest = [put(3), subscribe(0), take(event(1, 2), event(1)), subscribe(1, 1), takeAs(1, event(3))];
    const calls = rest.map((step, at): Call => ({ type: 'ok', ...step, from: 2 * at + 2, to: 2 * at + 3 }));
    expect(why(check([...group, ...calls]))).toBe('pass');
  });

  test.each<[string, Step[]]>([
    ['expected guarantees like', [put(1), promising('per-key'), take(event(1))]],
    ['found "duplicate"', [put(1), promising({ duplicate: true }), take(event(1), event(1))]],
    ['as the guarantee "withinMs", found 0', [put(1), promising({ withinMs: 0 }), take(event(1))]],
    ['expected the field "guarantees"', [...started, { ...subscribe(1), value: { watcher: 0, guarantee: {} } }]],
    ['"atomic" inside "guarantees"', [...started, { ...subscribe(1), value: { watcher: 0, atomic: false } }]],
    ['as the requested "after", found 0', [...started, { ...subscribe(1), value: { watcher: 0, after: 0 } }]],
    ['true or false as "pause"', [...started, { ...take(), value: { watcher: 0, pause: 'yes' } }]],
    ['expected the field "value"', [...started, put(2), take({ events: [{ position: 2, key: 'a', vaule: 2 }] })]],
    ['found "Value"', [...started, put(2), take(parseWatchMessage({ events: [{ position: 2, key: 'a', Value: 2 }] }))]],
    ['expected a message with', [...started, take({ created: false })]],
    ['but never the put of 2', [...started, put(2), put(3), take({ events: [], cancelled: false }), take(event(3))]],
    ['watcher 7 received messages, but had no open subscription', [...started, takeAs(7, event(1))]],
    ['had no open subscription', [...started, take(reset, event(1))]],
    ['watcher 1 received no event', [...started, subscribe(0, 1), takeAs(1)]],
    ['watcher 0 received no final write', [...final, { ...overdue, type: 'fail' }]],
    ['no watcher received a final write', final],
    ['it has no subscription', [...final, take(event(2)), { ...subscribe(0, 1), type: 'fail' }]],
  ])('unread input and missing evidence: %s', (expected, steps) => expect(why(run(...steps))).toContain(expected));

  test.each<[string, Step[]]>([
    ['no write is marked as final', started],
    ['whole feed did not reach its end', [...final, take(event(2)), subscribe(0), take(event(1))]],
    ['no watcher received the put of 2', [...started, put(2)]],
    ['unknown field "revision"', [...started, take({ progress: 1, revision: 1 })]],
    ['a write has no "result"', [...started, { f: 'put', key: 'a', value: 2 }, take(event(2))]],
    ['its messages were ignored', [...started, { ...take(), type: 'info' }, take(event(1))]],
    ['watcher 1 was not checked for a final write', [subscribe(0, 1), ...final, take(event(2))]],
    [
      'resumed in the middle of a batch',
      [
        batch,
        put(4),
        promising({ atomic: false }),
        take(event(2), reset),
        promising({ atomic: false }, 2),
        take(event(4)),
      ],
    ],
  ])('passes with the note: %s', (expected, steps) => {
    const finding = run(...steps);
    expect(why(finding)).toBe('pass');
    expect(notesOf(finding.details).join('\n')).toContain(expected);
  });

  test('a feed that delivers its final write passes without notes', () => {
    const finding = run(...final, take(event(2)));
    expect([why(finding), notesOf(finding.details)]).toEqual(['pass', []]);
  });
});
