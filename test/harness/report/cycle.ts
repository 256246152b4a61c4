import { writeFileSync } from 'node:fs';
import { judge } from '../../../checkers/checker.ts';
import type { HistoryEvent, Value } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { isolated } from '../../../checkers/transactions/checker.ts';
import { historyPage } from '../../../harness/report/write-report.ts';
import { findingRecord } from '../../../harness/store/run-record.ts';
import { sampleVerdict } from '../store/sample-run.ts';

/** Three concurrent transactions: the second saw the first, and the third saw the second but not the first. */
export async function reportOfCycle(to: string): Promise<string> {
  const steps: readonly (readonly [number, HistoryEvent['type'], Value])[] = [
    [
      0,
      'invoke',
      [
        ['append', 'x', 1],
        ['append', 'z', 1],
      ],
    ],
    [
      1,
      'invoke',
      [
        ['r', 'x', null],
        ['append', 'y', 2],
      ],
    ],
    [
      2,
      'invoke',
      [
        ['r', 'y', null],
        ['r', 'x', null],
      ],
    ],
    [
      0,
      'info',
      [
        ['append', 'x', 1],
        ['append', 'z', 1],
      ],
    ],
    [
      1,
      'ok',
      [
        ['r', 'x', [1]],
        ['append', 'y', 2],
      ],
    ],
    [
      2,
      'ok',
      [
        ['r', 'y', [2]],
        ['r', 'x', []],
      ],
    ],
  ];
  const history = historyOf(
    steps.map(([process, type, value], i) => ({ process, type, value, f: 'txn', time: i * 1e6 })),
  );
  const limits = { timeMs: 20_000, memoryBytes: 1e9, now: () => performance.now() };
  const findings = judge([isolated('list-append')], history, limits).map(findingRecord);
  const { verdict, why } = findings[0]!;
  writeFileSync(to, await historyPage(history, 'cycle.jsonl', sampleVerdict({ verdict, why, findings })));
  return to;
}
