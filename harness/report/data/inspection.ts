/** What the timeline shows about a moment. The page unpacks it after the first screen. */
import type { StatusSample } from '../../store/observations.ts';
import type { StoredRequests } from '../../store/violation-record.ts';
import { pack, unpack } from './container.ts';

export interface LogLine {
  /** In its file, from 1. */
  readonly number: number;
  /** The line had been written by then. Absent if it has no time. */
  readonly atNs?: number | undefined;
  readonly text: string;
}

export interface NodeLog {
  readonly node: string;
  /** `node`: the times are the node's own timestamps, which a clock fault shifts. */
  readonly clock: 'harness' | 'node';
  /** A line may be this much older than its time. */
  readonly precisionNs: number;
  /** The number of lines in the file. */
  readonly total: number;
  readonly lines: readonly LogLine[];
}

export interface Inspection {
  readonly logs: readonly NodeLog[];
  readonly statuses: readonly StatusSample[];
  readonly requests?: StoredRequests | undefined;
  /** The invocation indexes of the operations that the headline counts. */
  readonly affected: readonly number[];
}

export const packInspection = (meta: Inspection = { logs: [], statuses: [], affected: [] }): Uint8Array =>
  pack({ meta, columns: {} });

export const unpackInspection = (packed: Uint8Array): Inspection => unpack<Inspection>(packed).meta;
