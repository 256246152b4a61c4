/** Matches the calls that a node's hooks have logged with the statements that the proxy has received from it. */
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
const call = z.object({
  /** The text, split where the driver inserts values. */
  parts: z.array(z.string()).min(1),
  /** The parameters. Null stands for any value. */
  values: z.array(z.string().nullable()).default([]),
  origin,
});

export type Frame = z.infer<typeof frame>;
export type CallOrigin = z.infer<typeof origin>;
type Call = z.infer<typeof call>;

export interface Arrival {
  readonly statement: Statement;
  /** The size of the log at that moment. */
  readonly loggedBytes: number;
}

export function matchCalls(log: Buffer, arrivals: readonly Arrival[]): Map<Statement, CallOrigin> {
  const origins = new Map<Statement, CallOrigin>();
  const pending = new Set<Call>();
  let offset = 0;
  for (const { statement, loggedBytes } of arrivals) {
    const end = log.subarray(0, loggedBytes).lastIndexOf('\n') + 1;
    for (const one of log.toString('utf8', offset, end).split('\n').flatMap(parseCall)) pending.add(one);
    offset = end;
    const candidates = [...pending].filter((one) => mayHaveSent(one, statement));
    const [first] = candidates;
    if (first === undefined) continue;
    // Calls on different connections may overtake each other, so it is also unknown which of them remain.
    if (candidates.some((one) => !isDeepStrictEqual(one.origin, first.origin)))
      for (const one of candidates) one.origin = { why: 'ambiguous' };
    origins.set(statement, first.origin);
    // The remaining calls must cover the statement of whichever has not been sent yet.
    for (const one of candidates)
      one.values = one.values.map((value, at) => (value === first.values[at] ? value : null));
    if (candidates.every(({ parts }) => isDeepStrictEqual(parts, first.parts))) pending.delete(first);
  }
  return origins;
}

/** A killed process may leave half a line. */
function parseCall(line: string): Call[] {
  try {
    return line === '' ? [] : [call.parse(JSON.parse(line))];
  } catch {
    return [];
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
