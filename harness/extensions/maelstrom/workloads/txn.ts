import { z } from 'zod';
import type { Value } from '../../../../checkers/history/operation.ts';
import { isolated } from '../../../../checkers/transactions/checker.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import { OperationError } from '../../../../system-under-test/contract/operation.ts';
import { insist, phases } from '../../../workloads/generator/combinators.ts';
import type { Generator } from '../../../workloads/generator/generator.ts';
import { type TransactionShape, transactions } from '../../../workloads/generator/transactions.ts';
import type { MessageProtocol } from '../../../workloads/message-protocol.ts';
import type { Workload } from '../../../workloads/workload.ts';
import type { MaelstromSettings } from '../settings.ts';
import { anyValue } from './fields.ts';
import { batchesOf, firstKeyOf, keysPerRequest } from './keys.ts';
import { replyWith } from './protocol.ts';
import { maelstromDefaults } from './settings.ts';

type Step = readonly [f: string, key: Json, value: Json];

const reply = replyWith({ txn: z.array(z.tuple([z.string(), anyValue, anyValue])).nullable() });

export const txnListAppend = (settings: MaelstromSettings): Workload => ({
  ...transactional(settings, 'append'),
  name: 'txn-list-append',
  summary: 'transactions that append to lists and read them; strictly serializable',
  load: (series) => randomTransactions(settings, 'append', series),
  final: (nodes, keys) => readAll(settings, nodes, keys),
  checkers: () => [isolated('list-append')],
});

export const txnRwRegister = (settings: MaelstromSettings): Workload => ({
  ...transactional(settings, 'w'),
  name: 'txn-rw-register',
  summary: 'transactions that write registers and read them; strictly serializable',
  load(series) {
    const random = randomTransactions(settings, 'w', series);
    if (settings.maxTxnLength < 2 || settings.maxWritesPerKey < 2) return random;
    return withOpposedWrites(random, firstKeyOf(series) + firstOpposedKey);
  },
  // The second pass shows that the node was quiescent.
  final: (nodes, keys) => phases([readAll(settings, nodes, keys), readAll(settings, nodes, keys)]),
  checkers: () => [isolated('rw-register')],
});

const transactional = ({ restMs }: MaelstromSettings, write: TransactionShape['write']) => ({
  ...maelstromDefaults,
  operations: ['txn'],
  settleMs: restMs,
  protocol: protocol(write),
});

const randomTransactions = (
  { keyCount, maxTxnLength, maxWritesPerKey }: MaelstromSettings,
  write: TransactionShape['write'],
  series: string | undefined,
): Generator =>
  transactions(
    { write, maxSteps: maxTxnLength, activeKeys: keyCount, writesPerKey: maxWritesPerKey },
    firstKeyOf(series),
  );

/** Separates the keys of opposed writes from those of random transactions. */
const firstOpposedKey = 100_000_000;
const opposedChance = 0.02;

/**
 * Now and then, two consecutive transactions write two fresh keys in opposite orders. Only the last write of a register
 * reveals the order of writes, and two random transactions are seldom the last on two keys.
 */
function withOpposedWrites(inner: Generator, key: number, isSecond = false): Generator {
  return {
    next(context) {
      if (!isSecond && context.random() >= opposedChance) {
        const next = inner.next(context);
        return next.kind === 'done' ? next : { ...next, rest: withOpposedWrites(next.rest, key) };
      }
      const value = (isSecond ? [key + 1, key] : [key, key + 1]).map((each) => ['w', each, isSecond ? 2 : 1]);
      const rest = withOpposedWrites(inner, isSecond ? key + 2 : key, !isSecond);
      return { kind: 'operation', worker: context.free[0]!, operation: { f: 'txn', value }, rest };
    },
    update: (completed) => withOpposedWrites(inner.update(completed), key, isSecond),
  };
}

function readAll(settings: MaelstromSettings, nodes: readonly string[], keys: readonly Value[]): Generator {
  const reads = batchesOf(keys, keysPerRequest(settings)).flatMap((batch) =>
    nodes.map((node) => ({ f: 'txn', value: batch.map((key) => ['r', key, null]), node })),
  );
  return insist(reads, { attempts: 5, restMs: 100 });
}

function alterationOf(
  request: readonly Step[],
  steps: readonly Step[],
  write: TransactionShape['write'],
): string | undefined {
  if (steps.length !== request.length) return `expected ${request.length} steps, found ${steps.length}`;
  for (const [at, step] of steps.entries()) {
    const [f, key, value] = request[at]!;
    const isValidRead = write === 'w' || step[2] === null || Array.isArray(step[2]);
    if (step[0] === f && step[1] === key && (f === 'r' ? isValidRead : step[2] === value)) continue;
    const expected = f === 'r' ? `["r",${key},${write === 'w' ? 'VALUE' : 'LIST'}]` : JSON.stringify(request[at]);
    return `expected ${expected} as step ${at + 1}, found ${JSON.stringify(step).slice(0, 80)}`;
  }
  return undefined;
}

const protocol = (write: TransactionShape['write']): MessageProtocol => ({
  client: () => async (operation, rpc) => {
    const request = operation.value as readonly Step[];
    const steps = (await rpc({ type: 'txn', txn: request }, reply)).txn ?? [];
    const alteration = alterationOf(request, steps, write);
    if (alteration === undefined) return { value: steps };
    throw new OperationError(`txn_ok must repeat the transaction with only its reads filled in: ${alteration}`, {
      brokenContract: true,
    });
  },
});
