/** Matches the driver calls that a process's hooks have logged with the statements that the proxy has received from it. */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Statement } from '../../databases/statements/exchange.ts';

const frame = z.object({ file: z.string(), line: z.int().positive(), function: z.string().optional() });

const origin = z.union([
  /** The user's frames, innermost first. With `isReturned`, that is the start of the function that returned the query. */
  z.object({ frames: z.array(frame).min(1), isReturned: z.boolean().optional() }),
  z.object({
    why: z.enum(['library', 'detached', 'returned', 'batched', 'autoflush', 'unmapped', 'ambiguous']),
    subject: z.string().optional(),
  }),
]);

/** One line of the log. A hook writes it before the driver sends the statement. */
export const callSchema = z.object({
  /** The text, split where the driver inserts values. */
  parts: z.array(z.string()).min(1),
  /** The parameters. Null stands for any value. */
  values: z.array(z.string().nullable()).default([]),
  /** The id of the request or job. Absent outside any, and null if it is unknown, as when several calls match. */
  context: z.string().nullish(),
  /** Only while source lines are wanted. */
  origin: origin.optional(),
});

export type Frame = z.infer<typeof frame>;
export type CallOrigin = z.infer<typeof origin>;
export type Call = z.infer<typeof callSchema>;

/** Some calls never match, because the driver rewrites them or fails to send them. */
const maxPending = 1000;

export class PendingCalls {
  readonly #calls = new Set<Call>();

  add(call: Call): void {
    this.#calls.add(call);
    if (this.#calls.size > maxPending) this.#calls.delete(this.#calls.values().next().value!);
  }

  clear(): void {
    this.#calls.clear();
  }

  take(statement: Statement): Pick<Call, 'context' | 'origin'> | undefined {
    const candidates = [...this.#calls].filter((one) => mayHaveSent(one, statement));
    const [first] = candidates;
    if (first === undefined) return undefined;
    // Calls on different connections may overtake each other, so it is also unknown which of them remain.
    if (candidates.some((one) => !isDeepStrictEqual(one.origin, first.origin)))
      for (const one of candidates) one.origin = { why: 'ambiguous' };
    if (candidates.some((one) => one.context !== first.context)) for (const one of candidates) one.context = null;
    // The remaining calls must cover the statement of whichever has not been sent yet.
    for (const one of candidates)
      one.values = one.values.map((value, at) => (value === first.values[at] ? value : null));
    if (candidates.every(({ parts }) => isDeepStrictEqual(parts, first.parts))) this.#calls.delete(first);
    return { context: first.context, origin: first.origin };
  }
}

const mayHaveSent = ({ parts, values }: Call, { text, parameters }: Statement): boolean =>
  hasParts(text, parts) && values.every((value, at) => value === null || value === String(parameters[at]));

function hasParts(text: string, parts: readonly string[]): boolean {
  if (parts.length === 1) return text === parts[0];
  let offset = 0;
  for (const part of parts) {
    const at = text.indexOf(part, offset);
    if (at < 0) return false;
    offset = at + part.length;
  }
  return text.startsWith(parts[0]!) && text.endsWith(parts.at(-1)!);
}
