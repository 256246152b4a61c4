import type { Outcome } from '../../../checkers/history/operation.ts';

/** One anomaly of a change feed: the writes around it, beside what the subscription delivered. */
export interface FeedView {
  /** Such as `lost event at position 7, watcher 2`. */
  readonly title: string;
  readonly why: string;
  readonly watcher: number;
  readonly prefix: string;
  /** The index of the `watch` that revealed the anomaly. */
  readonly watch: number;
  /** In the order of positions. */
  readonly rows: readonly FeedRow[];
  /** Writes from the same period whose position neither a response nor an event revealed. */
  readonly unplaced: readonly FeedRow[];
}

/** The change of one key, a compaction, or something that happened to the subscription. */
export interface FeedRow {
  readonly position?: number | undefined;
  /** The write's response had no position; it is that of an event. */
  readonly isInferred?: boolean;
  /** The key does not have the subscription's prefix. */
  readonly isOutside?: boolean;
  /** The subscription passed this change without delivering it, which some guarantees allow. */
  readonly isSkipped?: boolean;
  /** A delete in a batch that no subscription delivered; it has no effect if the key did not exist. */
  readonly mayBeVoid?: boolean;
  /** Rows were left out before this one. */
  readonly followsGap?: boolean;
  /** Such as `put w/a1 7`. Present for a write, and for a change that only events show. */
  readonly change?: string;
  readonly write?: FeedWrite | undefined;
  /** In the order of arrival. */
  readonly deliveries: readonly FeedDelivery[];
  readonly omittedDeliveries?: number;
  /** What is wrong with this row. */
  readonly mark?: string;
  /** Other subscriptions that delivered a marked change, one for each watcher. */
  readonly witnesses?: readonly FeedWitness[];
}

interface Link {
  /** The index of the invocation. */
  readonly operation: number;
  readonly atNs: number;
  readonly node: string | undefined;
}

export interface FeedWrite extends Link {
  readonly client: string;
  readonly outcome: Outcome;
}

export interface FeedDelivery extends Link {
  readonly text: string;
  /** Counts the subscription's messages from 1. Absent for its start and for silence. */
  readonly message?: number;
  /** For a message with several events: this one's place, from 1, and their number. */
  readonly part?: readonly [number, number];
  /** It is in the message that revealed the anomaly. */
  readonly reveals?: boolean;
  /** It is in an earlier message that the revealing one contradicts. */
  readonly isContradicted?: boolean;
}

export interface FeedWitness extends Link {
  readonly watcher: number;
}

/** The operations that the views link to. */
export const linkedOperations = (views: readonly FeedView[]): number[] =>
  views.flatMap(({ watch, rows, unplaced }) => [
    watch,
    ...[...rows, ...unplaced]
      .flatMap(({ write, deliveries, witnesses = [] }) => [...(write ? [write] : []), ...deliveries, ...witnesses])
      .map(({ operation }) => operation),
  ]);
