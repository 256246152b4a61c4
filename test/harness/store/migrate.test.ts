import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readCampaign } from '../../../harness/campaign/record/record.ts';
import { dotOf } from '../../../harness/report/overview/run-dot.ts';
import { readRunHistory } from '../../../harness/report/read-run-history.ts';
import { defaults, plan } from '../../../harness/run/plan.ts';
import { readRunRecord, readVerdictRecord } from '../../../harness/store/layout.ts';
import { type Format, migrate } from '../../../harness/store/migrate.ts';
import { readHead } from '../../../harness/store/record-heads.ts';
import { readReproduction } from '../../../harness/store/reproduction.ts';
import { readSchedule } from '../../../harness/store/schedule-file.ts';
import { writeProject } from '../../support/project.ts';
import { sampleRun } from './sample-run.ts';

const from1 = (format: Format, content: object) => migrate(format, { ...content, version: 1 }, 'file');

const request = { ...defaults, workload: 'register', seed: 1, bugs: [], options: {} };
const oldRequest = { ...request, nemesis: 'deaf-leader', options: { 'sessions-max': '8' } };
const newRequest = { ...request, nemesis: 'unaware-leader', options: { 'max-sessions': '8' } };
const oldSchedule = {
  version: 1,
  request: oldRequest,
  leaders: [],
  majority: true,
  final: true,
  endedMs: 9,
  deeds: [],
  operations: [],
};
const oldVerdict = { version: 1, verdict: 'undecided', why: '', findings: [], vacuity: [], checkMs: 1 };

function runWithOldNames(version: number): string {
  const run = sampleRun({
    nemesis: 'deaf-leader',
    options: oldRequest.options,
    command: ['faultline', 'run', '--nemesis', 'deaf-leader', '--option', 'sessions-max=8'],
    phases: [{ name: 'majority', startNs: 0 }],
    faults: [{ name: 'deaf-leader', injections: 1, proven: 0, evidence: [] }],
  });
  const events = [
    { process: 'nemesis', type: 'info', f: 'deaf-leader-start' },
    { process: 0, type: 'invoke', f: 'read', phase: 'majority' },
    { process: 0, type: 'ok', f: 'read', value: 1, phase: 'majority' },
  ];
  const vacuity = [{ name: 'deaf-leader took hold', ok: false, what: 'it missed' }];
  return writeProject({
    'run.json': JSON.stringify({ ...run, version }),
    'verdict.json': JSON.stringify({ ...oldVerdict, vacuity }),
    'history.jsonl': events.map((event, index) => `${JSON.stringify({ index, time: index, ...event })}\n`).join(''),
  });
}

test('a run gets the current names in all its files, which stay unchanged', async () => {
  const directory = runWithOldNames(1);
  const stored = readFileSync(join(directory, 'run.json'), 'utf8');
  expect(await readRunRecord(directory)).toMatchObject({
    record: {
      nemesis: 'unaware-leader',
      options: newRequest.options,
      command: ['faultline', 'run', '--nemesis', 'unaware-leader', '--option', 'max-sessions=8'],
      phases: [{ name: 'progress' }],
      faults: [{ name: 'unaware-leader' }],
    },
  });
  expect(await readVerdictRecord(directory)).toMatchObject({
    record: {
      coverage: [{ name: 'unaware-leader took hold', kind: 'fault-effect' }],
      doubts: [{ kind: 'untested-fault', subject: 'unaware-leader' }],
    },
  });
  expect(readHead(directory)?.run.nemesis).toBe('unaware-leader');
  const { history } = await readRunHistory(join(directory, 'history.jsonl'));
  expect([history.named[0]?.f, history.phase(0), history.operation(0).f]).toEqual([
    'unaware-leader-start',
    'progress',
    'read',
  ]);
  expect(readFileSync(join(directory, 'run.json'), 'utf8')).toBe(stored);
});

test('the targets of faults get the current names', async () => {
  const notes = [
    { f: 'disk-start', value: { target: { trouble: 'full', crowd: 'one', nodes: ['n1'] } } },
    { f: 'minority-start', value: { plight: 'deaf', nodes: ['n2'] } },
  ];
  const events = notes.map((note, index) => ({ index, time: index, process: 'nemesis', type: 'info', ...note }));
  const directory = writeProject({
    'run.json': JSON.stringify({ ...sampleRun({}), version: 1 }),
    'history.jsonl': events.map((event) => `${JSON.stringify(event)}\n`).join(''),
  });
  const { history } = await readRunHistory(join(directory, 'history.jsonl'));
  expect(history.named.map(({ value }) => value)).toEqual([
    { target: { defect: 'full', targetSet: 'one', nodes: ['n1'] } },
    { outage: 'deaf', nodes: ['n2'] },
  ]);
});

test("in the current version, an old name is that of a user's fault", async () => {
  const directory = runWithOldNames(2);
  expect(await readRunRecord(directory)).toMatchObject({ record: { nemesis: 'deaf-leader' } });
  expect((await readRunHistory(join(directory, 'history.jsonl'))).history.named[0]?.f).toBe('deaf-leader-start');
});

test('the old names work in a stored schedule, and not in a request', () => {
  const step = { number: 1, name: 'deaf-leader', seed: 1 };
  const deeds = [{ kind: 'pause', node: 'n1', atMs: 1, untilMs: 2, step }];
  const directory = writeProject({ 'schedule.json': JSON.stringify({ ...oldSchedule, deeds }) });
  const schedule = readSchedule(join(directory, 'schedule.json'));
  expect(schedule).toMatchObject({ progressTest: true, actions: [{ step: { name: 'unaware-leader' } }] });
  expect(plan(schedule.request).request).toEqual(newRequest);
  expect(() => plan({ ...request, nemesis: oldRequest.nemesis })).toThrow("unknown fault 'deaf-leader'");
  expect(() => plan({ ...request, options: oldRequest.options })).toThrow("unknown option of system 'raft-kv'");
});

test("a user's options, actions and triggers keep their names", () => {
  const own = {
    system: 'my/raft-kv.yaml',
    nemesis: 'admin:abdication,kill@/a,deaf-leader/',
    options: { 'patience-ms': '1' },
  };
  expect(from1('schedule', { request: own })).toEqual({ version: 2, request: own });
  const run = { ...own, system: 'raft-kv', command: ['run', '--system', own.system, '--option', 'patience-ms=1'] };
  expect(from1('run', run)).toEqual({ ...run, version: 2 });
});

test.each([
  [{ servers: [] }, { servers: [], bypassesRowSecurity: true }],
  [{ servers: [], appliesRowSecurity: true }, { servers: [] }],
  [{}, {}],
])('row security: a schedule with %j becomes %j', (stored, current) => {
  expect(from1('schedule', stored)).toEqual({ ...current, version: 2 });
});

test('a kept finding gets the current names', () => {
  const checked = { successes: { majority: { read: 1 } }, absentFaults: ['deaf-leader'] };
  expect(from1('kept', { needs: ['deaf-leader'], replay: { checked, schedule: oldSchedule } })).toMatchObject({
    version: 3,
    needs: ['unaware-leader'],
    replay: {
      checked: { successes: { progress: { read: 1 } }, absentFaults: ['unaware-leader'] },
      schedule: { version: 2, request: newRequest, actions: [] },
    },
  });
  const recipe = { request: oldRequest, rate: { hits: { 'fault deaf-leader': 2 } } };
  expect(migrate('kept', { version: 2, recipe }, 'file')).toEqual({
    version: 3,
    recipe: { request: newRequest, rate: { hits: { 'fault unaware-leader': 2 } } },
  });
});

test('a seed gets the current names', () => {
  const report = {
    liveness: 'violation',
    shown: { 'operations during deaf-leader': true },
    catches: [{ evidence: 'liveness' }],
  };
  expect(from1('seeds', { reports: [report], requests: [oldRequest] })).toEqual({
    version: 2,
    reports: [
      {
        progress: 'violation',
        shown: { 'operations during unaware-leader': true },
        catches: [{ evidence: 'progress' }],
      },
    ],
    requests: [newRequest],
  });
});

test("a campaign's run gets its doubts from its verdict, or else from its entry", async () => {
  const entry = (id: string) => ({ ...dotOf(id, sampleRun(), undefined), verdict: 'undecided', bugs: [], command: [] });
  const runs = [{ ...entry('a/1'), isTolerable: true }, { ...entry('a/2'), isTolerable: true }, entry('a/3')];
  const vacuity = [{ name: 'kill took hold', ok: false, what: '', cause: 'missed' }];
  const store = writeProject({
    'campaigns/c/campaign.json': JSON.stringify({ version: 1, id: 'c', startedAt: '', command: [], planned: 3, runs }),
    'a/1/verdict.json': JSON.stringify({ ...oldVerdict, vacuity }),
  });
  const campaign = await readCampaign(store, 'c');
  expect(campaign?.runs.map(({ doubts }) => doubts?.[0]?.kind)).toEqual(['missed-fault', 'few-operations', undefined]);
});

test.each([
  [
    { notes: ['the replay could not give the nodes their recorded roles for kill'] },
    { doubts: [{ kind: 'missed-role' }] },
  ],
  [{ findings: [{ checker: 'eventual-set' }] }, { findings: [{ checker: 'broadcast' }] }],
  [{ findings: [{ checker: 'eventual-set', own: true }] }, { findings: [{ checker: 'eventual-set' }] }],
  [
    { findings: [{ details: { violated: ['repeatable-read'] } }] },
    { notes: ['Ruled out: repeatable-read, and everything stronger.'] },
  ],
])('a verdict with %j gets %j', (stored, current) => {
  expect(from1('verdict', { ...oldVerdict, ...stored })).toMatchObject(current);
});

test("a leader's statuses get the bounds that were assumed for them", () => {
  const sample = { leads: true, count: 5, fromNs: 1e9, toNs: 3e9 };
  const timed = { ...sample, firstResponseNs: 1.1e9, lastRequestNs: 2.9e9 };
  expect(from1('observations', { statuses: [sample, timed] })).toMatchObject({
    statuses: [{ firstResponseNs: 1.4e9, lastRequestNs: 2.6e9 }, timed],
  });
});

test.each([
  ['select a from t', {}, true],
  ['-- name: Get :one\nselect a from t', { fingerprint: 'f1234567' }, true],
  ['-- name: Get :one\nselect a from t', {}, false],
  ['select a from t /* get */', {}, false],
])('the order of a race with %j and %j keeps its labels: %s', (text, more, isKept) => {
  const finding = { order: { labels: ['r123456.1'] }, lines: [{ kind: 'statement', text }], ...more };
  expect(from1('races', { results: [{ findings: [finding] }] })).toEqual({
    version: 2,
    results: [{ findings: [{ ...finding, order: isKept ? finding.order : {} }] }],
  });
});

test.each([
  ['run.json', readRunRecord],
  ['reproduction.json', readReproduction],
  ['schedule.json', async (directory: string) => readSchedule(join(directory, 'schedule.json'))],
  ['campaigns/c/campaign.json', (store: string) => readCampaign(store, 'c')],
])('a %s of a later release is refused', async (name, read) => {
  const directory = writeProject({ [name]: '{"version": 9}' });
  await expect(read(directory)).rejects.toThrow(
    `${join(directory, name)} is from a later release: its format has version 9`,
  );
});

test('weak conditions become notes, unless the reason or the warning of an overload states them', () => {
  const weak = (what: string, more = {}) => ({ name: 'rate', ok: true, weak: true, what, ...more });
  const vacuity = [weak('stated'), weak('slow'), weak('busy', { cause: 'overload' })];
  const verdict = from1('verdict', { ...oldVerdict, verdict: 'pass', why: 'on weak evidence: stated', vacuity });
  expect(verdict).toMatchObject({ verdict: 'pass', notes: ['weak evidence: slow'], doubts: [] });
  expect(verdict).not.toHaveProperty('coverage.0.weak');
  expect(from1('campaign', { runs: [{ weakEvidence: ['slow'], notes: ['other'] }] })).toHaveProperty('runs', [
    { notes: ['weak evidence: slow', 'other'] },
  ]);
});
