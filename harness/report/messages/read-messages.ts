/** Selects a bounded part of `messages.jsonl` for the report. */
import { type FileHandle, open } from 'node:fs/promises';
import type { JournalEntry } from '../../store/message-journal.ts';
import type { Message, Messages } from '../data/messages.ts';
import { none } from '../data/operations.ts';
import { type Cited, focusOf, patternOf, termsOf } from './focus.ts';
import { type Block, entryOf, indexJournal, linesOf } from './journal-blocks.ts';

/** In bytes of the journal. */
const defaultBudget = 6 * 2 ** 20;
/** The rest of the budget is reserved for the start of the run. */
const nearShare = 0.75;
const nearNs = 2e9;
/** Beyond the budget, this many times as much is searched for the element or key. */
const searchFactor = 3;
const maxSearchResults = 3_000;

/** @throws if the file cannot be read */
export async function readMessages(path: string, cited: readonly Cited[], budget = defaultBudget): Promise<Messages> {
  const file = await open(path);
  try {
    const { blocks, total, hasOtherLines } = await indexJournal(file);
    const ranked = blocks
      .map((block) => ({ block, distance: distanceOf(block, cited) }))
      .sort((a, b) => a.distance - b.distance || a.block.offset - b.block.offset);
    const near = ranked.filter(({ distance }) => distance <= nearNs).map(({ block }) => block);
    const whole = new Set(within(budget, [...new Set([...within(nearShare * budget, near), ...blocks])]));
    const others = ranked.map(({ block }) => block).filter((block) => !whole.has(block));
    const found = await search(file, within(searchFactor * budget, others), cited.flatMap(termsOf));

    const entries: JournalEntry[] = [];
    const gaps: { fromNs: number; toNs: number }[] = [];
    for (const [at, block] of blocks.entries()) {
      const lines = whole.has(block) ? await linesOf(file, block) : (found.get(block) ?? []);
      for (const line of lines) {
        const entry = line === '' ? undefined : entryOf(line);
        if (entry !== undefined) entries.push(entry);
      }
      if (whole.has(block)) continue;
      if (at > 0 && !whole.has(blocks[at - 1]!)) gaps.at(-1)!.toNs = block.toNs;
      else gaps.push({ fromNs: block.fromNs, toNs: block.toNs });
    }
    const list = linked(entries);
    return { list, focus: focusOf(cited, list), total, gaps, isJournalCut: hasOtherLines };
  } finally {
    await file.close();
  }
}

/** The time to the nearest invocation or completion. Earlier messages count as farther: the effects follow a request. */
function distanceOf({ fromNs, toNs }: Block, cited: readonly Cited[]): number {
  const moments = cited.flatMap(({ invokedNs, completedNs }) => [invokedNs, completedNs ?? invokedNs]);
  return Math.min(Number.MAX_VALUE, ...moments.map((ns) => Math.max(0, fromNs - ns, 4 * (ns - toNs))));
}

function within(budget: number, blocks: readonly Block[]): Block[] {
  let used = 0;
  return blocks.filter(({ bytes }) => {
    used += bytes;
    return used <= budget;
  });
}

/** The lines of each block that contain one of the terms. */
async function search(file: FileHandle, blocks: readonly Block[], terms: string[]): Promise<Map<Block, string[]>> {
  const found = new Map<Block, string[]>();
  const pattern = patternOf(terms);
  let left = terms.length === 0 ? 0 : maxSearchResults;
  for (const block of blocks) {
    if (left === 0) break;
    const lines = (await linesOf(file, block)).filter((line) => pattern.test(line)).slice(0, left);
    found.set(block, lines);
    left -= lines.length;
  }
  return found;
}

/** Links each reply to the latest delivered request with its ID, because a restarted node reuses IDs. */
function linked(entries: readonly JournalEntry[]): Message[] {
  const requests = new Map<string, number>();
  return entries.map(({ id, src, dest, sentNs, endNs, fate, type, text, msgId, inReplyTo }, at) => {
    const request = typeof inReplyTo === 'number' ? (requests.get(`${dest} ${src} ${inReplyTo}`) ?? none) : none;
    if (typeof msgId === 'number' && fate === 'delivered') requests.set(`${src} ${dest} ${msgId}`, at);
    return { id, src, dest, sentNs, endNs, fate, type, text, request };
  });
}
