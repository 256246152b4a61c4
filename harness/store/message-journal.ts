/** The format of `messages.jsonl`, which lists the messages of a run with Maelstrom nodes. */

/** `cut`: dropped by a partition. `lost`: dropped by a lossy link. `down`: its receiver was not running. */
export type MessageFate = 'delivered' | 'cut' | 'lost' | 'down' | 'in-flight';

/**
 * One line, in the order of `endNs`. A duplicated message has a line for each copy. Like a node's log, a very large
 * journal keeps its start and its end, with a line between them that is not JSON.
 */
export interface JournalEntry {
  readonly id: number;
  readonly src: string;
  readonly dest: string;
  /** On the history's clock. */
  readonly sentNs: number;
  /** When it was delivered or dropped, or when the run ended. */
  readonly endNs: number;
  readonly fate: MessageFate;
  /** The body's `type`, `msg_id` and `in_reply_to`. */
  readonly type: string;
  readonly msgId?: number;
  readonly inReplyTo?: number;
  /** The message as its sender wrote it, cut to `maxJournalText` characters. */
  readonly text: string;
}

export const maxJournalText = 400;
