import type { Message } from '../../../../harness/report/data/messages.ts';
import type { JournalEntry, MessageFate } from '../../../../harness/store/message-journal.ts';

type Body = { readonly type: string; readonly msg_id?: number; readonly in_reply_to?: number } & Record<
  string,
  unknown
>;
export type Sent = readonly [atMs: number, src: string, dest: string, body: Body, fate?: MessageFate];

/** Messages without latency. */
export const entriesOf = (sent: readonly Sent[]): JournalEntry[] =>
  sent.map(([atMs, src, dest, body, fate = 'delivered'], id) => ({
    id,
    src,
    dest,
    sentNs: atMs * 1e6,
    endNs: atMs * 1e6,
    fate,
    type: body.type,
    ...(body.msg_id === undefined ? {} : { msgId: body.msg_id }),
    ...(body.in_reply_to === undefined ? {} : { inReplyTo: body.in_reply_to }),
    text: JSON.stringify({ src, dest, body }),
  }));

export const journalOf = (sent: readonly Sent[]): string =>
  entriesOf(sent)
    .map((entry) => `${JSON.stringify(entry)}\n`)
    .join('');

export const messagesOf = (sent: readonly Sent[]): Message[] =>
  entriesOf(sent).map(({ msgId: _id, inReplyTo, ...entry }, _, all) => ({
    ...entry,
    request: all.findIndex(({ src, msgId }) => src === entry.dest && msgId !== undefined && msgId === inReplyTo),
  }));
