import fc from 'fast-check';
import { expect, test } from 'vitest';
import { mergeCampaignRecords } from '../../../../../harness/campaign/merge/merge-records.ts';
import type { CampaignRecord } from '../../../../../harness/campaign/record/record.ts';
import {
  CrashSearch,
  type SearchRun,
  type SearchSettings,
} from '../../../../../harness/extensions/crash-points/search/choose-runs.ts';
import { conclusionOfSearch } from '../../../../../harness/extensions/crash-points/search/output.ts';
import { resultOfSearch } from '../../../../../harness/extensions/crash-points/search/result.ts';
import { defaults } from '../../../../../harness/run/plan.ts';
import type { ObservedPoint } from '../../../../../harness/store/crash-record.ts';

const point = (phase: string, step: string, count = 1): ObservedPoint => ({
  phase,
  step,
  count,
  moment: 'before',
  occurrence: Math.min(2, count),
  losses: step.startsWith('sync') ? ['lose-all'] : [],
});

const observed = [
  point('start', 'write to meta'),
  point('load', 'sync of log', 500),
  ...['creation of a', 'write to a', 'rename of a', 'creation of b', 'write to b'].map((step) =>
    point('load', step, 3),
  ),
];

const outcomes = {
  pass: { verdict: 'pass', kind: '', crash: {} },
  undecided: { verdict: 'undecided', kind: '', crash: {} },
  error: { verdict: 'error', kind: 'error', crash: {} },
  missed: { verdict: 'undecided', kind: '', crash: { isMissed: true } },
  lost: { verdict: 'violation', kind: 'lost write', crash: { followsCrash: true } },
  lostLater: { verdict: 'violation', kind: 'lost write', crash: { followsCrash: true, followsRecovery: true } },
  down: { verdict: 'violation', kind: 'failed restart', crash: { followsCrash: true } },
  neverUp: { verdict: 'violation', kind: 'failed first start', crash: { followsCrash: true, error: 'meta is empty' } },
} as const;
type Behavior = (test: string, attempt: number) => keyof typeof outcomes | false;

/** Drives a search with invented results. */
function search(behave: Behavior, settings: Partial<SearchSettings> = {}, { points = observed, batches = 99 } = {}) {
  const observation = { ...defaults, workload: 'set', at: 'list', seed: 1, bugs: [], options: {} };
  const { shard = { index: 1, of: 1 } } = settings;
  const common = { observation, shard, isCluster: false, occurrences: 0, filter: undefined, accept: [] };
  const running = new CrashSearch({ ...common, faults: ['kill', 'power'], ...settings });
  const done: SearchRun[] = [];
  const expected = new Set<string>();
  for (let batch = 0; batch < batches && running.record.finished.length === 0; batch++)
    for (const { request, test: name, attempt } of running.next(done)) {
      const outcome = outcomes[behave(name, attempt) || 'pass'];
      const id = `${shard.index}-${done.length}`;
      const error = outcome === outcomes.down && { error: `12:00:${id} cannot read /tmp/x${id}/log-${done.length}` };
      const crash = { at: request.at!, test: name, ...outcome.crash, ...error };
      const run = {
        ...request,
        ...outcome,
        id,
        crash,
        repetition: attempt,
        bugs: [],
        startedAt: '',
        headline: 'why',
        operations: 1,
        command: [],
      };
      const seen = name === 'list' ? points : [point('recovery', 'truncation of log')];
      const declared = name.includes(' of b') ? [`only ${done.length} reads`] : [];
      done.push({ run, summary: { declared, crash: { at: crash.at, crashes: [], points: seen } } });
      for (const one of running.expectedAfter(done.at(-1)!)) expected.add(one);
    }
  const record: CampaignRecord = {
    version: 2,
    id: 'search',
    startedAt: '2026-01-01',
    command: [],
    planned: done.length,
    runs: done.map(({ run }) => run),
    crash: running.record,
    ...(shard.of > 1 && { sharding: { of: shard.of, here: [shard.index], plan: 'plan', planned: 0 } }),
  };
  return { record, expected, tests: done.map(({ run }) => run.crash!.test), ...resultOfSearch(record) };
}

test('tests rare points first, and then those of recovery', () => {
  const { tests, why } = search(() => false);
  expect(tests[2]).toBe('kill at start: before the write to meta');
  expect(tests.slice(-2)).toEqual([
    'power at load: before the sync of log #2',
    'kill at load: before the sync of log #2 then recovery: before the truncation of log',
  ]);
  expect(why).toBe('no violation; 8 of 8 crash points tested');
});

test('expects the runs that its results will add', () => {
  const { expected, tests } = search((name) => (/rename/.test(name) && 'missed') || (/meta/.test(name) && 'neverUp'));
  const planned = search(() => false).tests.filter((name) => !name.includes('recovery'));
  expect([expected.size, tests.length - planned.length]).toEqual([3, 3]);
});

test('in a cluster, crashes each point alone and with all nodes', () => {
  const { tests } = search(() => false, { isCluster: true, filter: 'sync' });
  expect(tests.map((one) => one.split(' ')[0])).toEqual(['list', 'list', 'kill', 'kill:all', 'power', 'power:all']);
});

test('lets a minority restart late only at the steady sync of the leader, also in a retry', () => {
  const points = ['leader', 'follower'].flatMap((on) =>
    [point('load', 'sync of log', 500), point('load', 'sync of a', 3)].map((one) => ({ ...one, on })),
  );
  const lateRuns = (settings: Partial<SearchSettings>) =>
    search(
      (name, attempt) => /late/.test(name) && attempt === 1 && 'missed',
      { isCluster: true, ...settings },
      { points },
    )
      .record.runs.map(({ nemesis, crash }) => `${nemesis} ${crash!.at}`)
      .filter((text) => /late/.test(text));
  expect(lateRuns({ toleratesMinority: true })).toEqual(
    Array(2).fill('power:all load on leader: before the sync of log #2 then a minority restarts late'),
  );
  expect(lateRuns({ toleratesMinority: false })).toEqual([]);
  expect(lateRuns({ toleratesMinority: true, faults: ['kill'] })).toEqual([]);
});

test('reports and repeats each cause once, the most severe first', () => {
  const { findings, tests } = search(
    (name) =>
      (/(write to|rename of) a|write to b/.test(name) && 'lost') ||
      (/creation of a|recovery/.test(name) && 'down') ||
      (/meta/.test(name) && 'neverUp'),
  );
  expect(findings.map(({ title, points }) => [title, points.length])).toEqual([
    ['lost write in load, at a', 2],
    ['lost write in load, at b', 1],
    ['failed restart: cannot read log-*', 2],
    ['failed first start: meta is empty', 1],
  ]);
  const ofPoints = tests.filter((name) => name !== 'list');
  expect(ofPoints.length - new Set(ofPoints).size).toBe(4);
});

test.each([
  ['down', 'undecided'],
  ['lost', 'violation'],
] as const)('an outcome %s that does not repeat is %s', (outcome, verdict) => {
  const result = search((name, attempt) => /rename/.test(name) && attempt === 1 && outcome);
  expect(result.verdict).toBe(verdict);
  expect(result.findings[0]!.explanation.at(-1)).toMatch(/1 of 3 runs/);
});

test('does not retry a missed point at its first occurrence, which may be harmless', () => {
  const { record, points } = search((name) => /rename/.test(name) && 'missed');
  const attempts = record.runs.map(({ crash }) => crash!.at).filter((at) => /rename/.test(at));
  expect(attempts).toEqual(Array(2).fill('load: before the rename of a #2'));
  expect(points.filter(({ status }) => status === 'did not recur')).toHaveLength(1);
});

test('states its assumptions, and the declared behavior of its tests', () => {
  const { notes } = search(() => false);
  expect(notes.join()).toMatch(/tested at one occurrence.*within 100 ms/);
  expect(notes).toContainEqual(expect.stringMatching(/^in 1 run: only \d+ reads$/));
});

test('notes a rotation that it saw only once', () => {
  const { notes } = search(() => false, {}, { points: [...observed, point('load', 'rename of c')] });
  expect(notes.join()).toMatch(/rename of c occurred only once/);
});

test('a loss under steady load accounts for those elsewhere', () => {
  const { findings } = search((name) => name !== 'list' && 'lost');
  expect(findings.map(({ title }) => title)).toEqual(['lost write after a kill under steady load']);
  expect(findings[0]!.points[0]).toMatch(/^load/);
});

test('losses after a recovery are one finding, beside one at a point', () => {
  const points = [point('start', 'sync of meta'), ...observed, point('load', 'sync of b', 3)];
  const { findings } = search(
    (name) => (name.startsWith('power') && 'lostLater') || (/rename of a/.test(name) && 'lost'),
    {},
    { points },
  );
  expect(findings.map(({ title, points }) => [title, points.length]).sort()).toEqual([
    ['lost write after a recovery and another power loss', 3],
    ['lost write in load, at a', 1],
  ]);
});

test('cuts the power under steady load even if nothing is unsynced there', () => {
  const points = [point('load', 'write to log', 500), point('load', 'creation of log', 3)];
  const powerLosses = (settings = {}) =>
    search(() => false, settings, { points }).tests.filter((one) => /^power/.test(one));
  expect(powerLosses()).toEqual(['power at load: before the write to log #2']);
  expect(powerLosses({ faults: ['kill'] })).toEqual([]);
});

test('an accepted finding does not hide another one', () => {
  const behave: Behavior = (name) => (/rename/.test(name) && 'down') || (/meta/.test(name) && 'neverUp');
  expect(search(behave, { accept: ['failed first start'] }).why).toMatch(/^1 finding;/);
  const all = search(behave, { accept: ['failed first start', 'load: before the rename', 'typo'] });
  expect(all.verdict).toBe('pass');
  expect(all.notes).toContain("--accept 'typo' matches no finding");
});

test.each([
  ['was cut short', () => search(() => false, {}, { batches: 2 })],
  ['no file operation', () => search(() => false, {}, { points: observed.slice(0, 1) })],
  ['matches no crash point', () => search(() => false, { filter: 'snyc' })],
  ['matches no crash point', () => search(() => false, { filter: 'recovery: x' })],
  ['did not recur', () => search((name) => /load/.test(name) && 'missed')],
  ['no crash point was tested', () => search(() => 'undecided', {}, { points: [] })],
  ['the observation was undecided', () => search((name) => name === 'list' && 'undecided')],
])('is undecided: %s', (why, act) => {
  expect(act()).toMatchObject({ verdict: 'undecided', why: expect.stringContaining(why) });
});

test('passes only if every test has passed or missed its point, and its CI results agree', () => {
  const outcome = fc.oneof(
    { weight: 8, arbitrary: fc.constant('pass' as const) },
    fc.constantFrom(...(Object.keys(outcomes) as (keyof typeof outcomes)[])),
  );
  fc.assert(
    fc.property(fc.func(outcome), (behave) => {
      const { record, verdict } = search(behave);
      const unsettled = record.runs.filter(
        (run) =>
          run.verdict === 'violation' ||
          (!run.crash!.isMissed &&
            !record.runs.some((one) => one.crash!.test === run.crash!.test && one.verdict === 'pass')),
      );
      if (verdict === 'pass') expect(unsettled).toEqual([]);
      if (record.runs.some(({ kind }) => kind === 'lost write')) expect(verdict).toBe('violation');
      const { cases } = conclusionOfSearch(record).ciResults();
      expect(cases.every((one) => one.verdict === 'pass')).toBe(verdict === 'pass');
    }),
    { seed: 1, numRuns: 100 },
  );
});

test('merged shards equal one search, and do not pass without one of them', () => {
  const shardsOf = (behave: Behavior) => [1, 2, 3].map((index) => search(behave, { shard: { index, of: 3 } }).record);
  const merged = (records: CampaignRecord[]) => resultOfSearch(mergeCampaignRecords(records)[0]!);
  const behave: Behavior = (name) => /write to [ab]/.test(name) && 'down';
  expect(merged(shardsOf(behave)).why).toBe(search(behave).why);
  expect(merged(shardsOf(() => false)).verdict).toBe('pass');
  expect(merged(shardsOf(() => false).slice(1))).toMatchObject({ verdict: 'undecided', why: 'missing: shard 1 of 3' });
});
