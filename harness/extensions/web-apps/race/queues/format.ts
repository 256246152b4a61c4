/** Describes one kind of job queue: its statements, and how it stores its jobs. */

import { jsonOrText } from '../../../../support/exact-json.ts';
import { isFields } from '../../checker/items.ts';
import type { Data, Fields } from '../../checker/outcome.ts';
import type { Sql } from '../../databases/sql/reader.ts';
import type { Statement } from '../../databases/statements/exchange.ts';

export interface Job {
  readonly id: string;
  /** Another job may have the same id, as do two equal elements of a list. */
  readonly isAnonymous?: boolean;
  /** The queue drops or merges other jobs with its key. */
  readonly isUnique?: boolean;
  readonly name: string;
  readonly payload: Data;
  /** A fetch can take the job only if it has this channel. Absent if any fetch can. */
  readonly channel?: string | undefined;
  /** On the wall clock, if it has such a time. */
  readonly dueMs?: number | undefined;
  /** `delayed` is also the state of a job that waits for its retry. */
  readonly state: 'ready' | 'delayed' | 'active' | 'done' | 'failed';
}

/** The changed rows of a queue's tables, or its changed Redis keys, by name. */
export type QueueData = readonly { readonly name: string; readonly row: Fields }[];

/**
 * - `enqueue`: a step of the request or job that sends it;
 * - `fetch`: a worker asks for a job, or waits for one;
 * - `upkeep`: the library's own business, which is never a step;
 * - `other`: upkeep if a worker sends it, and otherwise a step.
 */
export type QueueUse = 'enqueue' | 'fetch' | 'upkeep' | 'other';

export interface QueueFormat {
  /** Unique within a database. */
  readonly name: string;
  /** The state of a job shows when it has ended. Otherwise it also has to fall silent. */
  readonly showsEnd: boolean;
  /** A team's own queue. In a table, only the reply to a fetch may show that a job was taken. */
  readonly custom?: 'table' | 'list';
  /** The settings that shorten the wait for a poll, and for a retry or redelivery. */
  readonly settings: { readonly poll?: string; readonly retry: string };
  /** The Redis lists of a queue that is known only by what its workers pop. Another worker's fetch may add to them. */
  readonly lists?: Set<string>;
  /** Whether a table, key or notification channel is the queue's own, and so is not compared. */
  owns(name: string): boolean;
  /** Undefined if the statement is not the queue's. */
  useOf(statement: Statement): QueueUse | undefined;
  channelsOf(fetch: Statement): readonly string[];
  /** The Redis key that numbers the jobs of a channel. */
  counterOf?(channel: string): string;
  /** For a queue that does not store the names of its jobs with them. */
  nameIn?(enqueue: Statement): string | undefined;
  /** Oldest first. */
  jobsIn(data: QueueData): Job[];
}

/** Recognizes a queue by a worker's fetch. `earlier` are the first Redis commands of that worker. */
export type Recognizer = (statement: Statement, earlier: readonly Statement[]) => QueueFormat | undefined;

/** A job with a delay up to this is awaited, since it could otherwise start in some executions only. */
export const maxAwaitedDelayMs = 2000;

export const timeIn = (value: Data | undefined): number | undefined => Date.parse(String(value)) || undefined;

export const isDueSoon = (time: Data | undefined): boolean => (timeIn(time) ?? 0) <= Date.now() + maxAwaitedDelayMs;

export const parsed = (value: Data | undefined): Data =>
  typeof value === 'string' ? jsonOrText(value) : (value ?? null);

export function fieldsIn(value: Data | undefined): Fields {
  const data = parsed(value);
  return isFields(data) ? data : {};
}

/** The elements of a Redis list or set, or the members of a sorted set. */
export function membersOf(data: QueueData, key: string): string[] {
  const value = data.find(({ name }) => name === key)?.row.value;
  return Array.isArray(value) ? value.map(String) : Object.keys(fieldsIn(value));
}

export const isScript = ({ text }: Statement): boolean => /^(EVAL(SHA)?|FCALL)$/.test(text);

/** The keys of a script or a blocking pop, and otherwise the first argument. */
export function keysOf({ text, parameters }: Statement): string[] {
  const values = parameters.map(String);
  if (/^(EVAL|FCALL|BLMPOP)/.test(text)) return values.slice(2, 2 + Number(values[1]));
  return /^B[LR]POP$/.test(text) ? values.slice(0, -1) : values.slice(0, 1);
}

/** As in a `RowChange`. */
export const tablePrefixOf = (schema: string): string => (schema === 'public' ? '' : `${schema}.`);

/** The schema of the table that a statement updates. */
export function updatedSchemaIn({ tables }: Sql): string | undefined {
  const name = tables.find(({ verb }) => verb === 'update')?.name ?? '';
  return name.includes('.') ? name.slice(0, name.lastIndexOf('.')) : undefined;
}
