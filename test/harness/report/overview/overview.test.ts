import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { filterOfGroup, filterRuns } from '../../../../harness/report/overview/filter.ts';
import { overviewOf, type RunDot } from '../../../../harness/report/overview/overview.ts';
import { dotOf } from '../../../../harness/report/overview/run-dot.ts';
import { summarizeCell, summarizeFailureKinds, summarizeRuns } from '../../../../harness/report/overview/summaries.ts';
import { sampleRun, sampleVerdict } from '../../store/sample-run.ts';

let made = 0;
const dot = (changes: Partial<RunDot> = {}): RunDot => {
  made++;
  const startedAt = new Date(Date.UTC(2026, 0, 1, 0, made)).toISOString();
  return { ...dotOf(`group/${made}`, sampleRun({ startedAt }), sampleVerdict()), ...changes };
};
const failed = (kind: string, changes: Partial<RunDot> = {}): RunDot => dot({ verdict: 'violation', kind, ...changes });

describe('cells', () => {
  test('hold the runs of one system, workload and set of faults, oldest first', () => {
    const old = dot({ nemesis: 'kill,partition' });
    const young = dot({ nemesis: 'partition, kill' });
    const cells = overviewOf([young, dot({ workload: 'set' }), old]).cells;
    expect(cells.map(({ workload, nemesis, runs }) => [workload, nemesis, runs.length])).toEqual([
      ['register', 'kill,partition', 2],
      ['set', 'partition', 1],
    ]);
    expect(cells[0]!.runs).toEqual([old, young]);
  });

  test('report only the most severe outcome', () => {
    expect(summarizeCell([dot(), dot()])).toBe('2 passed');
    expect(summarizeCell([dot(), dot({ verdict: 'undecided' })])).toBe('1 of 2 undecided');
    expect(summarizeCell([failed('x'), dot({ verdict: 'undecided' }), dot()])).toBe('1 of 3 failed');
    expect(summarizeCell([dot({ verdict: 'error' })])).toBe('1 of 1 failed');
  });
});

describe('equal failures', () => {
  test('are one group, the most frequent first, with the smallest as the example', () => {
    const small = failed('lost write', { fault: 'kill', operations: 5 });
    const runs = [
      failed('stale read'),
      failed('lost write', { fault: 'kill', operations: 9 }),
      small,
      failed('lost write'),
    ];
    const groups = overviewOf(runs).groups;
    expect(groups.map(({ kind, fault, runs }) => [kind, fault, runs.length])).toEqual([
      ['lost write', 'kill', 2],
      ['stale read', undefined, 1],
      ['lost write', undefined, 1],
    ]);
    expect(groups[0]!.smallest).toBe(small);
    expect(summarizeFailureKinds(runs)).toBe('lost write in 3 runs, stale read in 1');
  });

  test('link to exactly the runs of their group', () => {
    const kind = fc.constantFrom('lost write', 'stale read', 'two leaders');
    const other = fc.record(
      { kind, headline: fc.constant(''), isRestatement: fc.constant(true as const) },
      { requiredKeys: ['kind', 'headline'] },
    );
    const failure = fc.record(
      {
        kind,
        system: fc.constantFrom('a', 'b'),
        fault: fc.constantFrom('kill', 'pause'),
        otherFailures: fc.uniqueArray(other, { selector: ({ kind }) => kind }),
      },
      { requiredKeys: ['kind', 'system'] },
    );
    const idsOf = (runs: readonly RunDot[]) => runs.map(({ id }) => id);
    fc.assert(
      fc.property(fc.array(failure), (failures) => {
        const runs = [dot(), ...failures.map((one) => failed(one.kind, one))];
        for (const group of overviewOf(runs).groups)
          expect(idsOf(filterRuns(runs, filterOfGroup(group)))).toEqual(idsOf(group.runs));
      }),
    );
  });

  test('without a diagnosis are grouped by their reason, ignoring keys, nodes and numbers', () => {
    const kindOf = (why: string): string => dotOf('id', sampleRun(), sampleVerdict({ verdict: 'violation', why })).kind;
    const lost = 'element 84 of key "s14" was acknowledged, and the last read misses it (and 183 more)';
    expect(kindOf(lost)).toBe('element … of key … was acknowledged, and the last read misses it');
    expect(kindOf(lost.replaceAll(/\d+/g, '7'))).toBe(kindOf(lost));
    const stale = 'not linearizable: no order explains read of "r1" -> 5 by process 3 (index 9): it read 5';
    expect(kindOf(stale)).toBe('not linearizable: no order explains read');
  });
});

test('the headline summarizes all runs', () => {
  expect(summarizeRuns([])).toBe('No runs yet');
  expect(summarizeRuns([dot()])).toBe('The run passed');
  expect(summarizeRuns([dot()], false)).toBe('No failure so far');
  expect(summarizeRuns([dot(), dot()])).toBe('All 2 runs passed');
  expect(summarizeRuns([dot(), dot({ verdict: 'interrupted' })])).toBe('No run failed, 1 of 2 undecided');
  expect(summarizeRuns([dot(), failed('x')])).toBe('1 of 2 runs failed');
});

test('runs are filtered by fields and by text', () => {
  const runs = [
    dot({ nemesis: 'kill,pause' }),
    failed('lost write', { bugs: ['ack-before-fsync'] }),
    dot({ verdict: 'error' }),
  ];
  const found = (filter: Parameters<typeof filterRuns>[1]) => filterRuns(runs, filter).map((run) => runs.indexOf(run));
  expect(found({})).toEqual([0, 1, 2]);
  expect(found({ nemesis: 'pause,kill' })).toEqual([0]);
  expect(found({ verdict: 'failed' })).toEqual([1, 2]);
  expect(found({ verdict: 'failed', kind: 'lost write' })).toEqual([1]);
  expect(found({ text: 'FSYNC register' })).toEqual([1]);
  expect(found({ text: 'fsync set' })).toEqual([]);
  expect(found({ date: '2026-01-01' })).toEqual([0, 1, 2]);
  expect(found({ date: '2026-01-02' })).toEqual([]);
});
