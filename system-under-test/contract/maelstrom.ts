/** Nodes that speak Maelstrom's protocol: JSON messages, one per line, on standard input and output. */
import type { Json } from './json.ts';

/** The prefix of such a system's name: `maelstrom:PATH`, or `maelstrom:["PATH","ARGUMENT",...]`. */
export const maelstromPrefix = 'maelstrom:';

export const maelstromSystemName = (path: string, args: readonly string[]): string =>
  maelstromPrefix + (args.length === 0 && !path.startsWith('[') ? path : JSON.stringify([path, ...args]));

export interface MaelstromProgram {
  /** Absolute. */
  readonly path: string;
  readonly arguments: readonly string[];
  readonly settings: MaelstromSettings;
}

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
  /** A run that misses one of these limits is a violation. */
  readonly limits: {
    /** The minimum fraction of operations that succeed. */
    readonly availability: number | undefined;
    /** The maximum number of messages between servers per operation. */
    readonly messagesPerOp: number | undefined;
    readonly medianStableLatencyMs: number | undefined;
    readonly maxStableLatencyMs: number | undefined;
  };
}

export const defaultMaelstromSettings: MaelstromSettings = {
  latencyMs: 0,
  latencyDistribution: 'constant',
  topology: 'grid',
  keyCount: 10,
  maxTxnLength: 4,
  maxWritesPerKey: 16,
  restMs: 10_000,
  nodeNames: undefined,
  logs: { stderr: false, send: false, receive: false },
  limits: {
    availability: undefined,
    messagesPerOp: undefined,
    medianStableLatencyMs: undefined,
    maxStableLatencyMs: undefined,
  },
};

export type MessageBody = { readonly type: string } & { readonly [field: string]: Json };

export const serviceNames = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'] as const;
export const isServiceName = (name: string): boolean => (serviceNames as readonly string[]).includes(name);

/** Clients are named `c0`, `c1` and so on. */
export const isClientName = (name: string): boolean => /^c\d+$/.test(name);
