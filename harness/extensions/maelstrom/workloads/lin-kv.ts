import type { Value } from '../../../../checkers/history/operation.ts';
import { linearizable } from '../../../../checkers/linearizability/checker.ts';
import type { Operation, Seen } from '../../../../system-under-test/contract/operation.ts';
import { integer, type Random } from '../../../support/random.ts';
import { perKey } from '../../../workloads/generator/combinators.ts';
import type { ClientOperation, Generator } from '../../../workloads/generator/generator.ts';
import type { Rpc } from '../../../workloads/message-protocol.ts';
import type { Workload } from '../../../workloads/workload.ts';
import type { MaelstromSettings } from '../settings.ts';
import { anyValue } from './fields.ts';
import { linKvFinalReads } from './lin-kv-final-reads.ts';
import { emptyReply, errorCodes, RpcError, readOnly, replyWith } from './protocol.ts';
import { maelstromDefaults } from './settings.ts';

const activeKeys = 2;
const operationsPerKey = 100;
/** Values repeat, so the check takes time exponential in a key's updates that are in flight or indeterminate. */
const maxOpenUpdates = 8;

export const linKv = ({ latencyMs }: MaelstromSettings): Workload => ({
  ...maelstromDefaults,
  name: 'lin-kv',
  summary: 'read, write and compare-and-set on rotating keys; linearizable per key',
  operations: ['read', 'write', 'cas'],
  timeoutMs: Math.max(1000, 10 * latencyMs),
  load: () => perKey({ active: activeKeys, operationsPerKey, start: (key) => register(key, null, 0) }),
  final: (nodes, keys) => linKvFinalReads(nodes, keys),
  checkers: () => [linearizable('cas-register', { vacuous: 'pass' })],
  protocol: { client: () => perform },
});

const readReply = replyWith({ value: anyValue });

/** A `cas` with error 20 or 22 has failed. As in Maelstrom, that implies nothing about the key's value. */
async function perform({ f, key = null, value = null }: Operation, rpc: Rpc): Promise<Seen> {
  if (f === 'read') return { value: (await readOnly(rpc({ type: 'read', key }, readReply).catch(nullIfAbsent))).value };
  if (f === 'write') {
    await rpc({ type: 'write', key, value }, emptyReply);
    return {};
  }
  const [from, to] = value as readonly [number, number];
  await rpc({ type: 'cas', key, from, to }, emptyReply);
  return { result: true };
}

function nullIfAbsent(error: unknown): { value: null } {
  if (error instanceof RpcError && error.code === errorCodes['key-does-not-exist']) return { value: null };
  throw error;
}

/** `seen` is the key's last known value. `open` counts its updates without a definite outcome. */
function register(key: number, seen: Value, open: number): Generator {
  return {
    next({ free, random }) {
      if (open >= maxOpenUpdates) return { kind: 'done' };
      const operation = { ...choose(random, seen), key };
      const rest = operation.f === 'read' ? this : register(key, seen, open + 1);
      return { kind: 'operation', worker: free[0]!, operation, rest };
    },
    update({ operation: { f, ...operation }, type, value = null }) {
      if (operation.key !== key || type === 'info') return this;
      const written = f === 'cas' ? (operation.value as readonly Value[])[1]! : operation.value!;
      const now = f === 'read' ? value : written;
      return register(key, type === 'ok' ? now : seen, f === 'read' ? open : open - 1);
    },
  };
}

/** Most swaps expect the last known value, so that some succeed even in a short run. */
function choose(random: Random, seen: Value): ClientOperation {
  const roll = random();
  const value = integer(random, 0, 5);
  if (roll < 0.45) return { f: 'read' };
  if (roll < (seen === null ? 0.9 : 0.65)) return { f: 'write', value };
  return { f: 'cas', value: [seen !== null && random() < 0.75 ? seen : integer(random, 0, 5), value] };
}
