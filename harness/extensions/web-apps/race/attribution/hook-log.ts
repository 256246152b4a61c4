/** The file to which the hooks of one node, or of a test command, append their reports as lines of JSON. */
import { closeSync, openSync, readSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { z } from 'zod';
import type { Statement } from '../../databases/statements/exchange.ts';
import { type Call, callSchema, PendingCalls } from './calls.ts';

/** A request or job has started something after which it may send statements, although its process sleeps. */
const opening = z.object({
  context: z.string(),
  /** Unique within the context. */
  open: z.string(),
  /** `request`, `job`, or a name of the code that is the same in every execution, such as `timer at app.js:12`. */
  what: z.string(),
  /** When a timer fires, on the wall clock. */
  dueMs: z.number().optional(),
  /** The id that the job has in its queue. */
  job: z.string().optional(),
});

const report = z.union([
  callSchema,
  opening,
  z.object({ context: z.string(), close: z.string() }),
  z.object({ hook: z.string() }),
]);

export type Opening = z.infer<typeof opening>;
export type HookReport = z.infer<typeof report>;

export class HookLog {
  readonly path: string;
  /** A hook has loaded. */
  isUsed = false;
  readonly #onReport: (report: HookReport) => void;
  readonly #calls = new PendingCalls();
  #offset = 0;

  constructor(path: string, onReport: (report: HookReport) => void) {
    this.path = path;
    this.#onReport = onReport;
    // It has the values of statements, unredacted.
    writeFileSync(path, '', { mode: 0o600 });
  }

  /** The hooks then log the origin of each call, which is slow. */
  set wantsOrigins(isOn: boolean) {
    if (isOn) writeFileSync(`${this.path}.lines`, '');
    else rmSync(`${this.path}.lines`, { force: true });
  }

  /** A hook appends before its process acts, so this sees the cause of everything that has arrived. */
  read(): void {
    const size = statSync(this.path, { throwIfNoEntry: false })?.size ?? 0;
    if (size <= this.#offset) return;
    const bytes = Buffer.allocUnsafe(size - this.#offset);
    const descriptor = openSync(this.path, 'r');
    const length = readSync(descriptor, bytes, { position: this.#offset });
    closeSync(descriptor);
    const end = bytes.subarray(0, length).lastIndexOf('\n') + 1;
    this.#offset += end;
    for (const one of bytes.toString('utf8', 0, end).split('\n').flatMap(parseReport)) {
      this.isUsed = true;
      if ('parts' in one) this.#calls.add(one);
      this.#onReport(one);
    }
  }

  /** The call that has sent the statement. */
  take(statement: Statement): Pick<Call, 'context' | 'origin'> | undefined {
    return this.#calls.take(statement);
  }

  /** A call that was never sent would make later ones ambiguous. */
  forgetCalls(): void {
    this.#calls.clear();
  }
}

/** A killed process may leave half a line. */
function parseReport(line: string): HookReport[] {
  try {
    return line === '' ? [] : [report.parse(JSON.parse(line))];
  } catch {
    return [];
  }
}
