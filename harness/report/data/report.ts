import type { NodeSpan } from '../../diagnosis/node-span.ts';
import type { Reachability } from '../../diagnosis/reachability.ts';
import type { Finding, RunRecord, VerdictRecord } from '../../store/run-record.ts';
import type { Band } from './bands.ts';
import { citedRows, selectRows } from './cited-rows.ts';
import { type Container, pack, unpack } from './container.ts';
import type { FeedView } from './feed.ts';
import type { Inspection } from './inspection.ts';
import type { IssueFacts } from './issue-facts.ts';
import type { Counts, Operations } from './operations.ts';
import { decodeOperations, type EncodedOperations, encodeOperations } from './operations-codec.ts';

/** Everything that a report shows. */
export interface Report {
  readonly title: string;
  /** Absent for a bare history from `faultline check`, and if `run.json` cannot be read. */
  readonly run: RunRecord | undefined;
  /** Absent if the run was interrupted before it was checked. */
  readonly verdict: VerdictRecord | undefined;
  /** Only in a served page: the verdict is still to come. */
  readonly isRunning?: true;
  /** The isolation checker's finding for transactions that are not linearizable. */
  readonly isolation?: Finding;
  /** For transactions: descriptions of the isolation level that was checked and the strongest that held. */
  readonly levels?: readonly string[];
  /** Messages about files that could not be read. */
  readonly problems: readonly string[];
  /** In the page, only the operations that the verdict cites. The rest load later, for the timeline and the charts. */
  readonly operations: Operations;
  /** The number of operations in the history; exceeds `operations.length` if they were truncated. */
  readonly total: number;
  readonly counts: Counts;
  readonly bands: readonly Band[];
  /** When the progress test of a simulated run began its faults. */
  readonly progressTestNs?: number;
  readonly endNs: number;
  /** The fault and leadership intervals of the nodes. */
  readonly spans: readonly NodeSpan[];
  /** For a violation whose story has a partition. */
  readonly reachability?: Reachability;
  /** Log excerpts for a bug report, with the nodes involved first. */
  readonly logs: readonly LogExcerpt[];
  /** Absent in the page, which unpacks it later. */
  readonly inspection?: Inspection;
  /** Linearizations of a few keys; empty if linearizability was not checked. */
  readonly orders: readonly KeyOrder[];
  /** The anomalies of a change feed. */
  readonly feeds?: readonly FeedView[];
  /** Nearby runs in the store with the same kind of failure. */
  readonly similar: readonly SimilarFailure[];
  /** Present for a violation. */
  readonly issue?: IssueFacts;
  /** The command that replays this run's schedule; absent if none was recorded. */
  readonly replay?: readonly string[];
}

export interface LogExcerpt {
  readonly node: string;
  readonly text: string;
  /** Describes which part of the log this is. */
  readonly about: string;
}

/** A linearization of the operations on one key, or the longest legal prefix. */
export interface KeyOrder {
  /** Absent if the history has a single object. */
  readonly key: string | undefined;
  readonly legal: boolean;
  /** The number of steps before `steps`. */
  readonly omitted: number;
  /** The state before the first of `steps`. */
  readonly initial: string;
  readonly steps: readonly (OperationLabel & { readonly atNs: number; readonly state: string })[];
  /**
   * The candidates for the next step and why each was rejected. One without a reason is legal but leads to a dead end.
   */
  readonly refused: readonly (OperationLabel & { readonly why?: string })[];
}

interface OperationLabel {
  /** The index of the invocation. */
  readonly operation: number;
  readonly text: string;
}

export interface SimilarFailure {
  /** Relative to the report. */
  readonly href: string;
  readonly name: string;
  readonly headline: string;
}

type Meta = Omit<Report, 'operations' | 'run' | 'verdict'> & {
  readonly run: RunRecord | null;
  readonly verdict: VerdictRecord | null;
  readonly operations: OperationsMeta;
};

type OperationsMeta = Pick<Operations, 'texts'> & Pick<EncodedOperations, 'unitNs'>;

/** Packs the data for the first screen, including only the operations that the verdict cites. */
export function packReport(report: Report): Uint8Array<ArrayBuffer> {
  const { operations, run, verdict, inspection: _, ...rest } = report;
  const cited = selectRows(operations, citedRows(report));
  const { unitNs, columns } = encodeOperations(cited);
  const meta: Meta = {
    ...rest,
    run: run ?? null,
    verdict: verdict ?? null,
    operations: { texts: cited.texts, unitNs },
  };
  return pack({ meta, columns });
}

export function unpackReport(packed: Uint8Array): Report {
  const { meta, columns }: Container<Meta> = unpack<Meta>(packed);
  const { operations, run, verdict, ...rest } = meta;
  return {
    ...rest,
    operations: operationsOf({ meta: operations, columns }),
    run: run ?? undefined,
    verdict: verdict ?? undefined,
  };
}

export function packOperations(operations: Operations): Uint8Array<ArrayBuffer> {
  const { unitNs, columns } = encodeOperations(operations);
  return pack<OperationsMeta>({ meta: { texts: operations.texts, unitNs }, columns });
}

export const unpackOperations = (packed: Uint8Array): Operations => operationsOf(unpack<OperationsMeta>(packed));

function operationsOf({ meta: { texts, unitNs }, columns: packed }: Container<OperationsMeta>): Operations {
  const columns = decodeOperations({ unitNs, columns: packed });
  return { length: columns.index.length, columns, texts };
}
