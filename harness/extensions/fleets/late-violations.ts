import { appendFileSync, existsSync, mkdirSync, readFileSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { messageOf } from './connection.ts';
import { jobPrefixOf, parsed } from './protocol.ts';

const entry = z.object({ unit: z.string(), result: z.unknown() });

/**
 * The violations that arrived while their units were not pending. They are also written beside the checkpoint, which may
 * have a pass for the same unit, so that a submitter that is killed reports them after `--resume`.
 */
export class LateViolations {
  /** By `keyOf`. */
  readonly results = new Map<string, unknown>();
  readonly #path: string;
  readonly #notify: (line: string) => void;

  constructor(store: string, submission: string, notify: (line: string) => void) {
    this.#path = join(store, '.resume', `${jobPrefixOf(submission)}violations`);
    this.#notify = notify;
    if (!existsSync(this.#path)) return;
    for (const line of readFileSync(this.#path, 'utf8').split('\n')) {
      const known = parsed(entry, line);
      if (known !== undefined) this.results.set(known.unit, known.result);
    }
  }

  add(unit: string, result: unknown): void {
    this.results.set(unit, result);
    try {
      mkdirSync(dirname(this.#path), { recursive: true });
      // The line break comes first, because the previous line may have been cut short.
      appendFileSync(this.#path, `\n${JSON.stringify({ unit, result })}`);
    } catch (error) {
      this.#notify(`--resume will not know of this violation: ${messageOf(error)}`);
    }
  }

  removeFile(): void {
    try {
      rmSync(this.#path);
      rmdirSync(dirname(this.#path));
    } catch {
      // There is no file, or the directory has others.
    }
  }
}
