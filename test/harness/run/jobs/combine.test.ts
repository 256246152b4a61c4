/** Properties of the verdict on several runs, through the functions that the commands call. */

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { judgeCampaign } from '../../../../harness/campaign/judge.ts';
import type { SeedsRecord } from '../../../../harness/extensions/simulation/seeds/seeds-record.ts';
import {
  addReport,
  judgeSeeds,
  noTotals,
  totalsSchema,
} from '../../../../harness/extensions/simulation/seeds/totals.ts';
import type { SoakRecord } from '../../../../harness/extensions/simulation/soak/record.ts';
import { doubtsAfterAccepting, doubtsCausedBy } from '../../../../harness/findings/kept/accepted-doubts.ts';
import { doubtsOfReplay, judgeReplays } from '../../../../harness/findings/replay/judge-replays.ts';
import { patternOf } from '../../../../harness/findings/replay/same-violation.ts';
import { type Doubt, type DoubtKind, doubt, doubtKinds, doubtRules } from '../../../../harness/store/doubts.ts';
import { migrate } from '../../../../harness/store/migrate.ts';
import { summarise } from '../../../../harness/store/run-summary.ts';
import { sampleRun } from '../../store/sample-run.ts';

const kindsOf = (wanted: string) => doubtKinds.filter((kind) => doubtRules[kind].class === wanted);
const doubtAmong = (kinds: DoubtKind[]) => fc.constantFrom(...kinds).map((kind) => doubt(kind, `some ${kind}`));
const anyDoubts = fc.array(doubtAmong(doubtKinds), { maxLength: 2 });
const withOne = (wanted: string) =>
  fc.tuple(doubtAmong(kindsOf(wanted)), anyDoubts).map(([one, others]) => [...others, one]);

/** Mostly passes and thin runs, so that the others alone would often pass. */
const otherRuns = fc.array(
  fc.oneof(
    { weight: 12, arbitrary: fc.constant<Doubt[]>([]) },
    { weight: 3, arbitrary: doubtAmong(kindsOf('thin')).map((one) => [one]) },
    { weight: 1, arbitrary: anyDoubts },
  ),
  { maxLength: 12 },
);

const verdictOf = (doubts: Doubt[]) => (doubts.length === 0 ? 'pass' : 'undecided');

function campaign(runs: Doubt[][], toleratedShare: number) {
  const head = { system: 'db', workload: 'set', nemesis: 'kill', environment: 'local', bugs: [] };
  const entries = runs.map((doubts, place) => ({ ...head, verdict: verdictOf(doubts), doubts, place }));
  return judgeCampaign({ planned: runs.length, runs: entries, toleratedShare } as never).verdict;
}

function seeds(runs: Doubt[][]) {
  const totals = noTotals();
  for (const doubts of runs) {
    const shown = { enough: doubts.length === 0 };
    addReport(totals, {
      verdict: verdictOf(doubts),
      doubts,
      shown,
      reached: {},
      events: 0,
      virtualSeconds: 0,
    } as never);
  }
  return judgeSeeds(totals, true).verdict;
}

/** The run that failed had the same doubts, which is the most lenient case. */
function replays(runs: Doubt[][], needed: number) {
  const failed = { successes: {}, checkers: [], absentFaults: [], doubts: runs.flat() };
  const records = (doubts: Doubt[]) => ({ record: {}, verdict: { findings: [], doubts } }) as never;
  return judgeReplays(
    runs.map((doubts) => doubtsOfReplay(records(doubts), failed)),
    needed,
  );
}

const share = fc.double({ min: 0, max: 0.99, noNaN: true });

/** Violations that end no service, and suspects with another message or of another kind. */
const unrelatedFindings = fc.array(
  fc.record({
    name: fc.constant('known'),
    kinds: fc.tuple(fc.constantFrom('error in log', 'stale read', 'no recovery', ...doubtKinds)),
    messages: fc.constant<string[]>(['another message']),
    needs: fc.constant<string[]>([]),
  }),
);
const acceptedViolation = fc.constantFrom(undefined, { kind: 'error in log' }, { kind: 'stale read' });

test('no added run, flag or unrelated accepted finding turns a suspect into a pass', () => {
  let passesWithout = 0;
  const inputs = [withOne('suspect'), otherRuns, share, unrelatedFindings, acceptedViolation, fc.nat(3)] as const;
  fc.assert(
    fc.property(...inputs, (doubts, others, toleratedShare, accepted, diagnosis, needed) => {
      const verdict = {
        verdict: 'undecided',
        doubts,
        diagnosis,
        coverage: [{ cause: 'overload' }],
        findings: [],
      } as never;
      const runs = [...others, doubtsAfterAccepting(verdict, accepted, []).doubts];
      expect([campaign(runs, toleratedShare), seeds(runs), replays(runs, needed)]).not.toContain('pass');
      // A campaign repeats a run that has this field, and the repetition replaces it.
      expect(summarise({ directory: '', reportPath: '', record: sampleRun({}), verdict }).overload).toBeUndefined();
      if (campaign(others, toleratedShare) === 'pass') passesWithout++;
    }),
    { numRuns: 2000 },
  );
  expect(passesWithout).toBeGreaterThan(500);
});

test('a blind run keeps a campaign and a simulation from passing', () => {
  fc.assert(
    fc.property(withOne('blind'), otherRuns, share, (doubts, others, toleratedShare) => {
      const runs = [doubts, ...others];
      expect([campaign(runs, toleratedShare), seeds(runs)]).not.toContain('pass');
    }),
  );
});

test('only clean replays count towards a fix', () => {
  const spoiled = fc.array(doubtAmong([...kindsOf('blind'), ...kindsOf('thin')]).map((one) => [one]));
  fc.assert(
    fc.property(spoiled, fc.nat(5), fc.nat(5), (others, clean, needed) => {
      const verdict = judgeReplays([...others, ...Array.from({ length: clean }, () => [])], needed);
      expect(verdict).toBe(clean >= needed ? 'pass' : 'undecided');
    }),
  );
});

test('an accepted suspect needs its kind, its message and its fault', () => {
  const suspect = doubt('needs-restart', 'n2 was restarted after 5 s');
  const kept = {
    name: 'known',
    kinds: [suspect.kind],
    messages: [patternOf('n1 was restarted after 7 s')],
    needs: ['disk'],
  };
  const left = (doubts: Doubt[], faults: string[]) =>
    doubtsAfterAccepting({ doubts, coverage: [] } as never, [kept as never], faults).doubts;
  expect(left([suspect], ['disk', 'kill'])).toEqual([]);
  expect(left([suspect], ['kill'])).toEqual([suspect]);
  for (const other of [{ ...suspect, what: 'n2 is gone' }, doubt('no-recovery', suspect.what)])
    expect(left([suspect, other], ['disk'])).toEqual([other]);
});

test('an accepted crash explains only the doubts that it has shown, after it, and supplies no coverage', () => {
  const diagnosis = { kind: 'node crashed', proof: { fromNs: 10e9 } };
  const verdictWith = (doubts: Doubt[], coverage: object[] = []) => ({ diagnosis, doubts, coverage }) as never;
  const left = (doubts: Doubt[], coverage: object[] = [], shown = ['no-recovery', 'outage', 'incomplete']) => {
    const finding = { name: 'known', kinds: [diagnosis.kind], doubts: shown, needs: [] } as never;
    return doubtsAfterAccepting(verdictWith(doubts, coverage), [finding], []).doubts.map(({ kind }) => kind);
  };
  const ofKeptRun = [doubt('no-recovery', ''), doubt('outage', '', { atNs: 2e9 }), doubt('missed-fault', '')];
  expect(doubtsCausedBy(['node crashed'], [verdictWith(ofKeptRun)])).toEqual(['no-recovery']);
  expect(doubtsCausedBy(['stale read'], [verdictWith(ofKeptRun)])).toEqual([]);
  expect(left([doubt('no-recovery', ''), doubt('unchecked', '')], [], [])).toEqual(['no-recovery', 'cut-short']);
  expect(left([doubt('no-recovery', ''), doubt('outage', '', { atNs: 10e9 }), doubt('incomplete', '')])).toEqual([]);
  expect(left([doubt('outage', '', { atNs: 2e9 }), doubt('unexplained-exit', ''), doubt('missed-fault', '')])).toEqual([
    'outage',
    'unexplained-exit',
    'missed-fault',
  ]);
  expect(left([doubt('untested-fault', '')])).toEqual(['cut-short']);
  expect(left([doubt('outage', '')], [{ kind: 'enough-successes', ok: false }])).toEqual(['cut-short']);
});

test('the seeds and totals of earlier releases keep their doubts', () => {
  const stored = { seeds: 9, failed: 0, undecided: 0, nondeterministic: 0, events: 0, virtualSeconds: 0, reached: {} };
  const verdictWith = (shown: object, safety = 'pass') => {
    const soak = { version: 1, totals: { ...stored, coverage: { recovered: 9, 'enough read': 9 } } };
    const totals = totalsSchema.parse((migrate('soak', soak, 'soak.json') as SoakRecord).totals);
    const seeds = { version: 1, reports: [{ verdict: 'undecided', why: '', safety, shown, reached: {} }] };
    addReport(totals, (migrate('seeds', seeds, 'seeds.json') as SeedsRecord).reports[0]!);
    return judgeSeeds(totals, true).verdict;
  };
  expect(verdictWith({ 'enough read': false })).toBe('pass');
  expect(verdictWith({ recovered: false })).toBe('undecided');
  expect(verdictWith({ 'enough read': false }, 'undecided')).toBe('undecided');
});
