/** The file in which a mock keeps its state across kills: one JSON entry per line. */
import { appendFileSync, existsSync, openSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import type { MockCall } from '../../contract/role-state.ts';
import type { Webhook } from './routes.ts';

export interface CallEntry {
  readonly kind: 'call';
  readonly call: MockCall;
  readonly idempotencyKey?: string | undefined;
  readonly webhook?: Webhook | undefined;
}

/** `number` is that of the call, from 1. */
export type JournalEntry =
  | CallEntry
  | { readonly kind: 'delivered'; readonly number: number }
  | { readonly kind: 'rejected'; readonly number: number; readonly status: number }
  | { readonly kind: 'unmatched'; readonly request: string }
  | { readonly kind: 'failed'; readonly route: string; readonly error: string };

const pathIn = (directory: string): string => join(directory, 'journal.jsonl');

/** A kill can leave an incomplete last line. Its request got no response. */
function completeLines(path: string): Buffer {
  const bytes = existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
  return bytes.subarray(0, bytes.lastIndexOf('\n') + 1);
}

const entriesIn = (lines: Buffer): JournalEntry[] =>
  lines
    .toString()
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));

export const readJournal = (directory: string): JournalEntry[] => entriesIn(completeLines(pathIn(directory)));

export interface Journal {
  /** The entries of earlier processes. */
  readonly entries: readonly JournalEntry[];
  /** The entry survives a kill once this returns. No fsync is needed, since local processes never lose power. */
  append(entry: JournalEntry): void;
}

export function openJournal(directory: string): Journal {
  const path = pathIn(directory);
  const lines = completeLines(path);
  const file = openSync(path, 'a');
  truncateSync(path, lines.length);
  return { entries: entriesIn(lines), append: (entry) => appendFileSync(file, `${JSON.stringify(entry)}\n`) };
}
