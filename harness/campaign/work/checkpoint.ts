/**
 * The finished units of a command that has not ended, in `store/.resume/KEY-ID.jsonl`. The first line is a header, and
 * each other line has one result. The file is removed when the command ends without an interruption.
 */
import { createHash, randomBytes } from 'node:crypto';
import { appendFileSync, createReadStream, mkdirSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { z } from 'zod';
import { compactTime } from '../../store/names.ts';
import { describeDiskError } from '../../support/disk-errors.ts';
import { UsageError } from '../../support/errors.ts';
import { monotonicMs, now } from '../../support/host.ts';

const header = z.object({
  version: z.literal(1),
  /** Unique across machines. */
  id: z.string(),
  startedAt: z.string(),
  /** Identifies the code that produced the results. */
  code: z.string(),
  /** Choices that the command made when it started, such as a fresh seed. */
  choices: z.record(z.string(), z.union([z.string(), z.number()])),
});

const entry = z.object({ unit: z.string(), elapsedMs: z.number(), result: z.unknown() });

export type CheckpointHeader = z.infer<typeof header>;

export interface CheckpointOptions {
  readonly store: string;
  /** The command and those of its settings that determine its units. */
  readonly settings: unknown;
  /** Called only if the checkpoint is written or resumed. */
  code(): string;
  notify(line: string): void;
}

/** Most commands end sooner, and then leave nothing in the store. */
const firstWriteAfterMs = 2000;

export class Checkpoint {
  readonly id: string;
  readonly startedAt: Date;
  /** May be changed until the first unit is added. */
  readonly choices: CheckpointHeader['choices'];
  /** The results from before the interruption, by unit id. */
  readonly earlier = new Map<string, unknown>();
  #earlierMs = 0;
  readonly #options: CheckpointOptions;
  readonly #path: string;
  readonly #openedMs = monotonicMs();
  #unwritten = '';
  #state: 'new' | 'stored' | 'failed' = 'new';
  /** The outermost directory that was created for the file. */
  #created: string | undefined;

  constructor(options: CheckpointOptions, resumed?: CheckpointHeader) {
    this.#options = options;
    this.startedAt = resumed === undefined ? now() : new Date(resumed.startedAt);
    this.id = resumed?.id ?? `${compactTime(this.startedAt)}-${randomBytes(4).toString('hex')}`;
    this.choices = resumed?.choices ?? {};
    this.#path = join(directoryOf(options.store), `${keyOf(options.settings)}-${this.id}.jsonl`);
  }

  /** Opens the newest checkpoint with these settings, if there is one. @throws UsageError if the code has changed */
  static async resume(options: CheckpointOptions): Promise<Checkpoint | undefined> {
    const [directory, key] = [directoryOf(options.store), keyOf(options.settings)];
    const name = namesIn(directory).findLast((one) => one.startsWith(`${key}-`));
    if (name === undefined) return undefined;
    let checkpoint: Checkpoint | undefined;
    for await (const line of createInterface({ input: createReadStream(join(directory, name)) })) {
      if (checkpoint !== undefined) checkpoint.#load(line);
      else checkpoint = new Checkpoint(options, checkedHeader(line, join(directory, name), options.code()));
    }
    if (checkpoint === undefined) return undefined;
    checkpoint.#state = 'stored';
    // The last line may have been cut short.
    checkpoint.#unwritten = '\n';
    return checkpoint;
  }

  /** The time that the command had run before it was resumed. */
  get earlierMs(): number {
    return this.#earlierMs;
  }

  add(unit: string, result: unknown): void {
    const ownMs = monotonicMs() - this.#openedMs;
    this.#unwritten += `${JSON.stringify({ unit, elapsedMs: Math.round(this.#earlierMs + ownMs), result })}\n`;
    if (this.#state !== 'new' || ownMs >= firstWriteAfterMs) this.save();
  }

  /** Returns false if the store cannot be written. The command continues without a checkpoint then. */
  save(): boolean {
    try {
      if (this.#state === 'new') {
        const { id, startedAt, choices } = this;
        const first = { version: 1, id, startedAt: startedAt.toISOString(), code: this.#options.code(), choices };
        this.#unwritten = `${JSON.stringify(first)}\n${this.#unwritten}`;
        this.#created = mkdirSync(dirname(this.#path), { recursive: true });
        this.#state = 'stored';
      }
      if (this.#state === 'stored') appendFileSync(this.#path, this.#unwritten);
    } catch (error) {
      this.#state = 'failed';
      this.#options.notify(`--resume will not be possible: ${describeDiskError(error) ?? (error as Error).message}`);
    }
    this.#unwritten = '';
    return this.#state === 'stored';
  }

  remove(): void {
    if (this.#state === 'new') return;
    try {
      rmSync(this.#path, { force: true });
      rmdirSync(dirname(this.#path));
      if (this.#created !== undefined && this.#created !== dirname(this.#path)) rmdirSync(this.#options.store);
    } catch {
      // The directory has other files.
    }
  }

  #load(line: string): void {
    const { data } = entry.safeParse(jsonIn(line));
    if (data === undefined) return;
    this.earlier.set(data.unit, data.result);
    this.#earlierMs = data.elapsedMs;
  }
}

const directoryOf = (store: string): string => join(store, '.resume');

const keyOf = (settings: unknown): string =>
  createHash('sha256').update(JSON.stringify(settings)).digest('hex').slice(0, 16);

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory).sort();
  } catch {
    return [];
  }
}

function jsonIn(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

function checkedHeader(line: string, path: string, code: string): CheckpointHeader {
  const { data } = header.safeParse(jsonIn(line));
  const remedy = 'omit --resume to start again';
  if (data === undefined) throw new UsageError(`${path}:1: expected the header of a checkpoint; ${remedy}`);
  if (data.code === code) return data;
  throw new UsageError(`--resume: the finished work was done with ${data.code}, but this is ${code}; ${remedy}`);
}
