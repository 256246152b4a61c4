import { expect, test } from 'vitest';
import { formatRaceTotals, resultsOfRaces } from '../../../../../harness/extensions/web-apps/cli/race-output.ts';
import { joinParts } from '../../../../../harness/extensions/web-apps/race/derive/choose/parts.ts';
import { raceLines } from '../../../../../harness/extensions/web-apps/report/text.ts';
import { recordedAudit } from './records.ts';

const record = recordedAudit('gitea');
const joined = joinParts([...record.results, ...record.results], record.settings);

test('a race is named after its route, without the data in its path', () => {
  expect(joined.map(({ race }) => race)).toEqual([
    'post-users-tokens',
    'delete-user-starred',
    'delete-user-following',
    'recording',
  ]);
});

test('a warning that two jobs found is shown once, above the notes, and stays a note in the record', () => {
  const summary = joined.at(-1)!;
  const inJunit = resultsOfRaces({ ...record, results: [summary] }).cases[0]!.explanation!;
  for (const text of [raceLines(summary).join('\n'), inJunit.join('\n')]) {
    expect(text.match(/^warning .*: HTTP 500 from a unique constraint/gm)).toHaveLength(4);
    expect(text).toMatch(/INSERT INTO star.*\n {2}note /s);
    expect(text).not.toContain('can get HTTP 500');
  }
  expect(summary.notes.filter((note) => note.includes('can get HTTP 500'))).toHaveLength(4);
});

test('the command for a replay names the variables that it needs', () => {
  expect(formatRaceTotals({ record, directory: '', report: '', saved: undefined })).toContain(
    'first set RACE_AUTHORIZATION to the credential that was sent in the header authorization, after "Basic "',
  );
  expect(resultsOfRaces(record).problems[0]!.repeat).toBe('npx faultline replay latest # first set RACE_AUTHORIZATION');
});

test('a conflicting statement has its source line or its tags', () => {
  const result = structuredClone(record.results[0]!);
  const [first, second] = result.findings[0]!.lines.filter(({ isConflicting }) => isConflicting);
  first!.source = { file: 'db.js', line: 3, callers: [{ file: 'app.js', line: 9, function: 'add' }] };
  second!.tags = { action: 'create' };
  expect(raceLines(result).join('\n')).toMatch(/at db\.js:3, from app\.js:9 in add.*action=create/s);
});
