import type { JournalEntry, MessageFate } from '../../store/message-journal.ts';
import { pack, unpack } from './container.ts';
import { none } from './operations.ts';

export interface Message extends Omit<JournalEntry, 'msgId' | 'inReplyTo'> {
  /** The position of the request that this message replies to, or `none`. */
  readonly request: number;
}

/** The part of `messages.jsonl` that a report embeds. */
export interface Messages {
  /** In the journal's order. */
  readonly list: readonly Message[];
  /** The positions of the messages that explain the violation, ascending. */
  readonly focus: readonly number[];
  /** The number of messages in the journal. */
  readonly total: number;
  /** The intervals of `endNs` in which messages are missing from `list`. */
  readonly gaps: readonly { readonly fromNs: number; readonly toNs: number }[];
  /** The journal itself is incomplete: it has a line that is not a message. */
  readonly isJournalCut: boolean;
}

export const fates = ['delivered', 'cut', 'lost', 'down', 'in-flight'] as const satisfies readonly MessageFate[];

export const isDropped = ({ fate }: Message): boolean => fate !== 'delivered' && fate !== 'in-flight';

const envelopeFields = /"(type|msg_id|in_reply_to|src|dest)"\s*:\s*("[^"]*"|[\w.-]+)\s*,?\s*/g;

/** The fields of a message's body as JSON without braces, except for its type and message IDs. */
export function payloadOf(text: string): string {
  try {
    const { type: _type, msg_id: _id, in_reply_to: _request, ...fields } = JSON.parse(text).body;
    return JSON.stringify(fields).slice(1, -1);
  } catch {
    // The journal truncates long messages.
    return text.replace(/^.*?"body"\s*:\s*\{/, '').replaceAll(envelopeFields, '');
  }
}

interface Meta extends Omit<Messages, 'list'> {
  /** Participants and types. */
  readonly names: readonly string[];
  readonly texts: readonly string[];
}

export function packMessages({ list, ...rest }: Messages): Uint8Array<ArrayBuffer> {
  const codes = new Map<string, number>();
  const codeOf = (name: string): number => codes.get(name) ?? codes.set(name, codes.size).size - 1;
  const column = (value: (message: Message, at: number) => number) => new Float64Array(list.map(value));
  const columns = {
    id: column(({ id }, at) => id - (list[at - 1]?.id ?? 0)),
    endNs: column(({ endNs }, at) => endNs - (list[at - 1]?.endNs ?? 0)),
    flightNs: column(({ sentNs, endNs }) => endNs - sentNs),
    src: column(({ src }) => codeOf(src)),
    dest: column(({ dest }) => codeOf(dest)),
    type: column(({ type }) => codeOf(type)),
    fate: column(({ fate }) => fates.indexOf(fate)),
    request: column(({ request }, at) => (request === none ? 0 : at - request)),
  };
  return pack<Meta>({ meta: { ...rest, names: [...codes.keys()], texts: list.map(({ text }) => text) }, columns });
}

export function unpackMessages(packed: Uint8Array): Messages {
  const { meta, columns } = unpack<Meta>(packed);
  const { names, texts, ...rest } = meta;
  let id = 0;
  let endNs = 0;
  const list = texts.map((text, at): Message => {
    const value = (name: string): number => columns[name]![at]!;
    id += value('id');
    endNs += value('endNs');
    return {
      id,
      src: names[value('src')]!,
      dest: names[value('dest')]!,
      sentNs: endNs - value('flightNs'),
      endNs,
      fate: fates[value('fate')]!,
      type: names[value('type')]!,
      text,
      request: value('request') === 0 ? none : at - value('request'),
    };
  });
  return { ...rest, list };
}
