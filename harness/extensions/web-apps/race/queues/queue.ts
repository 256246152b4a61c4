import type { RowChange } from '../../checker/outcome.ts';
import type { Exchange, Statement } from '../../databases/statements/exchange.ts';
import { type Job, keysOf, type QueueFormat, type QueueUse } from './format.ts';

export interface QueueStep {
  readonly exchange: Exchange;
  /** Present if it uses a job queue. `isPure` means that it uses nothing else. */
  readonly queue?: { readonly queue: Queue; readonly use: QueueUse; readonly isPure: boolean };
}

/** One empty poll says little, because it may have begun before the job was visible. */
const minEmptyPolls = 3;
const maxChannels = 10_000;
const maxWaits = 3;

/** The rows that a statement returned or changed. */
export const rowCountOf = ({ exchange: { reply } }: QueueStep): number =>
  reply?.isError ? 0 : Number(/^(?:[A-Z]+ )?(\d+)/.exec(reply?.summary ?? '')?.[1] ?? 0);

export const mayBlock = ({ exchange: { connection, statements } }: QueueStep): boolean =>
  connection.protocol === 'redis' && /^(B[LRZ]|XREAD)/.test(statements[0]!.text);

/** One queue of the running application, and what its traffic has shown. */
export class Queue {
  /** The role of its database. */
  readonly role: string;
  readonly format: QueueFormat;
  /** The nodes that have fetched from it. */
  readonly workers = new Set<string>();
  /** The names of the jobs that have ever written something. The others are compared by their payloads. */
  readonly writingJobs = new Set<string>();
  /** The kinds of job that its workers have left alone while they ran freely. */
  readonly unservedJobs = new Set<string>();
  /** What its first workers wait on, in words. */
  readonly waits = new Set<string>();
  fetches = 0;
  hasShownJobs = false;
  /** The longest wait for a poll. */
  pollMs = 0;
  /** The rows of finished jobs look like those of waiting ones, as with a relay that keeps a cursor. */
  keepsFinishedRows = false;
  readonly #channels = new Set<string>();
  /** By poller, when its last poll was answered, if that found nothing. */
  readonly #idleSinceMs = new Map<string, number>();
  #emptyPollsMs: number[] = [];
  /** By node, how many blocking pops have come back empty and have not been repeated yet. */
  readonly #endedPops = new Map<string, number>();

  constructor(role: string, format: QueueFormat) {
    this.role = role;
    this.format = format;
  }

  /** As in a `Footprint`. */
  get name(): string {
    return `${this.role}/${this.format.name}`;
  }

  /** False for a table that has more than jobs, and whose rows are compared. */
  get isDedicated(): boolean {
    return this.format.custom !== 'table' || this.format.owns(this.format.name);
  }

  get counters(): string[] {
    return [...this.#channels].flatMap((channel) => this.format.counterOf?.(channel) ?? []);
  }

  owns(change: RowChange): boolean {
    return change.role === this.role && this.format.owns(subjectOf(change));
  }

  jobsIn(changes: readonly RowChange[], side: 'before' | 'after'): Job[] {
    // A list may only wake the worker for jobs in other keys.
    const mayHoldJobs = (change: RowChange): boolean =>
      this.owns(change) || change.table === this.format.name || this.format.custom === 'list';
    const own = changes.filter((change) => change[side] && !isMessage(change) && mayHoldJobs(change));
    const jobs = this.format.jobsIn(own.map((change) => ({ name: subjectOf(change), row: change[side]! })));
    this.hasShownJobs ||= jobs.length > 0;
    return jobs;
  }

  hasWorkerFor({ channel }: Job): boolean {
    return channel === undefined || this.#channels.has(channel);
  }

  mayTake(fetch: QueueStep, { channel }: Job): boolean {
    return fetch.queue?.queue === this && (channel === undefined || this.#channelsOf(fetch).includes(channel));
  }

  onFetch(fetch: QueueStep, nowMs: number): void {
    this.workers.add(fetch.exchange.connection.link.from);
    this.fetches++;
    if (this.waits.size < maxWaits) this.waits.add(waitOf(fetch));
    if (mayBlock(fetch)) this.#countEndedPops(fetch, -1);
    if (this.#channels.size < maxChannels) for (const channel of this.#channelsOf(fetch)) this.#channels.add(channel);
    this.pollMs = Math.max(this.pollMs, nowMs - (this.#idleSinceMs.get(this.#pollerOf(fetch)) ?? nowMs));
    this.#idleSinceMs.delete(this.#pollerOf(fetch));
  }

  onFetched(fetch: QueueStep, nowMs: number): void {
    const { connection, reply } = fetch.exchange;
    if (mayBlock(fetch) && reply!.summary === 'null') this.#countEndedPops(fetch, 1);
    if (this.format.settings.poll === undefined || mayBlock(fetch)) return;
    const isEmpty = connection.protocol === 'redis' ? reply!.summary === 'null' : rowCountOf(fetch) === 0;
    if (isEmpty) this.#idleSinceMs.set(this.#pollerOf(fetch), nowMs);
    this.#emptyPollsMs = isEmpty ? [...this.#emptyPollsMs, nowMs].slice(-minEmptyPolls) : [];
  }

  /** Whether a worker waits in this fetch when it has a free slot. One that a list wakes may wait in its claim instead. */
  isWait(fetch: QueueStep): boolean {
    return mayBlock(fetch) || (this.format.custom === 'list' && this.#endedPops.size > 0);
  }

  isBetweenPops(node: string): boolean {
    return (this.#endedPops.get(node) ?? 0) > 0;
  }

  adoptWorkersOf(other: Queue): void {
    for (const worker of other.workers) this.workers.add(worker);
    for (const channel of other.#channels) this.#channels.add(channel);
  }

  /** The time until the next poll is no interval if the worker restarts in between. */
  onKilled(): void {
    this.#idleSinceMs.clear();
  }

  /** Whether the polls of a team's own table have found nothing for a while. Its other rows are then no jobs. */
  isExhaustedSince(sinceMs: number): boolean {
    const polls = this.#emptyPollsMs.filter((ms) => ms >= sinceMs);
    return (
      this.format.custom === 'table' && polls.length === minEmptyPolls && polls.at(-1)! >= sinceMs + 2 * this.pollMs
    );
  }

  #countEndedPops({ exchange }: QueueStep, change: number): void {
    const { from } = exchange.connection.link;
    this.#endedPops.set(from, Math.max(0, (this.#endedPops.get(from) ?? 0) + change));
  }

  #channelsOf({ exchange }: QueueStep): string[] {
    const isFetch = (statement: Statement): boolean => this.format.useOf(statement) === 'fetch';
    return exchange.statements.filter(isFetch).flatMap((statement) => this.format.channelsOf(statement));
  }

  #pollerOf(fetch: QueueStep): string {
    return `${fetch.exchange.connection.link.from} ${this.#channelsOf(fetch).filter((channel) => !/\d/.test(channel))}`;
  }
}

function waitOf({ exchange: { connection, statements } }: QueueStep): string {
  const { from, to } = connection.link;
  if (connection.protocol !== 'redis') return `${from} polls ${to}`;
  // The priorities of Celery contain control characters.
  const keys = keysOf(statements[0]!).filter((key) => !/\p{Cc}/u.test(key));
  return `${from} waits on ${keys.sort().join(', ')}`;
}

const isMessage = ({ table = '' }: RowChange): boolean => /^(PUBLISH|NOTIFY) /.test(table);

function subjectOf(change: RowChange): string {
  const { table, before, after } = change;
  const { key, channel } = (after ?? before)!;
  return String(table === undefined ? key : isMessage(change) ? channel : table);
}
