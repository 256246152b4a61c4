/**
 * The load moves on to new keys, so it cannot show that the keys from before a fault are still writable. These writes
 * follow the final reads, so that they hide no loss. They are not in the history, whose checkers take those reads as final.
 */
import { brief } from '../../../system-under-test/contract/json.ts';
import { nsPerMs, sleep } from '../../support/time.ts';
import { list } from '../../workloads/generator/combinators.ts';
import { observed } from '../../workloads/generator/observed.ts';
import type { RunState } from '../run-state.ts';
import { whyNotRecovered } from '../verdict/recorded-run.ts';
import { idleTimeoutOf } from './idle-timeout.ts';

const maxKeys = 10;
const retryMs = 200;
/** Above the values of the load, since a set may reject an element that it has. */
const firstValue = 1_000_000;

export async function writeOldKeys(state: RunState): Promise<void> {
  const { plan, environment, signal } = state.options;
  const { activeClients: clients, timeoutAfterLoad: recoveryTimeout, nowNs: startNs } = state;
  const { isOwn, leaseMs, object } = plan.workload;
  // A write may need its lock.
  if (isOwn || leaseMs !== undefined || plan.system.stdio !== undefined) return;
  const old = [...state.keys.firstWrites.values()].filter(({ time }) => time < state.recorder.lastNoteNs);
  const step = Math.ceil(old.length / maxKeys);
  const { services, expectation } = clients.serviceLog;
  const isUnreadable = services.some(({ f, isOut }) => f === 'read' && isOut);
  if (isUnreadable || whyNotRecovered(state.observations) !== undefined) return;
  const nodesFor = (f: string): string[] =>
    clients.nodes.filter(
      (node) =>
        !expectation.eachNodeServes || services.some((one) => one.f === f && one.node === node && one.hasSucceeded),
    );
  // Unless each node must serve, one acknowledgment of a key is enough.
  let open = old
    .filter((_, at) => at % step === 0)
    .flatMap(({ f, key }) => nodesFor(f).map((node) => ({ f, key, node })));
  if (open.length === 0) return;

  const limitMs = idleTimeoutOf(state);
  const leftMs = (): number => Math.max(limitMs - (state.nowNs - startNs) / nsPerMs, recoveryTimeout?.leftMs ?? 0);
  using _ = state.waitFor('writes to earlier keys to succeed', leftMs);
  let written = 0;
  const nextValue = (): number => (object === 'counter' ? 1 : firstValue + written++);
  for (let round = 0; open.length > 0 && leftMs() > 0 && !signal.aborted; round++) {
    if (round > 0) await sleep(environment.time, retryMs, signal);
    const writes = observed(list(open.map((write) => ({ ...write, value: nextValue() }))), ({ operation, type }) => {
      if (type !== 'ok') return;
      open = open.filter(
        ({ key, node }) => key !== operation.key || (expectation.eachNodeServes && node !== operation.node),
      );
    });
    // Concurrent writes may have conflicted.
    await clients.probe(writes, signal, round === 0 ? undefined : 1);
  }
  const [first] = open;
  if (first === undefined || signal.aborted) return;
  const where = expectation.eachNodeServes ? ` at ${first.node}` : '';
  const seconds = Math.round((state.nowNs - startNs) / nsPerMs / 1000);
  state.observations.report(
    'stalled-operation',
    `after the faults ended, ${first.f} of the earlier key ${brief(first.key)}${where} kept failing for ${seconds} s`,
  );
}
