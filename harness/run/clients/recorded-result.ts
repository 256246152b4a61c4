/** How the completion of an operation appears in the history. */
import type { ClientResult } from '../../client/client.ts';
import { abortedOnPurpose } from '../../workloads/aborts.ts';
import type { Workload } from '../../workloads/workload.ts';

export function asRecorded({ recordedResult }: Workload, f: string, given: ClientResult): ClientResult {
  if (recordedResult === undefined || given.type !== 'ok' || given.result === undefined) return given;
  const { result: returned, ...rest } = given;
  const result = recordedResult(f, returned);
  return result === undefined ? rest : { ...rest, result };
}

export const committedAbort = 'a transaction that had to fail was committed';

/** For a transaction that had to fail. Even without a response, a correct system never commits it. */
export function withIntendedFailure(result: ClientResult): ClientResult {
  const { node } = result;
  if (result.type !== 'ok') return { type: 'fail', error: result.error, node };
  return result.result === true
    ? { type: 'fail', error: abortedOnPurpose, node }
    : { type: 'info', error: committedAbort, node };
}
