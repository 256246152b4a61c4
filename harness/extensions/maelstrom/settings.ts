/** The names and the settings of Maelstrom systems. */
import type { StdioProgram } from '../../../system-under-test/contract/stdio.ts';

/** The prefix of such a system's name: `maelstrom:PATH`, or `maelstrom:["PATH","ARGUMENT",...]`. */
export const maelstromPrefix = 'maelstrom:';

export const maelstromSystemName = (path: string, args: readonly string[]): string =>
  maelstromPrefix + (args.length === 0 && !path.startsWith('[') ? path : JSON.stringify([path, ...args]));

export const topologies = ['grid', 'line', 'total', 'tree', 'tree2', 'tree3', 'tree4'] as const;
export const latencyDistributions = ['constant', 'uniform', 'exponential'] as const;

/** The system's options, parsed. */
export interface MaelstromSettings {
  /** The mean latency of messages that involve no client. */
  readonly latencyMs: number;
  readonly latencyDistribution: (typeof latencyDistributions)[number];
  readonly topology: (typeof topologies)[number];
  readonly keyCount: number;
  readonly maxTxnLength: number;
  readonly maxWritesPerKey: number;
  /** The pause between healing and the final reads. */
  readonly restMs: number;
  /** Default: `n0`, `n1` and so on. */
  readonly nodeNames: readonly string[] | undefined;
  /** What is also printed to the harness's standard error. */
  readonly logs: { readonly stderr: boolean; readonly send: boolean; readonly receive: boolean };
  readonly limits: StdioProgram['limits'];
}

/** The workloads that use each of these settings. */
const usedBy = [
  ['topology', /^broadcast$/],
  ['consistency-models', /^txn-/],
  ['max-txn-length', /^txn-/],
  ['key-count', /^(txn-|kafka$)/],
  ['max-writes-per-key', /^(txn-|kafka$)/],
  ['rest', /^(txn-|kafka$|broadcast$|g-|pn-)/],
] as const;

type Unused = readonly [name: (typeof usedBy)[number][0] | 'latency-dist', why: string];

/** The settings that a run does not use, whether or not they were given. */
export function unusedOptions(workload: string, latencyMs: number): Unused[] {
  const unused = usedBy
    .filter(([, users]) => !users.test(workload))
    .map(([name]): Unused => [name, `workload '${workload}' does not use it`]);
  return latencyMs === 0 ? [...unused, ['latency-dist', 'the latency is 0']] : unused;
}
