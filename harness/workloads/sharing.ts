/**
 * Workloads that share a cluster, written `a+b+c`. The first is the main workload, which may be any built-in one. The
 * others are its companions.
 */
import type { System } from '../../system-under-test/contract/system.ts';
import { isModulePath } from '../support/module-file.ts';
import { workloads } from './built-in.ts';
import type { Workload } from './workload.ts';

const separator = '+';

/** The main workload comes first. The path of a module is always one workload. */
export const workloadsIn = (text: string): string[] => (isModulePath(text) ? [text] : text.split(separator));

export const joinWorkloads = (names: readonly string[]): string => names.join(separator);

/** Whether the workload can be the main one of a shared cluster. The keys of a user's workload are unknown. */
export const canHaveCompanions = (system: System, workload: Workload): boolean =>
  system.stdio === undefined && workload.fromSystem === undefined && workloads.includes(workload);

/** Whether the workload can be a companion. */
export const canShare = (system: System, workload: Workload): boolean =>
  canHaveCompanions(system, workload) && workload.clients === 'in-process' && workload.leaseMs === undefined;
