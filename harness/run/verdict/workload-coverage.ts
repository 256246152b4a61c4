import type { Checker } from '../../../checkers/checker.ts';
import { type History, OK } from '../../../checkers/history/history.ts';
import { pass, undecided } from '../../../checkers/verdict.ts';
import { operationName } from '../../diagnosis/history-columns.ts';
import type { Workload } from '../../workloads/workload.ts';
import { failedFinalOperations } from './final-operations.ts';
import type { JudgedWorkload } from './recorded-run.ts';

const name = 'workload evidence';

/**
 * The coverage that a history must have without the records of its run. A workload's checkers rely on coverage: they pass a
 * history without reads, and leave operations that they do not know to each other.
 */
export const workloadCoverage = (workload: JudgedWorkload): Checker => ({
  name,
  check(history) {
    const why =
      unknownOperation(workload, history) ??
      missingOperation(workload, history) ??
      workload.traits?.coverage?.(history, namesIn(history), false).find(({ ok }) => !ok)?.what ??
      failedFinalOperations(history, workload)?.what;
    return { checker: name, verdict: why === undefined ? pass : undecided(why) };
  },
});

const namesIn = (history: History): string[] => Array.from(new Set(history.f), (f) => history.names.get(f));

function unknownOperation(workload: Workload, history: History): string | undefined {
  const checkers = workload.checkers();
  // Such a checker rejects unknown operations itself.
  if (checkers.some(({ operations }) => operations === undefined)) return undefined;
  const known = [...workload.operations, ...checkers.flatMap(({ operations = [] }) => operations)];
  const op = history.f.findIndex((f) => !known.includes(history.names.get(f)));
  if (op < 0) return undefined;
  const found = JSON.stringify(operationName(history, op));
  return `workload '${workload.name}' has no operation ${found}, found at index ${history.index(op)}`;
}

function missingOperation({ object, optional = [], ...workload }: Workload, history: History): string | undefined {
  const operations = object === 'request' ? namesIn(history) : workload.operations;
  const succeeded = new Set(history.f.filter((_, op) => history.outcome[op] === OK));
  const missing = operations.find((f) => !optional.includes(f) && !succeeded.has(history.names.find(f)));
  return missing && `no ${missing} operation succeeded`;
}
