import { operationName } from '../../../system-under-test/contract/operation.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { UsageError, unknownName } from '../../support/errors.ts';
import { plan } from '../plan.ts';

/** An unknown operation would merely fail, so the replay could pass without executing the schedule. */
export function requireKnownOperations({ request, operations }: Schedule, file: string): void {
  const { workload, system } = plan(request);
  const isKnown = (f: string): boolean =>
    workload.operations.includes(f) ||
    // These lists include operations that need not succeed.
    ((system.stdio !== undefined || workload.object === 'feed') &&
      workload.checkers().some(({ operations }) => operations?.includes(f))) ||
    Object.hasOwn(system.operations, operationName({ ...workload, f }));
  const index = operations.findIndex(({ f }) => !isKnown(f));
  const unknown = operations[index];
  if (unknown === undefined) return;
  const { message } = unknownName('operation', unknown.f, workload.operations);
  throw new UsageError(`${file}: operations[${index}].f: ${message}`);
}
