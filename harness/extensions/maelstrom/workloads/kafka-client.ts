import { z } from 'zod';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import { OperationError, type Seen } from '../../../../system-under-test/contract/operation.ts';
import type { Completed } from '../../../workloads/generator/generator.ts';
import type { MessageProtocol, Rpc } from '../../../workloads/message-protocol.ts';
import { anyValue } from './fields.ts';
import { emptyReply, readOnly, replyWith } from './protocol.ts';

type Offsets = Readonly<Record<string, number>>;
type Records = Readonly<Record<string, readonly (readonly [offset: number, element: Json])[]>>;

const record = z.tuple([z.int(), anyValue]);
const sendReply = replyWith({ offset: z.int() });
// Go encodes an empty slice or map as null.
const pollReply = replyWith({ msgs: z.record(z.string(), z.array(record).nullable()).nullable() });
const listReply = replyWith({ offsets: z.record(z.string(), z.int()).nullable() });

export const pollOperation = { f: 'poll', value: [['poll']] } as const;

/** The highest offset of each key that has records. */
const highestOffsets = (records: Records): [key: string, offset: number][] =>
  Object.entries(records).flatMap(([key, pairs]) =>
    pairs.length === 0 ? [] : [[key, pairs.reduce((highest, [offset]) => Math.max(highest, offset), pairs[0]![0])]],
  );

/** The highest offset of each key that a completed send or poll returned. */
export function offsetsSeenBy({ operation: { f }, type, value }: Completed): [key: string, offset: number][] {
  if (type !== 'ok') return [];
  if (f === 'poll') return highestOffsets((value as [['poll', Records]])[0][1]);
  if (f !== 'send') return [];
  const [[, key, [offset]]] = value as [['send', string, [number, Json]]];
  return [[key, offset]];
}

/**
 * A producer and consumer. It records operations in the format of the `kafka` checker. `ends` receives, for each key that
 * was sent to, the offset after the highest acknowledged one.
 */
export function kafkaClient(ends: Map<string, number>): ReturnType<MessageProtocol['client']> {
  /** For each assigned key, the offset at which the next poll starts. */
  let positions = new Map<string, number>();

  async function send(key: string, msg: Json, rpc: Rpc): Promise<Seen> {
    if (!ends.has(key)) ends.set(key, 0);
    const { offset } = await rpc({ type: 'send', key, msg }, sendReply);
    ends.set(key, Math.max(ends.get(key) ?? 0, offset + 1));
    return { value: [['send', key, [offset, msg]]] };
  }

  async function poll(rpc: Rpc): Promise<Seen> {
    const { msgs } = await rpc({ type: 'poll', offsets: Object.fromEntries(positions) }, pollReply);
    const records = Object.fromEntries(Object.entries(msgs ?? {}).map(([key, pairs]) => [key, pairs ?? []]));
    const processed = highestOffsets(records).filter(([key]) => positions.has(key));
    if (processed.length > 0) await rpc({ type: 'commit_offsets', offsets: Object.fromEntries(processed) }, emptyReply);
    for (const [key, offset] of processed) positions.set(key, Math.max(positions.get(key)!, offset + 1));
    return { value: [['poll', records]] };
  }

  /** A key that stays assigned keeps its position. Others start at their committed offset. */
  async function assign(keys: readonly string[], rpc: Rpc): Promise<Seen> {
    const committed = (await readOnly(rpc({ type: 'list_committed_offsets', keys }, listReply))).offsets ?? {};
    positions = new Map(keys.map((key) => [key, positions.get(key) ?? Math.max(0, committed[key] ?? 0)]));
    return { result: { committed, positions: Object.fromEntries(positions) } };
  }

  return async ({ f, value }, rpc) => {
    if (f === 'crash') throw new OperationError('the client is replaced');
    if (f === 'poll') return poll(rpc);
    if (f === 'send') {
      const [[, key, msg]] = value as [['send', string, Json]];
      return send(key, msg, rpc);
    }
    if (Array.isArray(value)) return assign(value as string[], rpc);
    positions = new Map(Object.entries(value as Offsets));
    return {};
  };
}
