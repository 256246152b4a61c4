/**
 * The finished units of a command that has not ended, in `store/.resume/KEY-ID.jsonl`. The first line is a header, and
 * each other line has one result or the state of the code. The file is removed when the command ends without an
 * interruption. A soak counts its results in its record, so its checkpoint has only the state of the code.
 */

import { createHash, randomBytes } from 'node:crypto';
import {
  appendFileSync,
  closeSync,
  constants,
  createReadStream,
  mkdirSync,
  openSync,
  readdirSync,
  rmdirSync,
  rmSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { z } from 'zod';
import { migrate, NewerFormatError } from '../../store/migrate.ts';
import { compactTime } from '../../store/names.ts';
import { describeDiskError } from '../../support/disk-errors.ts';
import { UsageError } from '../../support/errors.ts';
import { monotonicMs, now } from '../../support/host.ts';
import { codeState } from './code-digest.ts';
import { type CommandCode, requireSameCode } from './command-code.ts';

const header = z.object({
  version: z.literal(2),
  /** Unique across machines. */
  id: z.string(),
  startedAt: z.string(),
  /** Identifies the code that produced the results. */
  code: z.string(),
  /** Choices that the command made when it started, such as a fresh seed. */
  choices: z.record(z.string(), z.union([z.string(), z.number()])),
});

const entry = z.object({ unit: z.string(), elapsedMs: z.number(), result: z.unknown() });

/** Precedes the results that it applies to. The last one counts. */
const stateLine = z.object({ codeState, changed: z.array(z.string()).default([]) });

export type CheckpointHeader = z.infer<typeof header>;

export interface CheckpointOptions {
  readonly store: string;
  /** The command and those of its settings that determine its units. */
  readonly settings: unknown;
  readonly code: CommandCode;
  onUnwritable(why: string): void;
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
  readonly code: CommandCode;
  /** The code before the interruption. For `changed`, see `CodeDigest`. */
  earlierCode: z.infer<typeof stateLine> | undefined;
  #earlierMs = 0;
  #savedRevision: string | undefined;
  readonly #earlierVersion: string;
  /** Checkpoints of the same command that can no longer be resumed. */
  readonly #stale: string[] = [];
  readonly #options: CheckpointOptions;
  readonly #path: string;
  readonly #openedMs = monotonicMs();
  #unwritten = '';
  #state: 'new' | 'stored' | 'failed';
  /** The outermost directory that was created for the file. */
  #created: string | undefined;

  constructor(options: CheckpointOptions, resumed?: CheckpointHeader) {
    this.#options = options;
    this.code = options.code;
    this.startedAt = resumed === undefined ? now() : new Date(resumed.startedAt);
    this.id = resumed?.id ?? `${compactTime(this.startedAt)}-${randomBytes(4).toString('hex')}`;
    this.choices = resumed?.choices ?? {};
    this.#earlierVersion = resumed?.code ?? '';
    this.#state = resumed === undefined ? 'new' : 'stored';
    this.#path = join(directoryOf(options.store), `${keyOf(options.settings)}-${this.id}.jsonl`);
  }

  /** Opens the newest checkpoint with these settings, if there is one. @throws UsageError if the code has changed */
  static async resume(options: CheckpointOptions, path?: string): Promise<Checkpoint | undefined> {
    const checkpoint = await Checkpoint.open(options, path);
    if (checkpoint === undefined) return undefined;
    const earlier = { version: checkpoint.#earlierVersion, ...checkpoint.earlierCode };
    await requireSameCode(options.code, earlier, 'the finished work was done with');
    return checkpoint;
  }

  /** Like `resume`, but the caller compares the code. */
  static async open(options: CheckpointOptions, path = pathsOf(options).at(-1)): Promise<Checkpoint | undefined> {
    if (path === undefined) return undefined;
    let checkpoint: Checkpoint | undefined;
    let version: unknown;
    for await (const line of createInterface({ input: createReadStream(path) })) {
      const json = jsonIn(line);
      // Only the header has the version of the file.
      version ??= json?.version;
      const current = migrate('checkpoint', { ...json, version }, path);
      if (checkpoint !== undefined) checkpoint.#load(current);
      else checkpoint = new Checkpoint(options, parsedHeader(current, path));
    }
    return checkpoint;
  }

  /** Finds the checkpoints that would refuse every later `--resume` of this command. `remove` removes them too. */
  async findStale(newCode: () => CommandCode): Promise<void> {
    for (const path of pathsOf(this.#options).filter((one) => one !== this.#path)) {
      const error = await Checkpoint.resume({ ...this.#options, code: newCode() }, path).catch((thrown) => thrown);
      if (error instanceof UsageError && !(error instanceof NewerFormatError)) this.#stale.push(path);
    }
  }

  /** The time that the command had run before it was resumed. */
  get earlierMs(): number {
    return this.#earlierMs;
  }

  add(unit: string, result: unknown): void {
    const ownMs = monotonicMs() - this.#openedMs;
    const line = { unit, elapsedMs: Math.round(this.#earlierMs + ownMs), result };
    this.#unwritten += `${JSON.stringify(line)}\n`;
    if (this.#state !== 'new' || ownMs >= firstWriteAfterMs) this.#write();
  }

  /** Returns false if there is no checkpoint, because the store cannot be written. The command continues then. */
  save(): boolean {
    this.code.digest.compare();
    return this.#write();
  }

  #write(): boolean {
    const wasStored = this.#state === 'stored';
    try {
      if (this.#state === 'new') {
        const { id, startedAt, choices } = this;
        const first = { version: 2, id, startedAt: startedAt.toISOString(), code: this.code.version(), choices };
        const text = `${JSON.stringify(first)}\n${this.#stateLine()}${this.#unwritten}`;
        this.#created = mkdirSync(dirname(this.#path), { recursive: true });
        this.#state = 'stored';
        appendFileSync(this.#path, text);
      } else if (this.#state === 'stored') appendToExisting(this.#path, this.#stateLine() + this.#unwritten);
    } catch (error) {
      const diskError = describeDiskError(error);
      // The earlier results remain valid. The next write ends the torn line, and repeats the state of the code.
      if (wasStored && diskError !== undefined) this.#savedRevision = undefined;
      else {
        this.#state = 'failed';
        this.#options.onUnwritable(diskError ?? (error as Error).message);
      }
    }
    this.#unwritten = '';
    return this.#state === 'stored';
  }

  remove(): void {
    if (this.#state === 'new' && this.#stale.length === 0) return;
    try {
      for (const path of [this.#path, ...this.#stale]) rmSync(path, { force: true });
      rmdirSync(dirname(this.#path));
      if (this.#created !== undefined && this.#created !== dirname(this.#path)) rmdirSync(this.#options.store);
    } catch {
      // The directory has other files.
    }
  }

  #stateLine(): string {
    const { digest } = this.code;
    const revision = `${digest.setups.length} ${digest.changed.length}`;
    if (this.#savedRevision === revision) return '';
    // The last line of a resumed file may have been cut short.
    const start = this.#state === 'stored' && this.#savedRevision === undefined ? '\n' : '';
    this.#savedRevision = revision;
    return `${start}${JSON.stringify({ codeState: digest.state, changed: digest.changed })}\n`;
  }

  #load(json: unknown): void {
    const { data } = entry.safeParse(json);
    if (data === undefined) {
      this.earlierCode = stateLine.safeParse(json).data ?? this.earlierCode;
      return;
    }
    this.earlier.set(data.unit, data.result);
    this.#earlierMs = data.elapsedMs;
  }
}

const directoryOf = (store: string): string => join(store, '.resume');

const keyOf = (settings: unknown): string =>
  createHash('sha256').update(JSON.stringify(settings)).digest('hex').slice(0, 16);

/** Oldest first. */
function pathsOf({ store, settings }: CheckpointOptions): string[] {
  const directory = directoryOf(store);
  const key = keyOf(settings);
  try {
    const names = readdirSync(directory).filter((name) => name.startsWith(`${key}-`));
    return names.sort().map((name) => join(directory, name));
  } catch {
    return [];
  }
}

/** Another command may have removed the file as stale, and a new one would have no header. */
function appendToExisting(path: string, text: string): void {
  const file = openSync(path, constants.O_WRONLY | constants.O_APPEND);
  try {
    appendFileSync(file, text);
  } finally {
    closeSync(file);
  }
}

function jsonIn(line: string): Readonly<Record<string, unknown>> | undefined {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

function parsedHeader(json: unknown, path: string): CheckpointHeader {
  const { data } = header.safeParse(json);
  if (data !== undefined) return data;
  throw new UsageError(`${path}:1: expected the header of a checkpoint; omit --resume to start again`);
}
