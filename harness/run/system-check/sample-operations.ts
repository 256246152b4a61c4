/** One valid call of each operation that needs no earlier one. */

import type { Json } from '../../../system-under-test/contract/json.ts';
import { allowedLeaseMs } from '../../../system-under-test/contract/leases.ts';
import { offersOperation, type System } from '../../../system-under-test/contract/system.ts';
import type { Step } from './experiment.ts';

export interface Sample {
  readonly name: string;
  readonly value?: (key: string) => Json;
  /** For a change of an unused key: the operation that shows its effect, and the value that it then returns. */
  readonly effect?: { readonly read: string; readonly value: Json };
}

export const sampleLeaseMs = ({ leases }: System): number => allowedLeaseMs(10_000, leases);

const changes = (system: System): Sample[] => [
  { name: 'write', value: () => 1, effect: { read: 'read', value: 1 } },
  { name: 'set-add', value: () => 1, effect: { read: 'set-read', value: [1] } },
  { name: 'counter-add', value: () => 1, effect: { read: 'counter-read', value: 1 } },
  { name: 'cas', value: () => [null, 1], effect: { read: 'read', value: 1 } },
  { name: 'txn', value: (key) => [['w', key, 1]] },
  { name: 'list-txn', value: (key) => [['append', key, 1]] },
  { name: 'counter-txn', value: (key) => [['add', key, 1]] },
  { name: 'enqueue', value: () => 1 },
  { name: 'produce', value: () => 1 },
  { name: 'acquire', value: () => ({ owner: 'p1', ttlMs: sampleLeaseMs(system) }) },
  { name: 'delete', value: () => null },
  { name: 'fenced-write', value: () => ({ token: 1, value: 1 }) },
  { name: 'lease-write', value: () => 1, effect: { read: 'lease-read', value: 1 } },
  { name: 'idempotent-request', value: () => 1 },
  { name: 'job-submit', value: () => null },
  { name: 'feed-put', value: () => 1 },
];

const reads: readonly Sample[] = ['read', 'set-read', 'counter-read'].map((name) => ({ name }));

export const changesOf = (system: System): Sample[] =>
  changes(system).filter(({ name }) => offersOperation(system, name));

export const readsOf = (system: System): Sample[] => reads.filter(({ name }) => offersOperation(system, name));

export const stepOf = ({ name, value }: Sample, key: string): Step =>
  value === undefined ? [name, key] : [name, key, value(key)];
