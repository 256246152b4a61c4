import { expect, test } from 'vitest';
import { junitOf } from '../../../harness/campaign/ci/junit.ts';
import type { CampaignRecord } from '../../../harness/campaign/record.ts';
import { outcomesOf, resultsOf } from '../../../harness/campaign/results.ts';
import { isTolerable, shareOf, toleranceOf } from '../../../harness/campaign/tolerance.ts';
import { overviewOf } from '../../../harness/report/overview/overview.ts';
import { mostSevere } from '../../../harness/support/exit-codes.ts';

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
const undecided = { ...pass, verdict: 'undecided', headline: 'too few writes', isTolerable: true };

function campaign(others: object[], toleratedShare: number | undefined, passing: object = pass) {
  const runs = [...Array.from({ length: 9 }, () => passing), ...others].map((run, place) => ({ ...run, place }));
  const head = { version: 1, id: 'c', startedAt: pass.startedAt, command: [] };
  return { ...head, planned: runs.length, runs, toleratedShare } as never as CampaignRecord;
}

test.each([
  ['within the share', campaign([undecided], 0.1), 'pass', /^tolerated: 1 of 10 runs/],
  ['above the share', campaign([undecided], 0.09), 'undecided', /more than 9%/],
  ['of another workload', campaign([{ ...undecided, workload: 'lock' }], 0.5), 'undecided', /no run of lock passed/],
  ['with another fault', campaign([{ ...undecided, nemesis: 'kill,clock' }], 0.5), 'undecided', /with clock passed/],
  [
    'whose fault the passes skipped',
    campaign([undecided], 0.5, { ...pass, skippedFaults: [{ name: 'pause' }] }),
    'undecided',
    /with pause passed/,
  ],
  [
    'that did not recover',
    campaign([{ ...undecided, isTolerable: undefined }], 0.5),
    'undecided',
    /not have recovered/,
  ],
  ['beside an interrupted one', campaign([undecided, { ...pass, verdict: 'interrupted' }], 0.5), 'undecided', /^tol/],
  ['beside a violation', campaign([undecided, { ...pass, verdict: 'violation' }], 0.5), 'violation', /^tol/],
])('an undecided run %s', (_, record, verdict, line) => {
  expect([mostSevere(outcomesOf(record)), ...toleranceOf(record).lines]).toEqual([
    verdict,
    expect.stringMatching(line),
  ]);
});

test('by default, one undecided run decides', () => {
  expect(mostSevere(outcomesOf(campaign([undecided], undefined)))).toBe('undecided');
});

test('a tolerated run is skipped in JUnit, and is no problem', () => {
  const record = campaign([undecided], 0.1);
  const results = resultsOf({ store: 'store', record, overview: overviewOf(record.runs) });
  expect(results.problems).toEqual([]);
  expect(junitOf(results)).toMatch(/errors="0".*skipped="1"[\s\S]*<skipped message="too few writes"/);
});

test.each([
  [{ vacuity: [{ kind: 'enough-successes', ok: false }] }, true],
  [{ vacuity: [{ kind: 'recovered', ok: false }] }, false],
  [{ vacuity: [{ kind: 'progress', ok: false }] }, false],
  [{ findings: [{ needsNormalSpeed: true }] }, false],
])('%j is tolerable: %s', (verdict, expected) => {
  expect(isTolerable({ vacuity: [], findings: [], ...verdict } as never)).toBe(expected);
});

test('a share is a percentage or a fraction', () => {
  expect(['5%', '0.05', '2.5 %', '0'].map((text) => shareOf(text, '--x'))).toEqual([0.05, 0.05, 0.025, 0]);
  for (const text of ['5', '100%', '-1%', '', 'some']) expect(() => shareOf(text, '--x'), text).toThrow('such as 5%');
});
