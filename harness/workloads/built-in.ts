import * as ofExtensions from '../extensions/workloads.ts';
import { append } from './append.ts';
import { archive } from './archive.ts';
import { bank } from './bank.ts';
import { callsWorkload } from './calls.ts';
import { counter } from './counter.ts';
import { deletes } from './deletes.ts';
import { fencedLock } from './fenced-lock.ts';
import { idempotencyWorkload } from './idempotency.ts';
import { jobQueueWorkload } from './job-queue.ts';
import { jobsWorkload } from './jobs.ts';
import { keyspace } from './keyspace.ts';
import { ledgerWorkload } from './ledger.ts';
import { listing } from './listing/listing.ts';
import { lock } from './lock.ts';
import { logWorkload } from './log.ts';
import { longFork } from './long-fork.ts';
import { multiRegister } from './multi-register.ts';
import { placement } from './placement.ts';
import { pnCounterWorkload } from './pn-counter.ts';
import { fifoQueueWorkload, queueWorkload } from './queue.ts';
import { register } from './register.ts';
import { sagaWorkload } from './saga.ts';
import { sessions } from './sessions.ts';
import { set } from './set.ts';
import { snapshotWorkload } from './snapshot.ts';
import { tccWorkload } from './tcc.ts';
import { unfencedLock } from './unfenced-lock.ts';
import { uniqueIdsWorkload } from './unique-ids.ts';
import { watchWorkload } from './watch/watch.ts';
import type { Workload } from './workload.ts';
import { wr } from './wr.ts';
import { writeOnce } from './write-once.ts';
import { writeSkew } from './write-skew.ts';

/** Gets the system's options. The checkers must not depend on them, because `check` has none. */
export type StdioWorkload = (options: Readonly<Record<string, string>>) => Workload;

type StdioTable = Readonly<Record<string, StdioWorkload>>;

const added = Object.values<Workload | StdioTable>(ofExtensions);
const isWorkload = (one: Workload | StdioTable): one is Workload => typeof one.name === 'string';

export const stdioTables = added.filter((one): one is StdioTable => !isWorkload(one));

/** Every workload, in the order in which a campaign runs them. */
export const workloads: readonly Workload[] = [
  ...[register, multiRegister, append, wr, writeSkew, longFork, bank],
  ...[sessions, set, counter, lock, fencedLock, unfencedLock, writeOnce, pnCounterWorkload, uniqueIdsWorkload],
  ...[archive, placement, snapshotWorkload, sagaWorkload, tccWorkload, ledgerWorkload, jobsWorkload, callsWorkload],
  ...[queueWorkload, fifoQueueWorkload, logWorkload, idempotencyWorkload, jobQueueWorkload, watchWorkload],
  ...added.filter(isWorkload),
  deletes,
  keyspace,
  listing,
];
