/** One finding of the watch checker. `details.anomalies` lists the first ones of each kind, earliest first. */
export interface WatchAnomaly {
  readonly kind:
    | 'lost-event'
    | 'duplicate-event'
    | 'reordered-event'
    | 'invented-event'
    | 'split-batch'
    | 'early-progress'
    | 'before-start'
    | 'stalled-watch';
  readonly why: string;
  readonly watcher: number;
  /** The history indexes of the invocations of the `subscribe`, and of the `watch` that revealed the anomaly. */
  readonly subscribe: number;
  readonly watch: number;
  /** The index of the revealing message in that operation's result. Absent if the anomaly is its silence. */
  readonly message?: number;
  /** The event that is missing or misplaced, as far as it is known. */
  readonly position?: number;
  readonly key?: string;
  /** The history index of the invocation of its write. */
  readonly write?: number;
  /** An earlier message that the revealing one contradicts, such as the notification that overtook the event. */
  readonly earlier?: { readonly watch: number; readonly message: number };
}
