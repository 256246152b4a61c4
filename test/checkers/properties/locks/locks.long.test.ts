import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Checker } from '../../../../checkers/checker.ts';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { definiteHoldOverlap } from '../../../../checkers/properties/locks/definite-hold.ts';
import { fencing } from '../../../../checkers/properties/locks/fencing.ts';
import { lostUpdates } from '../../../../checkers/properties/locks/lost-updates.ts';
import { tokenOrder } from '../../../../checkers/properties/locks/token-order.ts';
import type { Short } from '../../history/events.ts';
import { sweep } from '../../sweep.ts';
import { checkEvents, checkShorts, kindsOf, unlimited } from '../check-helpers.ts';
import { before, type Call, type Content, eventsOfCalls, layOut } from '../random-operations.ts';
import { type Flaw, simulateLeases } from './lease-simulation.ts';

/** Test events are 1 ms apart. */
const acquire = (process: number, owner: string, result: number | boolean, ttlMs = 1000): Short[] => [
  [process, 'invoke', 'acquire', { key: 'l', value: { owner, ttlMs } }],
  [process, 'ok', 'acquire', { key: 'l', value: { owner, ttlMs }, result }],
];
const release = (process: number, owner: string, token: number, result = true): Short[] => [
  [process, 'invoke', 'release', { key: 'l', value: { owner, token } }],
  [process, 'ok', 'release', { key: 'l', value: { owner, token }, result }],
];

/** An acquire whose response reports how long the lock is valid. */
const lease = (process: number, owner: string, validMs: number): Short[] => [
  [process, 'invoke', 'acquire', { key: 'l', value: { owner, ttlMs: 4 } }],
  [process, 'ok', 'acquire', { key: 'l', value: { owner, ttlMs: 4, validMs }, result: `${owner}@1` }],
];

test.each([
  [2, 'pass'],
  [9, 'violation'],
])('a lock reported as valid for %i ms is held for that long: %s', (validMs, verdict) => {
  const shorts = [...lease(0, 'a', validMs), ...lease(1, 'b', validMs)];
  expect(checkShorts(definiteHoldOverlap(), shorts).verdict.kind).toBe(verdict);
});

const update = (process: number, n: number, type: 'ok' | 'info' = 'ok'): Short[] => [
  [process, 'invoke', 'write', { key: 'r', value: { n } }],
  [process, type, 'write', { key: 'r', value: { n } }],
];

test.each([
  ['each builds on the previous one', [...update(0, 1), ...update(1, 2)], 'pass'],
  ['two produce the same state', [...update(0, 1), ...update(1, 1)], 'violation'],
  ['one of them may not have happened', [...update(0, 1, 'info'), ...update(1, 1)], 'pass'],
])('updates where %s', (_, shorts, verdict) => {
  expect(checkShorts(lostUpdates(), shorts).verdict.kind).toBe(verdict);
});

describe('token order', () => {
  test.each<[name: string, shorts: Short[], verdict: string, kinds: string[]]>([
    ['tokens that grow', [...acquire(0, 'a', 1), ...acquire(1, 'b', 2)], 'pass', []],
    ['a token that goes back', [...acquire(0, 'a', 2), ...acquire(1, 'b', 1)], 'violation', ['token-back']],
    ['one token for two owners', [...acquire(0, 'a', 1), ...acquire(1, 'b', 1)], 'violation', ['token-twice']],
    ['the same grant reported twice', [...acquire(0, 'a', 1), ...acquire(0, 'a', 1)], 'pass', []],
    [
      'a token released and issued again',
      [...acquire(0, 'a', 1), ...release(0, 'a', 1), ...acquire(0, 'a', 1)],
      'violation',
      ['token-twice'],
    ],
    [
      'a token issued again without a release',
      [...acquire(0, 'a', 1), ...release(0, 'a', 1, false), ...acquire(0, 'a', 1)],
      'pass',
      [],
    ],
    [
      'overlapping acquires in any order',
      [
        [0, 'invoke', 'acquire', { value: { owner: 'a' } }],
        [1, 'invoke', 'acquire', { value: { owner: 'b' } }],
        [0, 'ok', 'acquire', { result: 2 }],
        [1, 'ok', 'acquire', { result: 1 }],
      ],
      'pass',
      [],
    ],
    [
      'refusals and indeterminate acquires are ignored',
      [
        ...acquire(0, 'a', 2),
        ...acquire(1, 'b', false),
        [1, 'invoke', 'acquire', { key: 'l' }],
        [1, 'info', 'acquire', { key: 'l' }],
      ],
      'pass',
      [],
    ],
    [
      'another lock is checked independently',
      [...acquire(0, 'a', 2), [1, 'invoke', 'acquire', { key: 'm' }], [1, 'ok', 'acquire', { key: 'm', result: 1 }]],
      'pass',
      [],
    ],
    [
      'decimal strings beyond 2^53',
      [
        [0, 'invoke', 'acquire'],
        [0, 'ok', 'acquire', { result: '9007199254740993' }],
        [1, 'invoke', 'acquire'],
        [1, 'ok', 'acquire', { result: '9007199254740992' }],
      ],
      'violation',
      ['token-back'],
    ],
    [
      'a release that overlaps the second acquire: possibly one grant reported twice',
      [
        ...acquire(0, 'a', 1),
        [1, 'invoke', 'acquire', { key: 'l', value: { owner: 'a' } }],
        ...release(0, 'a', 1),
        [1, 'ok', 'acquire', { key: 'l', result: 1 }],
      ],
      'pass',
      [],
    ],
    [
      'a release that started before the grant completed is ignored',
      [
        [0, 'invoke', 'acquire', { key: 'l', value: { owner: 'a' } }],
        [1, 'invoke', 'release', { key: 'l', value: { owner: 'a', token: 1 } }],
        [0, 'ok', 'acquire', { key: 'l', result: 1 }],
        [1, 'ok', 'release', { key: 'l', result: true }],
        ...acquire(0, 'a', 1),
      ],
      'pass',
      [],
    ],
    [
      'no token at all',
      [
        [0, 'invoke', 'acquire'],
        [0, 'ok', 'acquire'],
      ],
      'undecided',
      [],
    ],
  ])('%s', (_name, shorts, verdict, kinds) => {
    const finding = checkShorts(tokenOrder(), shorts);
    expect([finding.verdict.kind, kindsOf(finding)]).toEqual([verdict, kinds]);
  });

  test('the reason names the lock, the tokens and both grants', () => {
    expect(checkShorts(tokenOrder(), [...acquire(0, 'a', 2), ...acquire(1, 'b', 1)]).verdict).toEqual({
      kind: 'violation',
      why: 'the lock of key "l" issued token 1 after token 2',
      operations: [0, 2],
    });
  });

  test('agrees with the definition, grant by grant', () => {
    const outcome = fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info' as const);
    const key = fc.constantFrom('l', 'l', 'm');
    const owner = fc.constantFrom('a', 'a', 'b');
    const content: fc.Arbitrary<Content> = fc.oneof(
      {
        weight: 3,
        arbitrary: fc.record({
          f: fc.constant('acquire'),
          key,
          value: fc.record({ owner }),
          result: fc.oneof(fc.nat({ max: 2 }), fc.constant(false)),
          outcome,
        }),
      },
      {
        weight: 1,
        arbitrary: fc.record({
          f: fc.constant('release'),
          key,
          value: fc.record({ owner, token: fc.nat({ max: 2 }) }),
          result: fc.boolean(),
          outcome,
        }),
      },
    );
    const counts = { pass: 0, violation: 0, undecided: 0 };
    fc.assert(
      fc.property(layOut(content, 8), (calls) => {
        const finding = checkEvents(tokenOrder(), eventsOfCalls(calls));
        counts[finding.verdict.kind]++;
        expect(kindsOf(finding)).toEqual(tokenBreaches(calls));
      }),
      { seed: 21, numRuns: sweep(4000) },
    );
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(100);
  });
});

const ownerIn = (call: Call): string => (call.value as { readonly owner: string }).owner;

function tokenBreaches(calls: readonly Call[]): string[] {
  const kinds = new Set<string>();
  const grants = calls.filter(
    (call) => call.f === 'acquire' && call.outcome === 'ok' && typeof call.result === 'number',
  );
  for (const a of grants) {
    for (const b of grants) {
      if (a === b || a.key !== b.key) continue;
      if (before(a, b) && a.result! > b.result!) kinds.add('token-back');
      if (a.result !== b.result) continue;
      const given = calls.some(
        (r) =>
          r.f === 'release' &&
          r.outcome === 'ok' &&
          r.result === true &&
          r.key === a.key &&
          ownerIn(r) === ownerIn(a) &&
          (r.value as { readonly token: number }).token === a.result &&
          before(a, r) &&
          before(r, b),
      );
      if (ownerIn(a) !== ownerIn(b) || given) kinds.add('token-twice');
    }
  }
  return [...kinds].sort();
}

describe('definite holds', () => {
  const renew = (process: number, owner: string, token: number, result = true): Short[] => [
    [process, 'invoke', 'renew', { key: 'l', value: { owner, token } }],
    [process, 'ok', 'renew', { key: 'l', value: { owner, token }, result }],
  ];
  const plain = (process: number, f: 'acquire' | 'release', type: 'ok' | 'fail' | 'info' = 'ok'): Short[] => [
    [process, 'invoke', f],
    [process, type, f],
  ];
  const idle = (events: number): Short[] => Array.from({ length: events }, () => ['nemesis', 'info', 'wait']);
  /** Another owner holds the lock for a while, and then the first owner's renewal is granted. */
  const shared: Short[] = [
    ...idle(3),
    ...acquire(2, 'b', true, 2),
    ...idle(3),
    [1, 'invoke', 'renew', { key: 'l', value: { owner: 'a' } }],
    [1, 'ok', 'renew', { key: 'l', value: { owner: 'a' }, result: true }],
  ];
  test.each<[name: string, shorts: Short[], verdict: string]>([
    ['one after the other', [...acquire(0, 'a', 1), ...release(0, 'a', 1), ...acquire(1, 'b', 2)], 'pass'],
    ['two at once', [...acquire(0, 'a', 1), ...acquire(1, 'b', 2)], 'violation'],
    ['a lease that ran out', [...acquire(0, 'a', 1, 3), ...acquire(1, 'b', 2)], 'pass'],
    ['a lease that had 9 of 10 ms to run', [...acquire(0, 'a', 1, 10), ...idle(5), ...acquire(1, 'b', 2)], 'violation'],
    ['a grant within the margin', [...acquire(0, 'a', 1, 10), ...idle(6), ...acquire(1, 'b', 2)], 'pass'],
    ['a renewed lease', [...acquire(0, 'a', 1, 5), ...renew(0, 'a', 1), ...acquire(1, 'b', 2)], 'violation'],
    ['a renewal refused', [...acquire(0, 'a', 1, 5), ...renew(0, 'a', 1, false), ...acquire(1, 'b', 2)], 'pass'],
    [
      'revived after another had it',
      [...acquire(0, 'a', 1, 2), ...acquire(1, 'b', 2, 2), ...idle(3), ...renew(0, 'a', 1)],
      'violation',
    ],
    [
      'a release that had no effect',
      [...acquire(0, 'a', 1), ...release(0, 'a', 1, false), ...acquire(1, 'b', 2)],
      'pass',
    ],
    ['a release by another', [...acquire(0, 'a', 1), ...release(2, 'c', 9), ...acquire(1, 'b', 2)], 'violation'],
    [
      'a grant without a token, released with one',
      [...acquire(0, 'a', true), ...release(0, 'a', 7), ...acquire(1, 'b', true)],
      'pass',
    ],
    ['a refusal', [...acquire(0, 'a', 1), ...acquire(1, 'b', false)], 'pass'],
    ['plain mutex, two at once', [...plain(0, 'acquire'), ...plain(1, 'acquire')], 'violation'],
    ['plain mutex, released', [...plain(0, 'acquire'), ...plain(0, 'release'), ...plain(1, 'acquire')], 'pass'],
    [
      'plain mutex, perhaps released',
      [...plain(0, 'acquire'), ...plain(0, 'release', 'info'), ...plain(1, 'acquire')],
      'pass',
    ],
    [
      'plain mutex, surely not released',
      [...plain(0, 'acquire'), ...plain(0, 'release', 'fail'), ...plain(1, 'acquire')],
      'violation',
    ],
    ['plain mutex, perhaps granted', [...plain(0, 'acquire', 'info'), ...plain(1, 'acquire')], 'pass'],
    ['revived without a token', [...acquire(1, 'a', true, 2), ...shared], 'violation'],
    [
      'a renewal that may refer to an earlier acquire, granted late',
      [
        [0, 'invoke', 'acquire', { key: 'l', value: { owner: 'a', ttlMs: 2 } }],
        [0, 'info', 'acquire', { key: 'l' }],
        ...acquire(1, 'a', true, 2),
        ...shared,
      ],
      'pass',
    ],
    ['never granted', plain(0, 'acquire', 'fail'), 'undecided'],
  ])('%s', (_name, shorts, verdict) => {
    expect(checkShorts(definiteHoldOverlap(), shorts).verdict.kind).toBe(verdict);
  });

  test('a zero margin tolerates no overlap; without times, leases are undecided but a plain mutex is checked', () => {
    const within = [...acquire(0, 'a', 1, 10), ...idle(6), ...acquire(1, 'b', 2)];
    expect(checkShorts(definiteHoldOverlap({ margin: 0 }), within).verdict.kind).toBe('violation');
    const untimed = (shorts: readonly Short[]) =>
      definiteHoldOverlap().check(
        historyOf(shorts.map(([process, type, f, fields]) => ({ process, type, f, ...fields }))),
        unlimited,
      );
    expect(untimed(within).verdict).toMatchObject({
      kind: 'undecided',
      why: expect.stringContaining('requires reliable timestamps'),
    });
    expect(untimed([...plain(0, 'acquire'), ...plain(1, 'acquire')]).verdict.kind).toBe('violation');
  });

  test('agrees with the definition, hold by hold', () => {
    const outcome = fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info' as const);
    const ttlMs = fc.nat({ max: 14 });
    // Few distinct grants, so that most releases and renewals refer to an existing one.
    const grants = fc.constantFrom(['a', 0], ['a', 1], ['a', 2], ['b', 3], ['c', 4]) as fc.Arbitrary<[string, number]>;
    const acquired = fc
      .record({ grant: grants, ttlMs, isGranted: fc.constantFrom(true, true, false), outcome })
      .map(({ grant: [owner, token], ttlMs, isGranted, outcome }) => {
        return { f: 'acquire', value: { owner, ttlMs }, result: isGranted && token, outcome };
      });
    const used = fc
      .record({ f: fc.constantFrom('release', 'renew'), grant: grants, ttlMs, result: fc.boolean(), outcome })
      .map(({ grant: [owner, token], ttlMs, ...call }) => {
        const isTimed = call.f === 'renew' && ttlMs % 2 === 0;
        return { ...call, value: { owner, token, ...(isTimed ? { ttlMs } : {}) } };
      });
    const content: fc.Arbitrary<Content> = fc.oneof(acquired, used);
    const counts = { pass: 0, violation: 0, undecided: 0 };
    fc.assert(
      fc.property(fc.oneof(layOut(content, 8), layOut(content, 12, 1)), (calls) => {
        const finding = checkEvents(definiteHoldOverlap(), eventsOfCalls(calls));
        counts[finding.verdict.kind]++;
        expect((finding.details?.violations as Record<string, number> | undefined)?.overlap ?? 0).toBe(overlaps(calls));
      }),
      { seed: 22, numRuns: sweep(4000) },
    );
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(100);
  });
});

/**
 * Counts the holds that started during another owner's, by the definition. An event's index is its time in
 * milliseconds.
 */
function overlaps(calls: readonly Call[]): number {
  const grants = calls
    .filter((call) => call.f === 'acquire' && call.outcome === 'ok' && typeof call.result === 'number')
    .sort((a, b) => a.invoked - b.invoked)
    .filter((a, i, all) => all.findIndex((b) => b.result === a.result && ownerIn(b) === ownerIn(a)) === i);
  const holds = grants.map((grant) => {
    const mine = calls.filter(
      (call) =>
        call.f !== 'acquire' &&
        call.outcome !== 'fail' &&
        ownerIn(call) === ownerIn(grant) &&
        (call.value as { readonly token: number }).token === grant.result,
    );
    const leaseMs = (call: Call) => ((call.value as { ttlMs?: number }).ttlMs ?? leaseOf(grant)) * 0.9;
    const renewals = mine.filter((r) => r.f === 'renew' && r.outcome === 'ok' && r.result === true && before(grant, r));
    const releases = mine.filter(
      (r) => r.f === 'release' && !(r.outcome === 'ok' && r.result === false) && !before(r, grant),
    );
    // A release refused with "not the holder" still ends the hold, because its client gave the lock up.
    const givenUp = mine.filter(
      (r) => r.f === 'release' && r.outcome === 'ok' && r.result === false && !before(r, grant),
    );
    const leaseEnd = Math.max(...[grant, ...renewals].map((call) => call.invoked + leaseMs(call)));
    const end = Math.min(leaseEnd, ...[...releases, ...givenUp].map(({ invoked }) => invoked));
    return { owner: ownerIn(grant), from: grant.completed, end };
  });
  const real = holds.filter(({ from, end }) => from < end);
  return real.filter((b) => real.some((a) => a.owner !== b.owner && a.from < b.from && b.from < a.end)).length;
}

const leaseOf = ({ value }: Call): number => (value as { readonly ttlMs: number }).ttlMs;

describe('a simulated lock server', () => {
  const seeds = sweep(300);
  const lived = (seed: number, flaw: Flaw) => simulateLeases({ seed, flaw, tokens: true, clients: 4, cycles: 6 });

  /** The required detection rate is a third of the observed one, because these flaws need a paused client. */
  test.each<[flaw: Flaw, checker: Checker, share: number]>([
    ['renew-after-expiry', definiteHoldOverlap(), 0.03],
    ['no-fencing', fencing({ parts: ['updates'] }), 0.04],
    ['fence-on-write-only', fencing({ parts: ['updates'] }), 0.014],
  ])('with %s is caught (%#)', (flaw, checker, share) => {
    let caught = 0;
    for (let seed = 0; seed < seeds; seed++) {
      if (checkEvents(checker, lived(seed, flaw)).verdict.kind === 'violation') caught++;
    }
    expect(caught).toBeGreaterThan(share * seeds);
  });
});
