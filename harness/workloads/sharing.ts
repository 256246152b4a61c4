/**
 * Workloads that share a cluster, written `a+b+c`. The first is the main workload, and the others are its companions.
 * No two of them may touch the same key, or a correct system would look broken.
 */
import type { System } from '../../system-under-test/contract/system.ts';
import { isModulePath } from '../support/module-file.ts';
import { knownWorkloads } from './catalogue.ts';
import type { Workload } from './workload.ts';

const separator = '+';

/** The main workload comes first. A path and the name of a user's workload may contain the separator, and are never split. */
export function workloadsIn(text: string): [main: string, ...companions: string[]] {
  const [main = text, ...companions] = text.split(separator);
  const isOne = [main, ...companions].some(isModulePath) || knownWorkloads().some(({ name }) => name === text);
  return isOne ? [text] : [main, ...companions];
}

export const joinWorkloads = (names: readonly string[]): string => names.join(separator);

/**
 * Whether the workload can be the main one of a shared cluster. The keys of a user's workload are unknown. Companions
 * would be paused with clients that are processes, and the compactions of a feed affect all keys.
 */
export const canHaveCompanions = (system: System, workload: Workload): boolean =>
  system.stdio === undefined &&
  workload.isOwn !== true &&
  !['request', 'feed'].includes(workload.object ?? '') &&
  workload.fromSystem === undefined &&
  workload.clients === 'in-process';

/**
 * These create their keys as they go, and check nothing else. The others have leases, check the state of the whole system,
 * or use queues and topics that a system may have to declare.
 */
const companions: readonly string[] = [
  ...['register', 'multi-register', 'append', 'wr', 'write-skew', 'long-fork', 'bank', 'sessions', 'set', 'counter'],
  ...['write-once', 'pn-counter', 'unique-ids', 'archive', 'idempotency', 'deletes', 'keyspace', 'listing'],
];

/** Whether the workload can be a companion. */
export const canShare = (system: System, workload: Workload): boolean =>
  canHaveCompanions(system, workload) && companions.includes(workload.name);

/** The workload with its name in every key. A listing allows only letters and digits there. */
export function onOwnKeys(workload: Workload): Workload {
  const prefix = workload.name.replaceAll('-', '');
  return { ...workload, load: (series = '', nodes) => workload.load(prefix + series, nodes) };
}
