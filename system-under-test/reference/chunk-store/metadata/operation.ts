/** For each part of a file, the volumes that should hold it. */
export type Parts = readonly (readonly string[])[];

/** An operation in the metadata log. */
export type MetadataOperation =
  /** Starts a write and returns its version. Its chunks are not garbage-collected until it is revoked. */
  | { readonly op: 'reserve' }
  /** The linearization point of a write. With `replaces`, only if the file still has that version (0: no file). */
  | {
      readonly op: 'commit';
      readonly file: string;
      readonly version: number;
      readonly replaces: number | null;
      readonly parts: Parts;
    }
  /** Uncommitted writes up to this version can no longer commit. */
  | { readonly op: 'revoke'; readonly upTo: number }
  /** Adds a substitute elsewhere for every replica on a node. */
  | ({ readonly op: 'substitute'; readonly volumes: readonly string[] } & Move)
  /** Removes the node's replicas that have a substitute. */
  | ({ readonly op: 'release' } & Move);

/** A file's version and chunk locations. */
export interface FileVersion {
  readonly version: number;
  readonly parts: Parts;
}

/**
 * A node is drained in two steps: each of its replicas gets a substitute elsewhere, and once all nodes have their
 * chunks, the original is removed. The number of replicas therefore never drops.
 */
export interface Move {
  /** The node being drained. */
  readonly host: string;
  /** The normal number of replicas. A chunk with one more already has a substitute. */
  readonly copies: number;
}
