import { OK } from '../../../checkers/history/history.ts';
import { field, inputOf } from '../../../checkers/properties/common/operation-fields.ts';
import { listings } from '../../../checkers/properties/listings/listings.ts';
import { scanOperations } from '../../../checkers/properties/listings/scans.ts';
import { hasBuiltIn } from '../../../system-under-test/contract/system.ts';
import { abortOperation, asTransaction } from '../aborts.ts';
import { withContests } from '../generator/contests.ts';
import { type Situation, sentOperations } from '../situations/situation.ts';
import type { Workload } from '../workload.ts';
import { type ChangeOptions, changes } from './changes.ts';
import { adaptScan, finalScans, type ScanOptions, scans } from './scans.ts';

const concurrentScans = 3;

const loadOf =
  (offered: Omit<ChangeOptions & ScanOptions, 'series'>): Workload['load'] =>
  (series = '') =>
    withContests(changes({ ...offered, series }), {
      scripts: Array.from({ length: concurrentScans }, (_, script) => scans({ ...offered, series }, script)),
      backgroundRatio: 1,
    });

const continuedScans: Situation = {
  name: 'pages that continued a scan',
  isMain: true,
  count: (history) =>
    sentOperations(history, scanOperations).filter(
      (op) => history.outcome[op] === OK && (field(inputOf(history, op) ?? null, 'cursor') ?? null) !== null,
    ).length,
};

export const listing: Workload = {
  name: 'listing',
  summary:
    'list ranges in pages while keys are created, overwritten and deleted; each lasting key appears once, in order',
  operations: ['write', 'delete', 'scan-prefix', 'scan-range'],
  optional: ['delete', 'scan-range'],
  occasional: [abortOperation],
  traits: { unsuitableReads: ['sequential', 'eventual'] },
  situations: [continuedScans],
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: loadOf({ deletes: true, aborts: false, hasRanges: true }),
  final: finalScans,
  configured: (_, system) => ({
    load: loadOf({
      deletes: Object.hasOwn(system.operations, 'delete'),
      aborts: hasBuiltIn(system, abortOperation),
      hasRanges: Object.hasOwn(system.operations, 'scan-range'),
    }),
    recordedOperation: (operation) =>
      scanOperations.includes(operation.f)
        ? { ...operation, value: { ...(operation.value as object), ...system.guarantees?.listings } }
        : asTransaction(operation),
  }),
  adapt: adaptScan,
  checkers: () => [listings()],
};
