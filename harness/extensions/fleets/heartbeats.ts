/** Workers and submitters announce themselves with keys that expire. A set per role lists those keys. */
import type { Redis } from 'ioredis';
import { z } from 'zod';
import { sendEvenIfFull } from './commands.ts';
import { keepSeconds, parsed, prefix } from './protocol.ts';

export const heartbeatEveryMs = 1000;
export const expiryMs = 15_000;

/** `codes` are those that a submitter needs, or that a worker offers. */
const member = z.object({
  name: z.string(),
  codes: z.array(z.string()),
  /** A submitter's own, or those for which a worker has a job or an unconfirmed violation. */
  submissions: z.array(z.string()).optional(),
});
const worker = member.extend({ slots: z.number().int().positive(), busy: z.number(), finished: z.number() });

interface Heartbeats {
  readonly submitters: z.infer<typeof member>;
  readonly workers: z.infer<typeof worker>;
}
type Role = keyof Heartbeats;

const schemas: { readonly [R in Role]: z.ZodType<Heartbeats[R]> } = { submitters: member, workers: worker };
const keyOf = (role: Role, id: string): string => `${prefix}:${role}:${id}`;
const indexOf = (role: Role): string => `${prefix}:${role}`;

/** `wasKnown` is false if the server did not have the previous heartbeat. `id` is unique even if host names are not. */
export async function beat<R extends Role>(redis: Redis, role: R, id: string, value: Heartbeats[R]) {
  const { replies, isFull } = await sendEvenIfFull(redis, [
    ['set', keyOf(role, id), JSON.stringify(value), 'PX', expiryMs],
    ['sadd', indexOf(role), id],
    ['expire', indexOf(role), keepSeconds],
  ]);
  return { wasKnown: replies[1] === 0, isFull };
}

export async function leave(redis: Redis, role: Role, id: string): Promise<void> {
  await Promise.all([redis.del(keyOf(role, id)), redis.srem(indexOf(role), id)]);
}

/** Sorted by name. */
export async function living<R extends Role>(redis: Redis, role: R): Promise<Heartbeats[R][]> {
  const ids = await redis.smembers(indexOf(role));
  if (ids.length === 0) return [];
  const texts = await redis.mget(ids.map((id) => keyOf(role, id)));
  const expired = ids.filter((_, at) => texts[at] === null);
  if (expired.length > 0) await redis.srem(indexOf(role), expired);
  return texts.flatMap((text) => parsed(schemas[role], text) ?? []).sort((a, b) => a.name.localeCompare(b.name));
}

const withoutLastWord = (code: string): string => code.slice(0, code.lastIndexOf(' '));

/** Why a worker does not take some of a submitter's jobs. Both print it. */
export function refusalOf(needed: readonly string[], offered: readonly string[]): string | undefined {
  const missing = needed.find((code) => !offered.includes(code));
  // A worker offers a version for each system, and the one for the same system differs only in its last word.
  const comparable = offered.findLast((code) => withoutLastWord(code) === withoutLastWord(missing ?? ''));
  return missing && `the jobs need ${missing}, but the worker has ${comparable ?? offered.at(-1)}`;
}
