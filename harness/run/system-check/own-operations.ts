import type { Value } from '../../../checkers/history/operation.ts';
import type { Operation } from '../../../system-under-test/contract/operation.ts';
import { operationName } from '../../../system-under-test/contract/operation.ts';
import { isOwnVersion, type System } from '../../../system-under-test/contract/system.ts';
import { operationForms } from '../../../system-under-test/define/operation-forms.ts';
import { Client } from '../../client/client.ts';
import { explainTimeout } from '../../client/request-timeout.ts';
import { randomFrom } from '../../support/random.ts';
import { nsPerMs, type Time } from '../../support/time.ts';
import { finalRequirement } from '../../workloads/final-reads.ts';
import { limit, until } from '../../workloads/generator/combinators.ts';
import type { Generator } from '../../workloads/generator/generator.ts';
import type { Workload } from '../../workloads/workload.ts';
import { keysOf } from '../clients/used-keys.ts';
import { drive } from '../clients/workers.ts';
import { placeIn, SystemFileError, type Trial } from './experiment.ts';

const maxOperations = 40;
const phaseMs = 5000;
const workers = 2;

/** Whether a system defines the operation under `ownOperations`. */
export const isOwnOperation = (system: System, name: string): boolean =>
  !Object.hasOwn(operationForms, name) || isOwnVersion(system, name);

/**
 * Performs the first operations of a workload's load, and its final operations. Only the workload's checkers know the right
 * results, so each kind of operation merely has to succeed once. Resolves to a note on the kinds that did not occur.
 *
 * @throws SystemFileError
 */
export async function tryWorkload(trial: Trial, workload: Workload, time: Time): Promise<string | undefined> {
  const { nodes, system } = trial;
  const { attempts, object } = workload;
  const timeoutMs = system.requestTimeoutMs ?? workload.timeoutMs;
  const keys = new Set<Value>();
  const succeeded = new Set<string>();
  const errors = new Map<string, string>();
  const work = (phase: string, generator: Generator): Promise<void> =>
    drive({
      generator: until(time.nowNs() + phaseMs * nsPerMs, limit(maxOperations, generator)),
      workers,
      time,
      random: randomFrom(1, phase),
      processes: Array.from({ length: workers }, (_, worker) => worker),
      signal: new AbortController().signal,
      async perform(_worker, _process, operation) {
        const { f } = operation;
        for (const key of keysOf(operation)) keys.add(key);
        const performer = trial.performer();
        const seeksServer = system.health.servedBy !== undefined;
        const client = new Client({
          performer,
          nodes: trial.servers,
          timeoutMs,
          attempts,
          object,
          seeksServer,
          sessions: false,
          newRequestId: trial.newRequestId,
        });
        const result = await client.perform(operation).finally(() => performer.close());
        const mayFail = phase === 'final' ? finalRequirement(workload, f) === 'none' : workload.occasional?.includes(f);
        if (result.type === 'ok') succeeded.add(f);
        else if (!mayFail) errors.set(f, result.error);
        return result;
      },
    });
  await work('load', workload.load(trial.key('load'), nodes));
  await work('final', workload.final(nodes, [...keys]));
  for (const [f, error] of errors) {
    if (succeeded.has(f)) continue;
    const name = operationName({ f, object } as Operation);
    const place =
      object === 'request'
        ? placeIn(system, 'requests', f)
        : placeIn(system, isOwnOperation(system, name) ? 'ownOperations' : 'operations', name);
    throw new SystemFileError(
      place,
      `no ${f} operation succeeded; the last error: ${explainTimeout(error, timeoutMs)}`,
    );
  }
  const untried = workload.operations.filter((f) => !succeeded.has(f));
  return untried.length === 0 ? undefined : `not among its first operations, and not checked: ${untried.join(', ')}`;
}
