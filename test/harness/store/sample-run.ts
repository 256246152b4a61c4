import { type Checker, judge } from '../../../checkers/checker.ts';
import type { History } from '../../../checkers/history/history.ts';
import { type CoverageCheck, coverageCheckSchema } from '../../../harness/store/conditions.ts';
import { conditionNamed } from '../../../harness/store/migrations/verdicts.ts';
import { deriveDoubts } from '../../../harness/store/run-doubts.ts';
import type { RunRecord, VerdictRecord } from '../../../harness/store/run-record.ts';
import { findingRecord } from '../../../harness/store/run-record.ts';

/** A complete, plausible record. Tests override the fields they care about. */
export const sampleRun = (changes: Partial<RunRecord> = {}): RunRecord => ({
  version: 2,
  faultline: { version: '0.1.0', commit: 'abc1234' },
  system: 'raft-kv',
  workload: 'register',
  nemesis: 'partition',
  environment: 'local',
  nodes: ['n1', 'n2', 'n3'],
  concurrency: 6,
  rate: 500,
  timeLimitMs: 20_000,
  seed: 42,
  bugs: [],
  options: { reads: 'lease' },
  startedAt: '2026-11-20T09:36:30.123Z',
  command: ['faultline', 'run', '--system', 'raft-kv', '--workload', 'register', '--seed', '42'],
  phases: [{ name: 'load', startNs: 0, endNs: 20e9 }],
  operations: { load: { read: { ok: 10, failed: 2, unknown: 1 }, write: { ok: 5, failed: 0, unknown: 3 } } },
  opsPerSecond: 480.5,
  faults: [],
  schedule: [],
  ...changes,
});

/** A condition without a `kind` gets the one that its name stands for. */
export const sampleCoverage = (checks: readonly object[]): CoverageCheck[] =>
  checks.map((check) =>
    coverageCheckSchema.parse({ ...('name' in check && conditionNamed(String(check.name))), ...check }),
  );

export type VerdictChanges = Partial<Omit<VerdictRecord, 'coverage'>> & { coverage?: object[] };

export function sampleVerdict({ coverage = [], findings = [], ...changes }: VerdictChanges = {}): VerdictRecord {
  const evidence = { findings, coverage: sampleCoverage(coverage) };
  return { version: 2, verdict: 'pass', why: '', doubts: deriveDoubts(evidence), ...evidence, checkMs: 12, ...changes };
}

export const findingsBy = (checkers: readonly Checker[], history: History) =>
  judge(checkers, history, { timeMs: 1e9, memoryBytes: 2 ** 33, now: () => 0 }).map(findingRecord);
