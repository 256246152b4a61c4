import type { Checker } from '../checker.ts';
import type { Value } from '../history/operation.ts';
import { isList } from '../history/tables/values.ts';
import { calls } from './applications/calls.ts';
import { consistentCut } from './applications/consistent-cut.ts';
import { echoes } from './applications/echoes.ts';
import { idempotency } from './applications/idempotency.ts';
import { jobQueue } from './applications/job-queue.ts';
import { jobs } from './applications/jobs.ts';
import { oneChain } from './applications/one-chain.ts';
import { placement } from './applications/placement.ts';
import { saga } from './applications/saga.ts';
import { tcc } from './applications/tcc.ts';
import { bank } from './counters/bank.ts';
import { counterBounds } from './counters/counter-bounds.ts';
import { pnCounter } from './counters/pn-counter.ts';
import { uniqueIds } from './counters/unique-ids.ts';
import { listings } from './listings/listings.ts';
import { definiteHoldOverlap } from './locks/definite-hold.ts';
import { fencing } from './locks/fencing.ts';
import { lostUpdates } from './locks/lost-updates.ts';
import { tokenOrder } from './locks/token-order.ts';
import { kafka, maelstromKafka } from './queues/kafka.ts';
import { log } from './queues/log.ts';
import { queue } from './queues/queue.ts';
import { queueOrder } from './queues/queue-order.ts';
import { totalQueue } from './queues/total-queue.ts';
import { convergent } from './registers/convergent.ts';
import { causal } from './sessions/causal.ts';
import { causalReverse } from './sessions/causal-reverse.ts';
import { monotonicReads, monotonicWrites, readYourWrites, writesFollowReads } from './sessions/session-guarantees.ts';
import { deletedKeys } from './sets/deleted-keys.ts';
import { broadcast, gSet, setFull } from './sets/set-full.ts';
import { watch } from './watches/watch.ts';

/** The parameters of properties, as the command line has them. */
export interface PropertyOptions {
  readonly initial?: Value;
  readonly accounts?: readonly Value[];
  readonly negativeBalances?: boolean;
  readonly linearizable?: boolean;
}

/** `initial` has the wrong type for the property. */
export class InvalidInitial extends Error {}

interface Entry {
  /** The name for `--model`, if it differs from the checker's. */
  readonly name?: string;
  /** Receives only the options in `takes`. @throws InvalidInitial */
  readonly create: (options: PropertyOptions) => Checker;
  readonly takes?: readonly (keyof PropertyOptions)[];
}

const entries: readonly Entry[] = [
  { create: ({ linearizable = false }) => setFull({ linearizable, unread: 'noted' }), takes: ['linearizable'] },
  { create: broadcast },
  { create: gSet, takes: ['linearizable'] },
  { create: ({ initial = [] }) => totalQueue({ initial: elementsOf(initial) }), takes: ['initial'] },
  { create: deletedKeys },
  { create: () => convergent() },
  { create: () => convergent({ siblings: true }) },
  { create: listings },
  { create: queue },
  { create: queueOrder },
  { create: log },
  { create: kafka },
  { create: maelstromKafka, name: 'maelstrom-kafka' },
  { create: watch },
  { create: ({ initial = 0 }) => pnCounter({ initial: countOf(initial) }), takes: ['initial'] },
  { create: ({ initial = 0 }) => counterBounds({ initial: countOf(initial) }), takes: ['initial'] },
  {
    create: ({ initial, ...options }) =>
      bank({ ...options, ...(initial !== undefined && { total: totalOf(initial) }) }),
    takes: ['initial', 'accounts', 'negativeBalances'],
  },
  { create: uniqueIds },
  { create: placement },
  { create: consistentCut },
  { create: saga },
  { create: oneChain },
  { create: jobs },
  { create: idempotency },
  { create: jobQueue },
  { create: tcc },
  { create: calls },
  { create: echoes },
  { create: readYourWrites, takes: ['initial'] },
  { create: monotonicReads, takes: ['initial'] },
  { create: monotonicWrites, takes: ['initial'] },
  { create: writesFollowReads, takes: ['initial'] },
  { create: causal, takes: ['initial'] },
  { create: causalReverse },
  { create: () => definiteHoldOverlap() },
  { create: tokenOrder },
  { create: () => fencing() },
  { create: () => lostUpdates() },
];

export interface BuiltInProperty extends Required<Omit<Entry, 'name'>> {
  readonly summary: string;
  /** The checker with its default options. */
  readonly checker: Checker;
}

/** Every built-in property, by its name for `--model`. */
export const properties: ReadonlyMap<string, BuiltInProperty> = new Map(
  entries.map(({ name, create, takes = [] }) => {
    const checker = create({});
    return [name ?? checker.name, { create, takes, checker, summary: checker.traits?.summary ?? '' }];
  }),
);

function totalOf(initial: Value): number {
  if (typeof initial === 'number' && Number.isFinite(initial)) return initial;
  throw invalid('the total of all accounts, such as 100', initial);
}

function countOf(initial: Value): number {
  if (typeof initial === 'number' && Number.isSafeInteger(initial)) return initial;
  throw invalid('an integer for a counter', initial);
}

function elementsOf(initial: Value): readonly Value[] {
  if (isList(initial)) return initial;
  throw invalid("a list for a queue, such as '[1,2]'", initial);
}

const invalid = (expected: string, found: Value): InvalidInitial =>
  new InvalidInitial(`expected ${expected}, got ${typeof found === 'number' ? found : JSON.stringify(found)}`);
