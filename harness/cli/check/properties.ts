import type { Checker } from '../../../checkers/checker.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { isList } from '../../../checkers/history/tables/values.ts';
import { UsageError } from '../../support/errors.ts';
import { type PropertyOptions, rejectOtherOptions } from './property-options.ts';

interface NamedProperty {
  readonly summary: string;
  /** The options that the property accepts. Others are rejected. */
  readonly takes?: readonly (keyof PropertyOptions)[];
  /** @throws UsageError */
  readonly checker: (options: PropertyOptions) => Promise<Checker>;
}

const sessionGuarantees = () => import('../../../checkers/properties/sessions/session-guarantees.ts');
const sets = () => import('../../../checkers/properties/sets/set-full.ts');

/** The properties that `--model` accepts besides models. Each is loaded on demand. */
export const properties: ReadonlyMap<string, NamedProperty> = new Map(
  Object.entries<NamedProperty>({
    'set-full': {
      summary: 'add and read of a set: no element is lost; stale reads are reported, or violations with --linearizable',
      takes: ['linearizable'],
      checker: async ({ linearizable = false }) => (await sets()).setFull({ linearizable, unread: 'noted' }),
    },
    broadcast: {
      summary: 'broadcast a message, read all messages of a node: every message reaches every node',
      checker: async () => (await sets()).broadcast(),
    },
    'total-queue': {
      summary: 'enqueue, dequeue, drain: every enqueued element is dequeued; --initial LIST',
      takes: ['initial'],
      checker: async ({ initial }) =>
        (await import('../../../checkers/properties/queues/total-queue.ts')).totalQueue(
          initial === undefined ? {} : initialQueue(initial),
        ),
    },
    queue: {
      summary: 'enqueue, dequeue, acknowledge: every element is delivered, and never again once acknowledged',
      checker: async () => (await import('../../../checkers/properties/queues/queue.ts')).queue(),
    },
    'queue-order': {
      summary: 'enqueue, dequeue, acknowledge: elements are delivered in FIFO order',
      checker: async () => (await import('../../../checkers/properties/queues/queue-order.ts')).queueOrder(),
    },
    log: {
      summary: 'produce, fetch: one log with offsets, in which nothing is lost, moved, repeated or skipped',
      checker: async () => (await import('../../../checkers/properties/queues/log.ts')).log(),
    },
    kafka: {
      summary:
        "send, poll, txn, assign, subscribe: the rules of log for Kafka's clients, and no consumer skips or rewinds",
      checker: async () => (await import('../../../checkers/properties/queues/kafka.ts')).kafka(),
    },
    'maelstrom-kafka': {
      summary: "kafka with the guarantees of Maelstrom's workload: only the sends of one client are ordered",
      checker: async () => (await import('../../../checkers/properties/queues/kafka.ts')).maelstromKafka(),
    },
    watch: {
      summary: 'put, delete, batch, subscribe, watch: a change feed loses, repeats, reorders and invents no event',
      checker: async () => (await import('../../../checkers/properties/watches/watch.ts')).watch(),
    },
    'pn-counter': {
      summary: 'add and read: the final reads equal the sum of the adds; --initial NUMBER',
      takes: ['initial'],
      checker: async ({ initial }) =>
        (await import('../../../checkers/properties/counters/pn-counter.ts')).pnCounter({
          initial: numberOf(initial, 0),
        }),
    },
    'counter-bounds': {
      summary: 'add and read: every read is within the bounds set by the adds so far; --initial NUMBER',
      takes: ['initial'],
      checker: async ({ initial }) =>
        (await import('../../../checkers/properties/counters/counter-bounds.ts')).counterBounds({
          initial: numberOf(initial, 0),
        }),
    },
    bank: {
      summary:
        'every read of all accounts finds the same total; --initial TOTAL, --accounts LIST, --no-negative-balances',
      takes: ['initial', 'accounts', 'negativeBalances'],
      checker: async ({ initial, accounts, negativeBalances }) =>
        (await import('../../../checkers/properties/counters/bank.ts')).bank({
          ...(initial === undefined ? {} : { total: totalOf(initial) }),
          ...(accounts === undefined ? {} : { accounts }),
          ...(negativeBalances === undefined ? {} : { negativeBalances }),
        }),
    },
    'unique-ids': {
      summary: 'generate never returns an id twice',
      checker: async () => (await import('../../../checkers/properties/counters/unique-ids.ts')).uniqueIds(),
    },
    placement: {
      summary: 'lookup of a key: one placement per epoch, distinct nodes, balance, and no unnecessary moves',
      checker: async () => (await import('../../../checkers/properties/applications/placement.ts')).placement(),
    },
    'consistent-cut': {
      summary: 'transfer, start-snapshot, get-snapshot: every snapshot is a consistent global state',
      checker: async () =>
        (await import('../../../checkers/properties/applications/consistent-cut.ts')).consistentCut(),
    },
    saga: {
      summary:
        'start-saga, saga-status and statement: every saga is complete or compensated, and each step counts once',
      checker: async () => (await import('../../../checkers/properties/applications/saga.ts')).saga(),
    },
    'one-chain': {
      summary: 'submit, get-blocks, get-balance: all blocks form one chain, and every response agrees with it',
      checker: async () => (await import('../../../checkers/properties/applications/one-chain.ts')).oneChain(),
    },
    jobs: {
      summary: 'submit-job and job-result: word counts are correct, and no result changes',
      checker: async () => (await import('../../../checkers/properties/applications/jobs.ts')).jobs(),
    },
    idempotency: {
      summary: 'idempotent-request and idempotent-effects: each key takes effect once and always gets the same reply',
      checker: async () => (await import('../../../checkers/properties/applications/idempotency.ts')).idempotency(),
    },
    'job-queue': {
      summary: 'job-submit and job-status: every accepted job finishes, and takes effect as often as guaranteed',
      checker: async () => (await import('../../../checkers/properties/applications/job-queue.ts')).jobQueue(),
    },
    tcc: {
      summary: 'tcc, tcc-status and holdings: try-confirm-cancel transactions are atomic',
      checker: async () => (await import('../../../checkers/properties/applications/tcc.ts')).tcc(),
    },
    calls: {
      summary: 'call, served, get-plan: no call is executed twice, and no node reverts to an old plan',
      checker: async () => (await import('../../../checkers/properties/applications/calls.ts')).calls(),
    },
    'read-your-writes': {
      summary: 'sets, lists and registers: a process reads its own writes',
      takes: ['initial'],
      checker: async (options) => (await sessionGuarantees()).readYourWrites(sessionOptions(options)),
    },
    'monotonic-reads': {
      summary: 'sets, lists and registers: a process never reads an older state than it has already read',
      takes: ['initial'],
      checker: async (options) => (await sessionGuarantees()).monotonicReads(sessionOptions(options)),
    },
    'monotonic-writes': {
      summary: 'sets, lists and registers: the writes of a process appear in order',
      takes: ['initial'],
      checker: async (options) => (await sessionGuarantees()).monotonicWrites(sessionOptions(options)),
    },
    'writes-follow-reads': {
      summary: 'sets, lists and registers: a write appears only together with the writes that its process had read',
      takes: ['initial'],
      checker: async (options) => (await sessionGuarantees()).writesFollowReads(sessionOptions(options)),
    },
    causal: {
      summary: 'registers: no read is older than a write that causally precedes it; --initial VALUE',
      takes: ['initial'],
      checker: async (options) =>
        (await import('../../../checkers/properties/sessions/causal.ts')).causal(sessionOptions(options)),
    },
    'lost-updates': {
      summary: 'read and write of {"n": n}, changed by one client at a time: no two writes produce the same n',
      checker: async () => (await import('../../../checkers/properties/locks/lost-updates.ts')).lostUpdates(),
    },
    'causal-reverse': {
      summary: 'sets and lists: a write appears only with all writes that completed before it was invoked',
      checker: async () => (await import('../../../checkers/properties/sessions/causal-reverse.ts')).causalReverse(),
    },
  }),
);

/** Builds a property's checker with the given options. @throws UsageError */
export async function propertyNamed(name: string, options: PropertyOptions): Promise<Checker | undefined> {
  const property = properties.get(name);
  if (property === undefined) return undefined;
  rejectOtherOptions(options, property.takes ?? [], name);
  const { standalone } = await import('../../../checkers/framework/property.ts');
  return standalone(await property.checker(options));
}

const sessionOptions = ({ initial }: PropertyOptions) => (initial === undefined ? {} : { initial });

/** Parses a bank's initial total. @throws UsageError */
function totalOf(initial: Value): number {
  if (Number.isFinite(initial)) return initial as number;
  throw new UsageError(
    `--initial: expected the total of all accounts, such as 100, got ${typeof initial === 'number' ? initial : JSON.stringify(initial)}`,
  );
}

function numberOf(initial: Value | undefined, fallback: number): number {
  if (initial === undefined) return fallback;
  if (typeof initial === 'number' && Number.isSafeInteger(initial)) return initial;
  throw new UsageError(`--initial: expected an integer for a counter, got ${JSON.stringify(initial)}`);
}

function initialQueue(initial: Value): { readonly initial: readonly Value[] } {
  if (isList(initial)) return { initial };
  throw new UsageError(`--initial: expected a list for a queue, such as '[1,2]', got ${JSON.stringify(initial)}`);
}
