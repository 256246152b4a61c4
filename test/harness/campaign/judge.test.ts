import { expect, test } from 'vitest';
import { judgeCampaign } from '../../../harness/campaign/judge.ts';
import type { CampaignRecord } from '../../../harness/campaign/record/record.ts';
import { resultsOf } from '../../../harness/campaign/summary/ci-results.ts';
import { junitOf } from '../../../harness/report/ci/junit.ts';
import { overviewOf } from '../../../harness/report/overview/overview.ts';
import { type DoubtKind, doubt } from '../../../harness/store/doubts.ts';
import { shareOf } from '../../../harness/support/units.ts';

const pass = {
  id: 'a/b',
  system: 'db',
  workload: 'set',
  nemesis: 'kill,pause',
  environment: 'local',
  bugs: [],
  seed: 1,
  startedAt: '2027-01-01T00:00:00.000Z',
  verdict: 'pass',
  headline: '',
  kind: '',
  operations: 1,
  command: [],
};
const withDoubt = (kind: DoubtKind) => ({
  ...pass,
  verdict: 'undecided',
  headline: 'too few writes',
  doubts: [doubt(kind, 'why')],
});
const undecided = withDoubt('few-operations');

function campaign(others: object[], toleratedShare: number | undefined, passing: object = pass) {
  const runs = [...Array.from({ length: 9 }, () => passing), ...others].map((run, place) => ({ ...run, place }));
  const head = { version: 2, id: 'c', startedAt: pass.startedAt, command: [] };
  return { ...head, planned: runs.length, runs, toleratedShare } as never as CampaignRecord;
}

test.each([
  ['within the share', campaign([undecided], 0.1), 'pass', /^tolerated: 1 of 10 runs/],
  ['above the share', campaign([undecided], 0.09), 'undecided', /more than 9%/],
  ['of another workload', campaign([{ ...undecided, workload: 'lock' }], 0.5), 'undecided', /runs of lock passed/],
  ['with another fault', campaign([{ ...undecided, nemesis: 'kill,clock' }], 0.5), 'undecided', /with clock passed/],
  [
    'whose fault the passes skipped',
    campaign([undecided], 0.5, { ...pass, skippedFaults: [{ name: 'pause' }] }),
    'undecided',
    /with pause passed/,
  ],
  ['that did not recover', campaign([withDoubt('no-recovery')], 0.5), 'undecided', /looked wrong/],
  ['whose fault missed', campaign([withDoubt('missed-fault')], 0.5), 'undecided', /no evidence/],
  [
    'with another option',
    campaign([{ ...undecided, setup: { 'option mode': 'b' } }], 0.5),
    'undecided',
    /same options/,
  ],
  ['of another file', campaign([{ ...undecided, setup: { system: 'b.yaml' } }], 0.5), 'undecided', /same options/],
  ['with another variant', campaign([{ ...undecided, nemesis: 'kill:all' }], 0.5), 'undecided', /with kill:all passed/],
  ['that an accepted crash cut short', campaign([withDoubt('cut-short')], undefined), 'pass', /^tol/],
  [
    'that was cut short, and alone has its fault',
    campaign([{ ...withDoubt('cut-short'), nemesis: 'clock' }], undefined),
    'undecided',
    /with clock passed/,
  ],
  ['beside an interrupted one', campaign([undecided, { ...pass, verdict: 'interrupted' }], 0.5), 'undecided', /^tol/],
  ['beside a violation', campaign([undecided, { ...pass, verdict: 'violation' }], 0.5), 'violation', /^tol/],
])('an undecided run %s', (_, record, verdict, line) => {
  const judged = judgeCampaign(record);
  expect([judged.verdict, judged.lines[0]]).toEqual([verdict, expect.stringMatching(line)]);
});

test('by default, one undecided run decides', () => {
  expect(judgeCampaign(campaign([undecided], undefined)).verdict).toBe('undecided');
});

test('a tolerated run is skipped in JUnit, and is no problem', () => {
  const record = campaign([undecided], 0.1);
  const results = resultsOf({ store: 'store', record, overview: overviewOf(record.runs) });
  expect(results.problems).toEqual([]);
  expect(junitOf(results)).toMatch(/errors="0".*skipped="1"[\s\S]*<skipped message="thin: too few writes"/);
});

test('a suspect comes first among the problems, and JUnit has its class and kind', () => {
  const record = campaign([withDoubt('missed-fault'), withDoubt('no-recovery')], undefined);
  const results = resultsOf({ store: 'store', record, overview: overviewOf(record.runs) });
  expect(results.problems.map(({ title }) => title.split(':')[0])).toEqual(['suspect', 'undecided']);
  expect(junitOf(results)).toMatch(/type="undecided" message="suspect: [^>]*>.*\nsuspect \(no-recovery\): why/);
});

test('a share is a percentage or a fraction', () => {
  expect(['5%', '0.05', '2.5 %', '0'].map((text) => shareOf(text, '--x'))).toEqual([0.05, 0.05, 0.025, 0]);
  for (const text of ['5', '100%', '-1%', '', 'some']) expect(() => shareOf(text, '--x'), text).toThrow('such as 5%');
});

test('a search that has omitted its blind faults cannot pass', () => {
  const verdictWith = (blind: { name: string; reason: string; remedy: string }[]) =>
    judgeCampaign({ ...campaign([], undefined, pass), scope: { allowed: {}, excluded: [], blind } }).verdict;
  expect(verdictWith([])).toBe('pass');
  expect(verdictWith([{ name: 'kill', reason: 'why', remedy: 'how' }])).toBe('undecided');
});

test.each([
  ['whose workload and faults have passed', undecided, 'pass'],
  ['whose option has not passed', { ...undecided, setup: { 'option mode': 'b' } }, 'undecided'],
  ['whose size has not passed', { ...undecided, nodes: 4 }, 'undecided'],
  ['that the end of the search hurried', { ...undecided, nemesis: 'clock', isHurried: true }, 'pass'],
  ['that looked wrong on a busy machine', { ...withDoubt('overload'), isHurried: true }, 'undecided'],
  ['whose pause has passed with another workload', { ...undecided, workload: 'lock' }, 'pass'],
  ['whose workload has not passed', { ...undecided, workload: 'queue' }, 'undecided'],
  ['whose workload has not passed under partitions', { ...undecided, nemesis: 'partition' }, 'undecided'],
  ['whose fault has not passed', { ...undecided, nemesis: 'kill,clock' }, 'undecided'],
  ['whose fault missed', withDoubt('missed-fault'), 'undecided'],
  ['that did not recover', withDoubt('no-recovery'), 'undecided'],
])('in a search, an undecided run %s', (_, run, verdict) => {
  const others = [{ ...pass, workload: 'lock', nemesis: 'partition,kill' }, run];
  expect(judgeCampaign({ ...campaign(others, undefined), scope: { allowed: {}, excluded: [] } }).verdict).toBe(verdict);
});

test('a search does not pass if a workload was thin beside each main one', () => {
  const checked = { guarantees: [], operations: 1 };
  const beside = (result: object) => ({ ...pass, companions: [{ workload: 'bank', why: '', checked, ...result }] });
  const verdictWith = (others: object[]) =>
    judgeCampaign({ ...campaign(others, undefined), scope: { allowed: {}, excluded: [] } }).verdict;
  const thin = beside({ verdict: 'undecided', doubts: undecided.doubts });
  expect(verdictWith([thin, thin])).toBe('undecided');
  expect(verdictWith([{ ...thin, nemesis: 'random-walk,kill' }])).toBe('pass');
  expect(verdictWith([thin, beside({ verdict: 'pass' })])).toBe('pass');
});
