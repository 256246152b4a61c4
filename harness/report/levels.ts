import { describeLevels } from '../../checkers/transactions/describe-levels.ts';
import { fieldsOf } from '../diagnosis/failures/fields.ts';
import type { Finding } from '../store/run-record.ts';

/** For each transaction checker: the isolation level that it checked, and the strongest that held. */
export const describeIsolationLevels = (findings: readonly Finding[]): string[] => [
  ...new Set(findings.flatMap(({ details }) => describeLevels(fieldsOf(details)) ?? [])),
];
