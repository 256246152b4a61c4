/** The `faultline` entry point, imported by scripts and config files. */

import type { RunOptions, RunResult } from './run.ts';

export type { Cluster } from '../../nemesis/cluster.ts';
export type { ComposeProject, SshHost, SshHosts } from '../../system-under-test/contract/existing-cluster.ts';
export type { JobGuarantees } from '../../system-under-test/contract/jobs.ts';
export type { Json } from '../../system-under-test/contract/json.ts';
export type { Leases } from '../../system-under-test/contract/leases.ts';
export type { ListingGuarantees } from '../../system-under-test/contract/listings.ts';
export type { RequestIds } from '../../system-under-test/contract/request-ids.ts';
export type {
  WatchEvent,
  WatchGuarantees,
  WatchMessage,
  WatchRequest,
} from '../../system-under-test/contract/watch.ts';
export type {
  ActionDefinition,
  ActionTarget,
  AdminDefinition,
  MembersDefinition,
  StartStep,
} from '../../system-under-test/define/actions/definition.ts';
export type { DefinedSystem } from '../../system-under-test/define/defined-system.ts';
export type {
  ApplicationDefinition,
  Bootstrap,
  ClientAddress,
  ClientTarget,
  ExternalNodes,
  Launch,
  LaunchResources,
  RoleDefinition,
  RoleLaunch,
  ServiceAddress,
  StartCommand,
  Status,
  SystemDefinition,
} from '../../system-under-test/define/definition.ts';
export { didNotHappen } from '../../system-under-test/define/did-not-happen.ts';
export type { MockRouteDefinition } from '../../system-under-test/define/mock/definition.ts';
export type { Call, CallContext, DefinedOperations } from '../../system-under-test/define/operations.ts';
export type {
  AppRequest,
  AppResponse,
  InvariantDefinition,
  InvariantTools,
  RaceDefinition,
  RequestDefinition,
  RequestTools,
  SetupRequest,
} from '../../system-under-test/define/setup/definition.ts';
export { RedlockClient } from '../../system-under-test/reference/redlock/client.ts';
export { type ClientProgramOptions, clientProgram } from '../config/client-program.ts';
export { type CampaignConfig, type Config, defineConfig, defineWorkload } from '../config/config.ts';
export { defineFault } from '../config/define-fault.ts';
export { defineSystem } from '../config/define-system.ts';
export type { DefinedFault, FaultContext, FaultDefinition, FaultNode } from '../config/fault-definition.ts';
export * from '../extensions/api.ts';
export { builtInWorkload } from '../workloads/built-in-workload.ts';
export { finalReads } from '../workloads/final-reads.ts';
/**
 * Composable operation generators for the `load` of a workload.
 *
 * @example
 * import { generators } from 'faultline';
 *
 * const { each, list, mix, phases } = generators;
 *
 * export const load = phases([
 *   list([{ f: 'write', key: 'x', value: 0 }]),
 *   mix([
 *     { weight: 3, generator: each(() => ({ f: 'read', key: 'x' })) },
 *     { weight: 1, generator: each((_, { random }) => ({ f: 'write', key: 'x', value: Math.floor(random() * 5) })) },
 *   ]),
 * ]);
 */
export * as generators from '../workloads/generator/combinators.ts';
export type { ClientOperation, Completed, Context, Generator, Next } from '../workloads/generator/generator.ts';
export type { WorkloadDefinition } from '../workloads/workload-file.ts';
export type { GivenHistory } from './matchers.ts';

/** The functions below load a config file, which gets this module when it imports `faultline`. */
const loadApi = (): Promise<object> => import('./index.ts');

/**
 * Tests a system once, like `faultline run`: starts a cluster, runs clients, injects faults and checks the history.
 *
 * @throws Error if the options are invalid or an infrastructure error prevents a verdict
 *
 * @example
 * import { run } from 'faultline';
 *
 * const { verdict, explanation } = await run({
 *   system: 'raft-kv',
 *   workload: 'register',
 *   nemesis: ['partition', 'kill'],
 *   timeLimit: '10s',
 * });
 * if (verdict !== 'pass') throw new Error(explanation);
 */
// Imported lazily, because most importers only define a system or a workload.
export const run = async (options: RunOptions): Promise<RunResult> => (await import('./run.ts')).run(options, loadApi);

export type { RunOptions, RunResult };
