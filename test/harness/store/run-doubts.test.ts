import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { excused, undecided } from '../../../checkers/verdict.ts';
import { doubtRules } from '../../../harness/store/doubts.ts';
import { migrating } from '../../../harness/store/migrate.ts';
import { deriveDoubts } from '../../../harness/store/run-doubts.ts';
import { findingRecord, verdictRecordSchema } from '../../../harness/store/run-record.ts';

test.each([
  [[{ name: 'enough read' }], [], ['few-operations']],
  [[{ name: 'enough read' }, { name: 'recovered' }], [], ['no-recovery', 'few-operations']],
  [[{ name: 'completed' }, { name: 'recovered' }], [], ['incomplete', 'incomplete']],
  [[{ name: 'understood' }, { name: 'recovered' }], [], ['misread', 'misread']],
  [[{ name: 'kill took hold' }], [], ['untested-fault']],
  [[{ name: 'kill took hold', cause: 'missed' }], [], ['missed-fault']],
  [[{ name: 'replayed faults', kind: 'replayed-faults', cause: 'missed' }], [], ['missed-fault']],
  [[], [{ checker: 'nodes stayed up' }], ['unexplained-exit']],
  [[], [{ checker: 'nodes stayed up', own: true }], ['unchecked']],
  [[], [{ checker: 'set-full', why: 'the store was not empty, which may explain: lost' }], ['unproven-violation']],
  [[{ name: 'enough read' }], [{ checker: 'set-full' }], ['few-operations', 'untested-check']],
])(
  'a stored verdict without doubts, with the unmet conditions %j and the undecided findings %j, has %j',
  (unmet, findings, kinds) => {
    const verdict = migrating('verdict', verdictRecordSchema, 'verdict.json').parse({
      version: 1,
      verdict: 'undecided',
      why: '',
      vacuity: unmet.map((check) => ({ ok: false, what: '', ...check })),
      findings: findings.map((one) => ({ verdict: 'undecided', why: '', operations: [], ...one })),
      checkMs: 0,
    });
    expect(verdict.doubts.map(({ kind }) => kind)).toEqual(kinds);
  },
);

test('the field of a finding makes it an unproven violation, and its words do not', () => {
  const verdict = excused('the lease may start early', 'two holders');
  const findings = [verdict, undecided(verdict.why)].map((one) => findingRecord({ checker: 'locks', verdict: one }));
  expect(deriveDoubts({ findings, coverage: [] }).map(({ kind }) => kind)).toEqual(['unproven-violation', 'unchecked']);
});

test("the manual's table has every kind of doubt, with its class", () => {
  const page = readFileSync(new URL('../../../docs/reference/doubts.md', import.meta.url), 'utf8');
  const rows = [...page.matchAll(/^\| `([a-z-]+)` \| (suspect|blind|thin) \|/gm)].map((row) => row.slice(1));
  expect(rows).toEqual(Object.entries(doubtRules).map(([kind, rule]) => [kind, rule.class]));
});
