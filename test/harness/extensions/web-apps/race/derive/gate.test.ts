import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import {
  environmentNotes,
  formatRace,
  formatRaceTotals,
} from '../../../../../../harness/extensions/web-apps/cli/race-output.ts';
import {
  type Candidate,
  withProbesFirst,
} from '../../../../../../harness/extensions/web-apps/race/derive/choose/candidates.ts';
import { joinParts } from '../../../../../../harness/extensions/web-apps/race/derive/choose/parts.ts';
import type { SurveyedRequest } from '../../../../../../harness/extensions/web-apps/race/derive/replay/survey.ts';
import {
  acceptanceNotes,
  obsoleteIn,
  titlesFor,
} from '../../../../../../harness/extensions/web-apps/race/derive/report/acceptance.ts';
import {
  addAccepted,
  withAccepted,
} from '../../../../../../harness/extensions/web-apps/race/derive/report/accepted-file.ts';
import {
  readAuditProgress,
  saveAuditProgress,
} from '../../../../../../harness/extensions/web-apps/race/derive/report/audit-progress.ts';
import { undecidedRace } from '../../../../../../harness/extensions/web-apps/race/run-races.ts';
import { fingerprintOf } from '../../../../../../harness/extensions/web-apps/race/verdict/fingerprint.ts';
import { racePage } from '../../../../../../harness/extensions/web-apps/report/page.ts';
import type { DerivedRace, RaceRecord, RaceVerdict } from '../../../../../../harness/store/race-record.ts';
import { UsageError } from '../../../../../../harness/support/errors.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';
import { recordedAudit } from '../../report/records.ts';

const store = temporaryStore();
afterAll(store.remove);

const gitea = recordedAudit('gitea');
const spend = 'POST /cards/:id/spend';
const refund = 'POST /cards/:id/refund';
const title = 'lost update in cards.balance';
const known = { finding: title, routes: [spend] };

const raceOf = (key: string, fields: Partial<DerivedRace> = {}): DerivedRace => ({
  key,
  routes: [spend, spend],
  state: 'decided',
  ...fields,
});

function summaryOf(...races: DerivedRace[]): RaceVerdict {
  const routes = [spend, refund].map((route) => ({ route, requests: 1, explored: 0, unexplored: 0, findings: [] }));
  return { ...undecidedRace('recording', ''), routes, derived: { races, doubts: [], remarks: [], accept: [known] } };
}

const recordOf = (...results: RaceVerdict[]): RaceRecord => ({ ...gitea, results: joinParts(results, gitea.settings) });

describe('the file of accepted findings', () => {
  const path = join(store.path, 'accepted.yaml');
  const text = `accept:\n  - finding: ${title}\n    routes: [${spend}]\n`;
  function read(content: string) {
    writeFileSync(path, content);
    return withAccepted({ fromRequests: true, acceptFile: path }).accepted;
  }

  test('may have a byte-order mark and CRLF, or no entries', () => {
    expect(read(`\ufeff${text}    reason: rare\n`.replaceAll('\n', '\r\n'))).toEqual([known]);
    for (const empty of ['', '# none\n', 'accept:\n', 'accept: []\n']) expect(read(empty)).toEqual([]);
  });

  test.each([
    [text.replace('accept', 'acept'), /accepted\.yaml:1:1: .*acept/],
    [text.replace('routes', 'route'), /accepted\.yaml:3:5: .*route/],
    [text.replace(/ {4}routes.*/, ''), /accepted\.yaml:2:5: .*routes.*missing/],
    [text.replace('POST ', ''), /accepted\.yaml:3:14: .*expected a method and a path/],
    [text.replace(']', ''), /accepted\.yaml:\d+:\d+: not YAML/],
    [`accept: [${title}]`, /accepted\.yaml:1:10: .*expected a mapping/],
  ])('%j is refused with its place', (content, message) => {
    expect(() => read(content)).toThrow(UsageError);
    expect(() => read(content)).toThrow(message);
  });

  test('must exist if it is named, unless it is about to be written, and needs a recording', () => {
    const acceptFile = join(store.path, 'missing.yaml');
    expect(() => withAccepted({ fromRequests: true, acceptFile })).toThrow('missing.yaml');
    expect(withAccepted({ fromRequests: true, acceptFile, acceptAll: true }).accepted).toEqual([]);
    expect(() => withAccepted({ acceptAll: true })).toThrow('need --record');
  });

  test.each(['', '# none\n', 'accept: []\n', `# ours\n${text}    reason: rare\n`])(
    '%j gains each finding once, and keeps its comments',
    async (content) => {
      const before = read(content)!.length;
      const odd = { finding: 'failed assertion "a: b # c"', routes: ['GET /a,b/[c]', refund] };
      const results = [
        summaryOf(
          raceOf('1', { accepted: [title] }),
          raceOf('2', { accepted: [title] }),
          raceOf('3', { accepted: [odd.finding], routes: odd.routes.toReversed() }),
        ),
      ];
      expect([await addAccepted(path, results), await addAccepted(path, results)]).toEqual([2 - before, 0]);
      const written = readFileSync(path, 'utf8');
      for (const kept of content.match(/#.*|reason.*/g) ?? []) expect(written).toContain(kept);
      expect(read(written)).toEqual(expect.arrayContaining([known, odd]));
    },
  );
});

test('an entry covers only the races between exactly its routes, and a title covers all', () => {
  const accept = [known, { finding: 'write skew', routes: [spend, refund] }, { finding: 'crash' }];
  expect(titlesFor(accept, [spend, spend])).toEqual([title, 'crash']);
  expect(titlesFor(accept, [refund, spend])).toEqual(['write skew', 'crash']);
  expect(titlesFor(accept, [refund, refund])).toEqual(['crash']);
});

test.each<[Partial<DerivedRace>, boolean]>([
  [{}, true],
  [{ state: 'skipped' }, true],
  [{ accepted: [title] }, false],
  [{ state: 'undecided' }, false],
  [{ state: 'open' }, false],
  [{ isViolated: true }, false],
])('an entry is obsolete with a clean race and one that has %j: %s', (fields, isObsolete) => {
  expect(obsoleteIn([known], [raceOf('1'), raceOf('2', fields)])).toEqual(isObsolete ? [known] : []);
});

test('an entry is not obsolete if its routes were not raced, or if another job found it', () => {
  expect(obsoleteIn([known], [raceOf('1', { routes: [refund, refund] })])).toEqual([]);
  expect(acceptanceNotes([known], [raceOf('1', { routes: [refund, refund] })])).toEqual([
    expect.stringContaining('no race on its routes'),
  ]);
  const clean = { ...summaryOf(raceOf('1'), raceOf('2', { state: 'open' })), notes: ['accepted, but not found: x'] };
  const other = summaryOf(raceOf('1', { state: 'open' }), raceOf('2', { accepted: [title] }));
  expect(recordOf(clean, other).results).toMatchObject([
    { why: expect.stringMatching(/; 1 accepted finding$/), notes: [expect.stringMatching(/^accepted: lost update/)] },
  ]);
});

test('a pass takes three lines, which count the notes that the report has', () => {
  const { noted, notes, limits } = gitea.results.at(-1)!;
  const summary = { ...summaryOf(raceOf('1')), noted, notes, limits, notRaced: ['files in uploads'] };
  const record = { ...recordOf(summary), notes: ['a note of the environment'] };
  const accepted: RaceVerdict = { ...gitea.results[0]!, verdict: 'pass' };
  const totals = formatRaceTotals({ record, directory: '', report: 'report.html', saved: 'races.yaml' });
  const lines = ([accepted, ...record.results].map(formatRace).join('') + totals).trimEnd().split('\n');
  const warned = noted!.filter(({ warning }) => warning).map(({ note }) => note);
  const passed = record.results[0]!;
  const all = [
    ...passed.notes.filter((note) => !warned.includes(note)),
    ...limits,
    ...summary.notRaced,
    ...record.notes,
  ];
  expect(lines).toEqual([
    expect.stringMatching(/pass.* recording: no finding in 1 race on 1 of 2 routes/),
    expect.stringContaining(`1 accepted finding no longer found; the report has 4 warnings and ${all.length} notes`),
    'report     report.html',
  ]);
  expect([environmentNotes(record, false), environmentNotes(record, true)]).toEqual([[], [`note: ${record.notes}`]]);
  const page = racePage(record, '').replaceAll('&quot;', '"').replaceAll('&lt;', '<').replaceAll('&amp;', '&');
  for (const note of all) expect(page).toContain(note);
});

describe('an audit that the time limit ends', () => {
  const left = raceOf('2', { routes: [refund, refund], state: 'undecided', isLeft: true });

  test('is undecided, and names the routes that were left', () => {
    const record = recordOf(summaryOf(raceOf('1'), left));
    expect(record.results).toMatchObject([{ verdict: 'undecided', left: [refund] }]);
    expect(formatRace(record.results[0]!)).toContain(`left: ${refund}; the next audit`);
    expect(racePage(record, '')).toContain(`${refund}; the next audit`);
  });

  test('is followed by one that starts with new and failed races, then the left ones, then the oldest', async () => {
    const save = (startedAt: string, ...races: DerivedRace[]) =>
      saveAuditProgress(store.path, { ...gitea, startedAt, results: [summaryOf(...races)] });
    await save('2026-01-01T00:00:00Z', raceOf('0'), raceOf('1'), raceOf('3'));
    await save('2026-01-02T00:00:00Z', raceOf('0'), { ...left, key: '1' }, left, raceOf('3', { isViolated: true }));
    const progress = await readAuditProgress(store.path, gitea);
    const script = Array.from({ length: 5 }, (_, at) => ({ route: `POST /${at}` }) as SurveyedRequest);
    const queue = script.map(
      (_, at): Candidate => ({
        position: at,
        early: [],
        requests: [at, at],
        rank: 0,
        exploredMs: progress.get(`${at}`),
      }),
    );
    expect(withProbesFirst(script, queue).map(({ position, isProbe }) => [position, isProbe])).toEqual([
      [3, true],
      [4, true],
      [2, false],
      [1, false],
      [0, true],
    ]);
  });

  test('starts from the beginning if the stored progress is damaged', async () => {
    const own = join(store.path, 'damaged');
    mkdirSync(own);
    await saveAuditProgress(own, recordOf(summaryOf(raceOf('1'))));
    const [name] = readdirSync(join(own, '.audits'));
    writeFileSync(join(own, '.audits', name!), '{"version":1,"expl');
    expect((await readAuditProgress(own, gitea)).size).toBe(0);
  });
});

test.each([
  [[], true],
  [['update cards'], false],
])('the fingerprint of the statements %j is noted as hiding other bugs: %s', (statements, hidesOthers) => {
  const fingerprint = fingerprintOf(statements);
  const race = raceOf('1', { accepted: [title], fingerprints: { [title]: [fingerprint] } });
  expect(
    acceptanceNotes([{ ...known, fingerprint }], [race])
      .join()
      .includes('also hides'),
  ).toBe(hidesOthers);
});
