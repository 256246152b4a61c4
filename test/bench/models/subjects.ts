import { models } from '../../../checkers/models/models.ts';
import { properties } from '../../../checkers/properties/catalogue.ts';
import { transactionModels } from '../../../checkers/transactions/model.ts';
import type { StoreFactory } from './load.ts';
import { chain } from './stores/chain.ts';
import { bank, counter, uniqueIds } from './stores/counters.ts';
import { listings } from './stores/listings.ts';
import { fencedResource, guardedUpdates, locks } from './stores/locks.ts';
import { kafka, log } from './stores/logs.ts';
import { queue } from './stores/queues.ts';
import { convergentRegisters, deletedKeys, registers, siblingRegisters, writeOnce } from './stores/registers.ts';
import { calls, echo, placement } from './stores/routing.ts';
import { sessions } from './stores/sessions.ts';
import { growingSet } from './stores/sets.ts';
import { snapshots } from './stores/snapshots.ts';
import { idempotency, jobQueue, jobs, saga, tcc } from './stores/submissions.ts';
import { transactions } from './stores/transactions.ts';
import { watches } from './stores/watches.ts';

/** Every name that `faultline check --model` accepts. */
export const catalogue: readonly string[] = [...models.keys(), ...transactionModels, ...properties.keys()];

export interface Subject {
  /** The model, and after a space its variant, if it has several. */
  readonly name: string;
  readonly model: string;
  readonly store: StoreFactory;
}

const fencedLeases = locks({ owners: true, ttlMs: 500, tokens: true });

const stores: Readonly<Record<string, StoreFactory>> = {
  register: registers(['read', 'write']),
  'cas-register': registers(['read', 'write', 'cas']),
  'cas-register five-values': registers(['read', 'write', 'cas'], 5),
  'write-once': writeOnce,
  'kv deletes': registers(['read', 'read', 'write', 'cas', 'delete']),
  'kv adds': counter({ totals: true }),
  'multi-register': transactions('registers'),
  mutex: locks({}),
  'owner-mutex': locks({ owners: true }),
  'owner-mutex leases': locks({ owners: true, ttlMs: 500 }),
  'fenced-mutex': fencedLeases,
  counter: counter(),
  'counter totals': counter({ totals: true }),
  'counter both-signs': counter({ bothSigns: true }),
  set: growingSet(),
  'fifo-queue': queue(),
  'unordered-queue': queue(),
  'list-append': transactions('lists'),
  'rw-register': transactions('registers'),
  'set-full': growingSet(),
  broadcast: growingSet('broadcast'),
  'g-set': growingSet(),
  'total-queue': queue({ redelivers: true }),
  'deleted-keys': deletedKeys,
  convergent: convergentRegisters,
  siblings: siblingRegisters,
  listings,
  queue: queue({ redelivers: true, receipts: true }),
  'queue-order': queue({ redelivers: true, receipts: true }),
  log,
  kafka,
  'maelstrom-kafka': kafka,
  watch: watches,
  'pn-counter': counter({ bothSigns: true }),
  'counter-bounds': counter(),
  bank,
  'unique-ids': uniqueIds,
  placement,
  'consistent-cut': snapshots,
  saga,
  'one-chain': chain,
  jobs,
  idempotency,
  'job-queue': jobQueue,
  tcc,
  calls,
  echo,
  'read-your-writes': sessions('registers'),
  'monotonic-reads': sessions('registers'),
  'monotonic-writes': sessions('registers'),
  'monotonic-writes sets': sessions('sets'),
  'writes-follow-reads': sessions('registers'),
  'writes-follow-reads sets': sessions('sets'),
  causal: sessions('registers'),
  'causal-reverse': sessions('sets'),
  'definite-hold': fencedLeases,
  'token-order': fencedLeases,
  fencing: fencedResource,
  'lost-updates': guardedUpdates,
};

export const subjects: readonly Subject[] = Object.entries(stores).map(([name, store]) => ({
  name,
  model: name.split(' ')[0]!,
  store,
}));
