import type { Value } from '../../checkers/history/operation.ts';
import { linearizable } from '../../checkers/linearizability/checker.ts';
import { integer, pick } from '../support/random.ts';
import { withAborts } from './aborts.ts';
import { finalReads } from './final-reads.ts';
import { perKey } from './generator/combinators.ts';
import type { Context, Generator } from './generator/generator.ts';
import { withFewOpenWrites } from './open-writes.ts';
import { conflictingTransactions } from './situations/overlaps.ts';
import type { Workload } from './workload.ts';

/** A few short-lived groups at a time, so that indeterminate operations do not accumulate on one. */
const activeGroups = 2;
const operationsPerGroup = 60;
/** A transaction touches registers of one group only, so that each group can be checked independently. */
const registers = ['a', 'b', 'c'];
const maxSteps = 4;

export const multiRegister: Workload = withAborts({
  name: 'multi-register',
  summary:
    'transactions of reads and writes over rotating groups of registers, retried after a lost response; strictly serializable',
  operations: ['txn'],
  situations: [conflictingTransactions],
  clients: 'in-process',
  sessions: true,
  attempts: 2,
  timeoutMs: 1000,
  load: (series = '') =>
    perKey({
      active: activeGroups,
      operationsPerKey: operationsPerGroup,
      start: (n) => withFewOpenWrites(`g${series}${n}`, groupKey(`g${series}${n}`, 1)),
    }),
  final: (nodes, keys) => finalReads(nodes, keys, (key) => ({ f: 'txn', key, value: registers.map(readStep(key)) })),
  checkers: () => [linearizable('multi-register', { vacuous: 'pass' })],
});

/** `next` is the next value to write, which keeps written values unique. */
function groupKey(key: string, next: number): Generator {
  return {
    next(context) {
      const steps = Array.from({ length: integer(context.random, 1, maxSteps + 1) }, (_, at) =>
        drawStep(key, next + at, context),
      );
      const operation = { f: 'txn', key, value: steps };
      return { kind: 'operation', worker: context.free[0]!, operation, rest: groupKey(key, next + steps.length) };
    },
    update() {
      return this;
    },
  };
}

function drawStep(key: string, value: number, { random }: Context): Value {
  const register = pick(random, registers);
  return random() < 0.5 ? readStep(key)(register) : ['w', nameOf(key, register), value];
}

const readStep =
  (key: Value) =>
  (register: string): Value => ['r', nameOf(key, register), null];

const nameOf = (key: Value, register: string): string => `${String(key)}/${register}`;
