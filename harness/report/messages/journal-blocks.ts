/** Random access to `messages.jsonl` by time, so that a report parses only the lines that it needs. */
import type { FileHandle } from 'node:fs/promises';
import { type JournalEntry, maxJournalText } from '../../store/message-journal.ts';
import { fates } from '../data/messages.ts';

/** Consecutive whole lines. Their `endNs` lie between `fromNs` and `toNs`. */
export interface Block {
  readonly offset: number;
  readonly bytes: number;
  readonly fromNs: number;
  readonly toNs: number;
}

export interface JournalIndex {
  readonly blocks: readonly Block[];
  /** The number of lines that look like messages. */
  readonly total: number;
  readonly hasOtherLines: boolean;
}

const blockBytes = 256 * 1024;
const [newline, openingBrace, closingBrace] = Buffer.from('\n{}');

/** Reads the file once with one buffer, and parses only the first and last line of each block. */
export async function indexJournal(file: FileHandle): Promise<JournalIndex> {
  const buffer = Buffer.allocUnsafe(blockBytes);
  const blocks: Block[] = [];
  let total = 0;
  let hasOtherLines = false;
  for (let offset = 0; ; ) {
    const { bytesRead } = await file.read(buffer, 0, blockBytes, offset);
    if (bytesRead === 0) return { blocks, total, hasOtherLines };
    const bytes = buffer.lastIndexOf(newline!, bytesRead - 1) + 1 || bytesRead;
    const block = buffer.subarray(0, bytes);
    let lastStart = 0;
    for (let start = 0; start < bytes; ) {
      const found = block.indexOf(newline!, start);
      const end = found === -1 ? bytes : found;
      if (block[start] === openingBrace && block[end - 1] === closingBrace) {
        total++;
        lastStart = start;
      } else if (end > start) hasOtherLines = true;
      start = end + 1;
    }
    const timeAt = (start: number): number | undefined =>
      entryOf(block.toString('utf8', start, block.indexOf(newline!, start) + 1 || bytes))?.endNs;
    const fromNs = timeAt(0) ?? blocks.at(-1)?.toNs ?? 0;
    blocks.push({ offset, bytes, fromNs, toNs: timeAt(lastStart) ?? fromNs });
    offset += bytes;
  }
}

export async function linesOf(file: FileHandle, { offset, bytes }: Block): Promise<string[]> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(bytes), 0, bytes, offset);
  return buffer.toString('utf8', 0, bytesRead).split('\n');
}

/** Differences of such numbers fit into a report's columns. */
const isAmount = (value: unknown): value is number => typeof value === 'number' && Math.abs(value) < 2 ** 51;

/** Undefined if the line is not a message. */
export function entryOf(line: string): JournalEntry | undefined {
  try {
    const { id, src, dest, sentNs, endNs, fate, type, msgId, inReplyTo, text } = JSON.parse(line);
    const areTexts = [src, dest, type, text].every((each) => typeof each === 'string');
    if (!(areTexts && isAmount(id) && isAmount(sentNs) && isAmount(endNs) && fates.includes(fate))) return undefined;
    return {
      id: Math.round(id),
      src,
      dest,
      sentNs: Math.round(Math.min(sentNs, endNs)),
      endNs: Math.round(endNs),
      fate,
      type: type.slice(0, maxJournalText),
      msgId,
      inReplyTo,
      text,
    };
  } catch {
    return undefined;
  }
}
