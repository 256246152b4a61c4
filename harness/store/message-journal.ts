/** The format of `messages.jsonl`, which lists the messages of a run whose network is the harness. */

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

/** The senders and receivers that are not nodes. Clients are named `c0`, `c1` and so on. */
export const isClientName = (name: string): boolean => /^c\d+$/.test(name);
export const serviceNames = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'] as const;
export const isServiceName = (name: string): boolean => (serviceNames as readonly string[]).includes(name);
