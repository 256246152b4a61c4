import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Checker } from '../../../../checkers/checker.ts';
import { properties } from '../../../../checkers/properties/catalogue.ts';
import { setFull } from '../../../../checkers/properties/sets/set-full.ts';
import { promisedBy, workloadsAsRun } from '../../../../harness/campaign/planning/promised.ts';
import { type CampaignRecord, readCampaigns } from '../../../../harness/campaign/record/record.ts';
import { resultsOf } from '../../../../harness/campaign/summary/ci-results.ts';
import { promisesBeforeSearch, promisesOf } from '../../../../harness/campaign/summary/promises.ts';
import { declaredSystem } from '../../../../harness/config/systems.ts';
import { junitOf } from '../../../../harness/report/ci/junit.ts';
import { overviewOf } from '../../../../harness/report/overview/overview.ts';
import { checkedIn, promisesOfChecker, withPromises } from '../../../../harness/run/verdict/promises.ts';
import { doubt } from '../../../../harness/store/doubts.ts';
import type { Finding } from '../../../../harness/store/run-record.ts';
import { sampleVerdict } from '../../store/sample-run.ts';
import { campaign, reached, run } from './records.ts';

const linesOf = (record: CampaignRecord): string[] =>
  promisesOf(record).map(({ state, promise, why }) => `${state}: ${promise}: ${why}`);

const survive = 'writes survive';
const breaking = { guarantees: [], broken: [survive], operations: 9 };
const promised = [{ system: 'db', promise: survive, workload: 'set' }];
const kept = { name: 'old', system: 'db', why: '', replays: 1, wallMs: 1, checked: breaking };

describe('a promise', () => {
  const calm = run({ nemesis: 'none', reached: { ...reached, faults: {} } });
  const crash = run({ verdict: 'violation', checked: { guarantees: [survive], broken: ['no crash'], operations: 9 } });
  const suspect = run({ verdict: 'undecided', checked: { ...breaking, broken: [], doubted: [survive] } });

  test.each([
    ['held', '2,400 operations, 18 faults', [run(), run(), calm]],
    ['broken', 'in 1 run', [run(), run({ verdict: 'violation', checked: breaking })]],
    ['broken', 'accepted as known: old', [run(), run({ accepted: ['old'], checked: breaking })]],
    ['not tested', 'suspect in 1 run', [run(), suspect]],
    ['not tested', 'no faults; use --nemesis all', [calm]],
    ['not tested', 'its runs proved too little', [run({ verdict: 'undecided' })]],
    ['not tested', 'first fix what is broken', [crash]],
    ['not tested', 'use --workload set', []],
  ])('is %s: %s', (state, why, runs) => {
    expect(linesOf(campaign(runs, { promised }))).toContain(`${state}: ${survive}: ${why}`);
  });

  test.each([
    [{ verdict: 'violation', state: 'recurred' }, 'in kept finding old'],
    [{ verdict: 'pass', state: 'accepted' }, 'accepted as known: old'],
  ] as const)('is broken by a kept finding: %j', (result, why) => {
    expect(linesOf(campaign([run()], { kept: [{ ...kept, ...result }] }))).toEqual([`broken: ${survive}: ${why}`]);
  });

  test('counts the faults of a shared cluster once', () => {
    const checked = { guarantees: [survive], broken: [], operations: 100 };
    const companion = { workload: 'deletes', verdict: 'pass' as const, why: '', doubts: [], situations: {}, checked };
    expect(linesOf(campaign([run({ place: 0, companions: [companion] })]))).toEqual([
      `held: ${survive}: 1,300 operations, 9 faults`,
    ]);
  });

  test('holds exactly if a run passed it under faults, and no run speaks against it', () => {
    const names = ['a', 'b', 'c'];
    const anyRun = fc.record({
      results: fc.tuple(...names.map(() => fc.constantFrom('passed', 'passed', 'absent', 'broken', 'doubted'))),
      isThin: fc.boolean(),
      isAccepted: fc.boolean(),
      kills: fc.nat(2),
    });
    const property = fc.property(fc.array(anyRun, { maxLength: 3 }), (drawn) => {
      const runs = drawn.map(({ results, isThin, isAccepted, kills }) => {
        const having = (result: string) => names.filter((_, at) => results[at] === result);
        const isBroken = results.includes('broken');
        const otherwise = isThin || results.includes('doubted') ? 'undecided' : 'pass';
        return run({
          verdict: isBroken && !isAccepted ? 'violation' : otherwise,
          ...(isBroken && isAccepted && { accepted: ['old'] }),
          reached: { ...reached, faults: { kill: kills } },
          checked: {
            guarantees: having('passed'),
            broken: having('broken'),
            doubted: having('doubted'),
            operations: 1,
          },
        });
      });
      const expected = names.map((name, at) => {
        const all = drawn.map(({ results }) => results[at]);
        const hasEvidence = drawn.some(
          ({ kills }, i) => all[i] === 'passed' && kills > 0 && runs[i]?.verdict === 'pass',
        );
        if (all.includes('broken')) return `${name} broken`;
        return `${name} ${hasEvidence && !all.includes('doubted') ? 'held' : 'not tested'}`;
      });
      const record = campaign(runs, { promised: names.map((promise) => ({ system: 'db', promise })) });
      expect(
        promisesOf(record)
          .map(({ promise, state }) => `${promise} ${state}`)
          .sort(),
      ).toEqual(expected);
    });
    fc.assert(property, { seed: 1, numRuns: 500 });
  });
});

test('JUnit has a case for each promise, which only a new violation fails', () => {
  const runs = [
    run({ accepted: ['old'], checked: { guarantees: ['a'], broken: ['b'], operations: 5 } }),
    run({ verdict: 'violation', checked: { guarantees: ['d'], broken: ['c'], operations: 5 } }),
  ];
  const xml = junitOf(resultsOf({ store: 'store', record: campaign(runs), overview: overviewOf(runs) }));
  const cases = xml.matchAll(/classname="db.promises" name="(\w)"[^>]*><([\w-]+)/g);
  expect(Object.fromEntries(Array.from(cases, ([, name, element]) => [name, element]))).toEqual({
    a: 'system-out',
    b: 'skipped',
    c: 'failure',
    d: 'skipped',
  });
});

describe('a record of an earlier version', () => {
  test('does not claim a promise that its violation may have broken', () => {
    const checked = { guarantees: ['linearizability'], operations: 10 };
    expect(linesOf(campaign([run({ checked }), run({ checked, verdict: 'violation', kind: 'stale read' })]))).toEqual([
      'broken: no stale read: in 1 run',
      'not tested: linearizability: may be broken; repeat the campaign',
    ]);
  });

  test.each(['campaign-23b536e', 'campaign-e46dd270'])('%s shows its violation', async (name) => {
    const [record] = await readCampaigns(join(import.meta.dirname, '../../../testdata/stores', name, 'store'));
    expect(promisesOf(record!).filter(({ state }) => state === 'broken')).toHaveLength(1);
  });
});

describe('a checker', () => {
  const finding = (changes: Partial<Finding>): Finding => ({
    checker: 'set-full',
    verdict: 'violation',
    why: '',
    operations: [],
    ...changes,
  });
  const checkedWith = (one: Finding, checker: Checker) =>
    checkedIn(withPromises(sampleVerdict({ findings: [one] }), new Map([[checker.name, checker]])), 1);

  test.each([...properties])('%s has promises that fit a line', (_, { checker }) => {
    expect(promisesOfChecker(checker).filter(({ length }) => length > 33)).toEqual([]);
  });

  test.each([
    ['stale', 'reads see the latest write'],
    ['lost', 'acknowledged writes survive'],
  ])('breaks only the promise of its violation: %s', (kind, promise) => {
    const checked = checkedWith(finding({ details: { violations: { [kind]: 2 } } }), setFull());
    expect(checked).toMatchObject({ guarantees: [], broken: [promise] });
  });

  test('that declares no promise has one for each kind of violation, or else its name', () => {
    const own = { name: 'totals add up', check: setFull().check };
    const violations = { lost: { kind: 'lost write', headline: '', what: '' } };
    expect([own, { ...own, traits: { violations } }].map(promisesOfChecker)).toEqual([
      ['totals add up'],
      ['no lost write'],
    ]);
  });

  test('of invariants has a promise for each', () => {
    const invariants = [
      { name: 'a', verdict: 'pass' },
      { name: 'b', verdict: 'violation' },
    ];
    const checker = { name: 'invariants', check: setFull().check };
    expect(checkedWith(finding({ checker: 'invariants', details: { invariants } }), checker).broken).toEqual(['b']);
  });

  test.each([
    [0, []],
    [3, ['no update under a lock is lost']],
  ])('of lost updates, with %i updates, shows %j', (updates, expected) => {
    const one = finding({ checker: 'lost-updates', verdict: 'pass', details: { updates } });
    expect(checkedWith(one, properties.get('lost-updates')!.checker).guarantees).toEqual(expected);
  });

  test.each([
    ['convergent', { compared: 1, successions: 0 }, 'a write that followed others wins'],
    ['convergent', { compared: 0, successions: 1 }, 'replicas converge'],
    ['siblings', { compared: 1, siblings: 0 }, 'concurrent writes are all kept'],
    ['deleted-keys', { kept: 0 }, 'acknowledged writes survive'],
  ])('of %s that passes with %j shows all promises but: %s', (name, details, untested) => {
    const { checker } = properties.get(name)!;
    const { guarantees } = checkedWith(finding({ checker: name, verdict: 'pass', details }), checker);
    expect(promisesOfChecker(checker).filter((promise) => !guarantees.includes(promise))).toEqual([untested]);
  });

  test('of the nodes breaks a promise too, and a suspect casts doubt on one', () => {
    const findings = [finding({ checker: 'nodes stayed up' })];
    expect(checkedIn({ findings, doubts: [doubt('outage', '')] }, 1)).toMatchObject({
      broken: ['nodes do not crash'],
      doubted: ['the system recovers in time'],
    });
  });
});

test("a system's promises follow from its fields, and one that the search omits has its remedy", () => {
  const system = { ...declaredSystem('raft-kv'), reads: 'eventual' as const, isolation: 'serializable' as const };
  const all = promisedBy(system, workloadsAsRun(system, ['set', 'deletes', 'append']));
  const lines = promisesBeforeSearch(all, ['set', 'append']).map(({ promise, why }) => `${promise}: ${why}`);
  expect(lines).toEqual(
    expect.arrayContaining([
      'acknowledged writes survive: by the workload set',
      'deleted keys stay deleted: use --workload deletes',
      'isolation is serializable: by the workload append',
      'nodes do not crash: checked in every run',
    ]),
  );
  expect(lines.join()).not.toContain('reads see the latest write');
});
