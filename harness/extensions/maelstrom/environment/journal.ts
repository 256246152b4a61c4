import { appendFileSync } from 'node:fs';
import { trimLog } from '../../../environments/cluster/log-limit.ts';
import { type JournalEntry, type MessageFate, maxJournalText } from '../../../store/message-journal.ts';
import type { Message } from './message.ts';

const bufferLength = 256 * 1024;

export interface SentMessage extends Message {
  readonly id: number;
  readonly sentNs: number;
}

/** Writes `messages.jsonl`. */
export class JournalWriter {
  readonly #path: string;
  #unwritten = '';

  constructor(path: string) {
    this.#path = path;
  }

  add({ id, src, dest, sentNs, body, text }: SentMessage, fate: MessageFate, endNs: number): void {
    const { type, msg_id: msgId, in_reply_to: inReplyTo } = body;
    const entry: JournalEntry = {
      id,
      src,
      dest,
      sentNs,
      endNs,
      fate,
      type: typeof type === 'string' ? type.slice(0, maxJournalText) : '',
      ...(typeof msgId === 'number' && { msgId }),
      ...(typeof inReplyTo === 'number' && { inReplyTo }),
      text: text.slice(0, maxJournalText),
    };
    this.#unwritten += `${JSON.stringify(entry)}\n`;
    if (this.#unwritten.length > bufferLength) this.flush();
  }

  flush(): void {
    try {
      appendFileSync(this.#path, this.#unwritten);
      trimLog(this.#path);
    } catch {
      // The history's writer reports errors of the host's disk.
    }
    this.#unwritten = '';
  }
}
