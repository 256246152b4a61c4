import { expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import { factsOf } from '../../../harness/diagnosis/run-facts.ts';
import { junitOf } from '../../../harness/report/ci/junit.ts';
import { formatOperation } from '../../../harness/report/data/format.ts';
import { rowOf } from '../../../harness/report/data/operations.ts';
import { jepsenLines } from '../../../harness/report/export/jepsen.ts';
import { runSummary } from '../../../harness/report/run-text.ts';
import { invariantDetails } from '../../../harness/report/story-text.ts';
import { invariantsIn } from '../../../harness/store/invariants.ts';
import { injectionsOf } from '../../../harness/store/schedule/notes.ts';
import { SampleRequests } from '../../checkers/properties/applications/sample-requests.ts';
import { sampleRun } from '../store/sample-run.ts';
import { reportOfRequests, seatSoldTwice } from './sample-invariants.ts';

const summaryOf = (run: SampleRequests): string =>
  runSummary({ run: sampleRun(), verdict: reportOfRequests(run).report.verdict });

test('the terminal shows the invariant, its rows and the requests', () => {
  expect(summaryOf(seatSoldTwice()).split('\n\nraft-kv')[0]).toMatchInlineSnapshot(`
    "violation: Invariant "no seat is sold twice" was violated
    It held at 0.001 s, but not at 0.009 s. In between, app2 was down.

      select show, seat from bookings group by show, seat having count(*) > 1

    1 offending row:
      show  seat  note
      3     7     aisle

    Requests that probably touched this row, matched by value:
      0.002 s  POST /shows/3/seats/7 → 201
                 book · client alice at app1 · 1.00 ms
                 body: {"note":"aisle"}
                 response: {"id":1}
      0.006 s  app2 is killed
      0.007 s  POST /shows/3/seats/7 → timeout
                 book · client 7 at app2 · 1.00 ms · outcome unknown
                 meanwhile, app2 was down
      0.009 s  "no seat is sold twice" is violated

    invariants
    undecided  cold-start: not checked after recovery; checked once
    violation  no seat is sold twice: violated; checked 2 times"
  `);
});

test('the output says if no request matches, and names a missed deadline', () => {
  const run = new SampleRequests();
  run.send('POST /orders', 201);
  run.add({ process: 'nemesis', type: 'info', f: 'kill-start', value: { target: { nodes: ['app1'] } } });
  run.phase = 'final';
  run.evaluate({ outcome: 'violated', rows: ['x', 'y'], count: 30, withinMs: 2000, afterMs: 2100 }, 'charged');
  const text = summaryOf(run);
  expect(text).toContain('violation: Invariant "charged" did not hold within 2 s after recovery');
  expect(text).toContain('0.002 s  app1 is killed');
  expect(text).toContain('The first 2 of 30 offending rows:\n  #  value\n  1  x\n  2  y');
  expect(text).toContain('The last requests before the violation (none matches a value of the rows):');
});

test('a pass has a line for each invariant, also in JUnit', () => {
  const run = new SampleRequests().evaluate({ outcome: 'holds' }, 'a<b').evaluate({ outcome: 'error' }, 'a<b');
  run.phase = 'final';
  run.evaluate({ outcome: 'holds' }, 'a<b').evaluate({ outcome: 'holds', withinMs: 2000, afterMs: 400 }, 'charged');
  expect(summaryOf(run)).toContain(
    'pass       a<b: held; checked 2 times, 1 attempt without a result\n' +
      'pass       charged: held 400 ms after recovery (deadline 2 s); checked once',
  );
  const explanation = invariantDetails(invariantsIn(reportOfRequests(run).report.verdict!.findings), undefined);
  const cases = [
    { group: 'g', name: 'n', verdict: 'pass' as const, seconds: 0, headline: '', details: [], explanation },
  ];
  expect(junitOf({ title: '', startedAt: new Date(0), cases, problems: [] })).toMatch(/<system-out>[^<]*a&lt;b: held/);
});

test("users' text cannot control the terminal or a CI log", () => {
  const hostile = '\u001b[2J\n::error::x';
  const run = new SampleRequests();
  run.send('POST /a/7\u001b', 201, `${'x'.repeat(55)} ${hostile}`, { client: hostile });
  run.evaluate({ outcome: 'violated', source: hostile, rows: [{ a: 7, [hostile]: hostile }] }, hostile);
  const text = summaryOf(run);
  expect(text).toContain('\\u001b[2J');
  expect(text).not.toContain('\u001b');
  expect(text).not.toMatch(/^\s*::/m);
});

test('operations read as HTTP requests', () => {
  const run = seatSoldTwice();
  const exchanges = [200, 201].map((status) => ({ method: 'PUT', path: '/a', status }));
  run.call({}, { type: 'ok', result: { exchanges } });
  run.call({}, { type: 'fail', error: 'DELETE /a: HTTP 404' });
  run.call({}, { type: 'info', error: 'timeout' });
  const { operations } = reportOfRequests(run).report;
  expect(Array.from({ length: operations.length }, (_, row) => formatOperation(rowOf(operations, row)))).toEqual([
    'POST /shows/3/seats/7 → 201',
    'POST /shows/3/seats/8 → 409',
    'POST /shows/3/seats/7 → timeout',
    'PUT /a → 200, PUT /a → 201',
    'DELETE /a → 404',
    'book → timeout',
  ]);
});

test('evaluations are not faults, and survive an export', () => {
  const { history, report } = reportOfRequests(seatSoldTwice());
  expect(report.bands).toHaveLength(1);
  expect(injectionsOf(history.named).map(({ fault }) => fault)).toEqual(['kill']);
  expect(factsOf(history, { run: undefined, schedule: undefined }).notes).toHaveLength(2);
  const again = readHistory([...jepsenLines(history)].join('\n'));
  expect(again).toMatchObject({ warnings: [], history: { named: history.named } });
});
