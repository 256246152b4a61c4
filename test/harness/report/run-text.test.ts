import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { runSummary } from '../../../harness/report/run-text.ts';
import type { Diagnosis } from '../../../harness/store/diagnosis.ts';
import { sampleRun, sampleVerdict } from '../store/sample-run.ts';

const evidence = [
  { atNs: 2.5e9, target: 'n1', what: 'the link is silent', proven: true, measured: 'no answer within 300 ms' },
  { atNs: 6.5e9, target: 'n1', what: 'the link still carries bytes', proven: false, measured: 'answered in 2 ms' },
];
const run = sampleRun({
  bugs: ['ack-before-fsync'],
  faults: [{ name: 'partition', injections: 2, proven: 1, evidence }],
});
const finding = { verdict: 'violation' as const, operations: [7] };
const latencies = {
  read: {
    withFaults: { count: 5, medianMs: 4, p99Ms: 1012.5, maxMs: 2003.1 },
    withoutFaults: { count: 5, medianMs: 2.1, p99Ms: 8.25, maxMs: 31 },
  },
};

const diagnosis: Diagnosis = {
  kind: 'lost write',
  headline: '184 acknowledged writes were lost',
  sentence: '183 of 184 were acknowledged within 0.6 s before all nodes were killed at 4.402 s.',
  story: [
    { atNs: 4.349e9, text: 'client 7 adds 84 to s14 at n3: ok', operation: 7, role: 'culprit' },
    { atNs: 4.402e9, text: 'n1, n2 and n3 are killed' },
    { atNs: 20.1e9, text: 'client 2 reads s14 at n1: \u001b[2J without 84', operation: 9, role: 'witness' },
  ],
  operations: [{ operation: 7, role: 'culprit' }],
  affected: { what: 'lost writes', count: 184, histogram: { fromNs: 0, toNs: 20e9, counts: [184] } },
  window: { fromNs: 4e9, toNs: 20.1e9 },
};

describe('the terminal summary of a run', () => {
  test('a violation shows its headline, story, other findings, setup and commands', () => {
    const verdict = sampleVerdict({
      verdict: 'violation',
      why: 'nodes stopped',
      diagnosis,
      latencies,
      findings: [
        { ...finding, checker: 'set-full', why: 'element 84 is missing' },
        { ...finding, checker: 'causal-reverse', why: 'the same write, in other words' },
        { checker: 'final reads', verdict: 'undecided', why: 'no final read succeeded', operations: [] },
        { ...finding, checker: 'nodes stayed up', why: 'n1 ended by itself', operations: [] },
      ],
      coverage: [{ name: 'recovered', ok: false, what: 'the cluster did not recover' }],
    });
    expect(
      runSummary({ run, verdict, reportPath: 'store/latest/report.html' }),
    ).toBe(`violation: 184 acknowledged writes were lost
183 of 184 were acknowledged within 0.6 s before all nodes were killed at
4.402 s.

   4.349 s  client 7 adds 84 to s14 at n3: ok
   4.402 s  n1, n2 and n3 are killed
  20.100 s  client 2 reads s14 at n1: \\u001b[2J without 84

also       nodes stayed up: n1 ended by itself
undecided  final reads: no final read succeeded
not shown  the cluster did not recover

raft-kv reads=lease · register · partition · local · 3 nodes · seed 42 · bug
ack-before-fsync · 15 of 21 operations succeeded

operation  ok  failed  unknown
read       10       2        1
write       5       0        3
21 operations, 481 per second under load

latency   median      p99      max  around faults: median     p99     max
read     2.10 ms  8.25 ms  31.0 ms                4.00 ms  1.01 s  2.00 s

partition  1 of 2 injections proven; not at 6.500 s: the link still carries
           bytes

report  store/latest/report.html
repeat  faultline run --system raft-kv --workload register --seed 42
`);
  });

  test('a pass shows its evidence', () => {
    const findings = [{ checker: 'linearizable kv', verdict: 'pass' as const, why: '', operations: [] }];
    const write = { fromNs: 1e9, toNs: 3e9, healthy: ['n2', 'n3'], unsuccessful: 3, isOpen: true as const };
    const faults = [{ fault: 'kill', healthyMs: 2000, outages: { write }, recovery: { ms: 250 }, leaderChanges: 1 }];
    const availability = { nodes: 3, faults, okDuringFaults: 2 };
    const text = runSummary({ run, verdict: sampleVerdict({ latencies, findings, availability }) });
    expect(text).toMatch(/^pass\n15 operations succeeded, 2 of them during faults\./);
    expect(text).toMatch(/^availability +no write for +recovery +leader changes\nkill +> 2\.00 s +0\.25 s +1$/m);
    expect(text.replaceAll('\n', ' ')).toContain('No violation found by linearizable kv.');
  });

  test('the headline finding is not repeated', () => {
    const why = 'no write succeeded while a fault was active';
    const verdict = sampleVerdict({ verdict: 'undecided', why, coverage: [{ name: 'writes', ok: false, what: why }] });
    expect(runSummary({ run, verdict }).split(why)).toHaveLength(2);
  });

  test('colour changes nothing but the colour', () => {
    const parts = { run, verdict: sampleVerdict({ verdict: 'violation', diagnosis }) };
    const coloured = runSummary(parts, { colour: true });
    expect(coloured).not.toBe(runSummary(parts));
    expect(stripVTControlCharacters(coloured)).toBe(runSummary(parts));
  });

  test('a run without a verdict was interrupted', () => {
    expect(runSummary({ run })).toMatch(/^interrupted: /);
  });
});
