import type { IsolationName } from '../../checkers/transactions/isolation.ts';
import type { DefinedSystem } from '../../system-under-test/define/defined-system.ts';
import type { OneOrMore } from '../support/one-or-more.ts';
import type { WorkloadDefinition } from '../workloads/workload-file.ts';
import type { DefinedFault } from './fault-definition.ts';

/** The runs of `faultline campaign`: every combination of system, workload and nemesis. */
export interface CampaignConfig {
  /** Names of systems. Default: the systems in the config file. */
  readonly systems?: OneOrMore<string>;
  /** Names of workloads. */
  readonly workloads?: OneOrMore<string>;
  /** Names of races, or `'all'`, in place of `workloads`. */
  readonly races?: OneOrMore<string>;
  /** With `races`: max switches away from a request that could continue. */
  readonly preemptions?: number;
  /** Faults to inject, as in `['partition', 'kill,pause']`. */
  readonly nemeses?: OneOrMore<string>;
  /** Where the nodes run. */
  readonly environment?: 'local' | 'docker' | 'compose' | 'ssh' | 'external' | 'simulated';
  /** Number of nodes. */
  readonly nodes?: number;
  /** Number of clients: `10`, or `2n` for two per node. */
  readonly concurrency?: number | string;
  /** Total operations per second across all clients. */
  readonly rate?: number;
  /** How long clients issue operations, as in `20s`. */
  readonly timeLimit?: string;
  /** How long a client waits for a response, as in `'5s'`. Default: set by the system or the workload. */
  readonly requestTimeout?: string;
  /** How soon healthy nodes must serve and a healed node must catch up, as in `'10s'`. Default: set by the system. */
  readonly progressWithin?: string;
  /** The isolation level to check, in workloads that check one. */
  readonly isolation?: IsolationName;
  /** Seed of the first run; each later run adds 1. */
  readonly seed?: number;
  /** How many times to repeat each run. */
  readonly repeat?: number;
  /** Number of parallel runs. With `auto`, as many as the CPUs have time for. */
  readonly jobs?: number | 'auto';
  /** Values for the system's options. */
  readonly options?: Readonly<Record<string, string | number | boolean>>;
}

/** The default export of `faultline.config.ts`. */
export interface Config<Listed extends DefinedSystem | string = DefinedSystem> {
  /** Your systems: results of `defineSystem`, or paths of system files, relative to the config file. */
  readonly systems?: readonly Listed[];
  /** Your workloads, in addition to the built-in ones. */
  readonly workloads?: readonly WorkloadDefinition[];
  /** Your faults, in addition to the built-in ones. */
  readonly faults?: readonly DefinedFault[];
  /** The runs of `faultline campaign`. */
  readonly campaign?: OneOrMore<CampaignConfig>;
}

/**
 * Returns its argument, with its types checked. Use it for the default export of `faultline.config.ts`.
 *
 * @example
 * import { defineConfig } from 'faultline';
 *
 * export default defineConfig({
 *   campaign: { systems: 'raft-kv', workloads: ['register', 'set'], nemeses: ['partition', 'kill'], timeLimit: '10s' },
 * });
 */
export const defineConfig = <Listed extends DefinedSystem | string = DefinedSystem>(
  config: Config<Listed>,
): Config<Listed> => config;

/**
 * Returns its argument, with its types checked. Use it for a workload in `defineConfig`, or in a separate file.
 *
 * @example
 * import { defineWorkload, generators } from 'faultline';
 * import { uniqueIds } from 'faultline/checkers';
 *
 * export default defineWorkload({
 *   name: 'ids',
 *   operations: ['generate'],
 *   load: () => generators.each(() => ({ f: 'generate' })),
 *   checkers: () => [uniqueIds()],
 * });
 */
export const defineWorkload = (workload: WorkloadDefinition): WorkloadDefinition => workload;
