/** Weak reads promise no time to converge. Without a bound, the final reads wait until the replicas agree, or stay apart. */

import type { Value } from '../../../checkers/history/operation.ts';
import { brief } from '../../../system-under-test/contract/json.ts';
import { defined } from '../../support/defined.ts';
import { count, counted } from '../../support/format.ts';
import { sleep } from '../../support/time.ts';
import { insist } from '../../workloads/generator/combinators.ts';
import { observed } from '../../workloads/generator/observed.ts';
import type { RunState } from '../run-state.ts';
import { stateOf } from '../verdict/disputed-keys.ts';
import type { RecoveryTimeout } from './recovery-timeout.ts';

const roundGapMs = 500;

/** What each node last returned for a key. */
type Replicas = Map<string, string>;

/** Its reads are not recorded, since the checkers hold each final read to be current. */
export async function untilConverged(
  state: RunState,
  recoveryTimeout: RecoveryTimeout,
  nodes: readonly string[],
  keys: readonly Value[],
): Promise<void> {
  const { plan, environment, signal } = state.options;
  const f = plan.workload.operations.includes('get') ? 'get' : 'read';
  recoveryTimeout.forgetStartLimit();
  using _ = state.waitFor('the replicas to converge', () => recoveryTimeout.leftMs);
  const seen = new Map(keys.map((key): [Value, Replicas] => [key, new Map()]));
  const replicasOf = (key: Value): Replicas => defined(seen.get(key), 'only the given keys are read');
  const isDisputed = (key: Value): boolean => new Set(replicasOf(key).values()).size > 1;
  const over = new AbortController();

  async function readAll(some: readonly Value[]): Promise<void> {
    const reads = some.flatMap((key) => nodes.map((node) => ({ f, key, node })));
    const generator = observed(insist(reads, { attempts: 1, restMs: 0 }), ({ operation, type, value = null }) => {
      const { key = null, node = '' } = operation;
      if (type === 'ok' && replicasOf(key).get(node) !== stateOf(value)) {
        replicasOf(key).set(node, stateOf(value));
        recoveryTimeout.improved();
      }
      if (recoveryTimeout.leftMs <= 0) over.abort();
    });
    await state.activeClients.probe(generator, over.signal);
  }

  let open = keys;
  let hasDiffered = false;
  for (let round = 0; open.length > 0 && !over.signal.aborted && !signal.aborted; round++) {
    if (round > 0) await sleep(environment.time, roundGapMs, signal);
    const unread = open.filter((key) => replicasOf(key).size < nodes.length);
    await readAll(open);
    if (round > 0 && unread.some((key) => replicasOf(key).size === nodes.length)) recoveryTimeout.recovered();
    hasDiffered ||= open.some(isDisputed);
    open = open.filter((key) => isDisputed(key) || replicasOf(key).size < nodes.length);
  }
  const apart = open.filter(isDisputed);
  if (signal.aborted || !hasDiffered) return;
  const [first] = apart;
  if (first === undefined) {
    state.observations.convergenceMs = Math.round(recoveryTimeout.waitedMs);
    return;
  }
  const [one, other] = Array.from(Map.groupBy(replicasOf(first), ([, read]) => read).values(), ([side]) => side?.[0]);
  state.observations.report(
    'unconverged',
    `the replicas still differed ${Math.round(recoveryTimeout.waitedMs / 1000)} s after the faults ended; ` +
      `${count(apart.length)} of ${counted(keys.length, 'key')} stayed apart, such as ${brief(first)} on ${one} and ${other}`,
  );
}
