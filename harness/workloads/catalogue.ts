import { operationName } from '../../system-under-test/contract/operation.ts';
import { offersOperation, type System } from '../../system-under-test/contract/system.ts';
import { unknownName } from '../support/errors.ts';
import { isModulePath } from '../support/module-file.ts';
import { type StdioWorkload, stdioTables, workloads } from './built-in.ts';
import { exclusionOf, type RunContext } from './exclusions.ts';
import type { Workload } from './workload.ts';
import { loadWorkloadFile } from './workload-file.ts';

export { workloads };

/** The names of the built-in workloads with this trait, in catalogue order. */
export const workloadNamesWith = (trait: keyof NonNullable<Workload['traits']>): readonly string[] =>
  workloads.filter(({ traits }) => traits?.[trait]).map(({ name }) => name);

let userWorkloads: readonly Workload[] = [];

/** Registers the workloads from the user's config file in this process. */
export function registerUserWorkloads(own: readonly Workload[]): void {
  userWorkloads = own;
}

/**
 * The built-in workloads, followed by those from the user's config. The user's take precedence, so that a new built-in
 * workload does not replace one of the same name.
 */
export const knownWorkloads = (): readonly Workload[] => [
  ...workloads.filter(({ name }) => !userWorkloads.some((own) => own.name === name)),
  ...userWorkloads,
];

/** The workloads for systems with `System.stdio`, by name. */
export const stdioWorkloads = (): ReadonlyMap<string, StdioWorkload> =>
  new Map(stdioTables.flatMap((table) => Object.entries(table)));

/** Looks up a workload by name, or loads it from the module at that path. @throws UsageError */
export function workloadNamed(name: string): Workload {
  if (isModulePath(name)) return loadWorkloadFile(name);
  const found = knownWorkloads().find((workload) => workload.name === name);
  const names = knownWorkloads().map((workload) => workload.name);
  if (found !== undefined) return found;
  const create = stdioWorkloads().get(name);
  if (create !== undefined) return create({});
  throw unknownName('workload', name, names);
}

/** The workload's operations, qualified by `operationName`. */
export const operationNames = ({ operations, object }: Workload): readonly string[] =>
  operations.map((f) => operationName(object === undefined ? { f } : { f, object }));

/** The operations that a system must support for the workload, qualified by `operationName`. */
export const requiredOperations = ({ operations, optional, ...workload }: Workload): readonly string[] =>
  operationNames({ ...workload, operations: operations.filter((f) => !optional?.includes(f)) });

/** The workloads for which a system has the operations, in catalogue order, except `onRequest` ones. */
export const supportedWorkloads = (system: System): readonly Workload[] =>
  workloads.filter(
    (workload) =>
      workload.onRequest !== true &&
      (workload.fromSystem === undefined || workload.fromSystem(system) !== undefined) &&
      requiredOperations(workload).every((name) => offersOperation(system, name)),
  );

export type WorkloadSettings = Pick<RunContext, 'options' | 'isolation'>;

/** The supported workloads that check only what the system promises. */
export const workloadsFor = (system: System, { options, isolation }: WorkloadSettings = {}): readonly Workload[] =>
  supportedWorkloads(system).filter(
    (workload) => exclusionOf({ kind: 'workload', workload }, { system, options, isolation }) === undefined,
  );
