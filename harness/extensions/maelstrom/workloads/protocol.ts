/** The replies and errors of Maelstrom's protocol. */
import { z } from 'zod';
import { didNotHappen, OperationError } from '../../../../system-under-test/contract/operation.ts';

const messageId = z.custom(
  (id) => Number.isInteger(id) || (typeof id === 'string' && /^-?\d{16,}$/.test(id)),
  'expected an integer; it may be left out',
);

const envelope = { type: z.string(), in_reply_to: z.int(), msg_id: messageId.optional() };

/** The schema of a reply with these fields. Other fields are not allowed. */
export const replyWith = <Fields extends z.ZodRawShape>(fields: Fields): z.ZodType<z.infer<z.ZodObject<Fields>>> =>
  z.strictObject({ ...envelope, ...fields }) as unknown as z.ZodType<z.infer<z.ZodObject<Fields>>>;

export const emptyReply = replyWith({});

export const replyWithAnyFields: z.ZodType<unknown> = z.unknown();

export const errorCodes = {
  timeout: 0,
  'node-not-found': 1,
  'not-supported': 10,
  'temporarily-unavailable': 11,
  'malformed-request': 12,
  crash: 13,
  abort: 14,
  'key-does-not-exist': 20,
  'key-already-exists': 21,
  'precondition-failed': 22,
  'txn-conflict': 30,
} as const;

const errorNames = new Map(Object.entries(errorCodes).map(([name, code]): [number, string] => [code, name]));

/** All named codes are definite, except `timeout` and `crash`. */
export class RpcError extends OperationError {
  /** Undefined if the reply has no integer code. */
  readonly code: number | undefined;

  constructor(code: number | undefined, text?: string) {
    const name = code === undefined ? undefined : errorNames.get(code);
    const isDefinite = name !== undefined && code !== errorCodes.timeout && code !== errorCodes.crash;
    super(`${name ?? `error ${code ?? 'without an integer code'}`}${text ? `: ${text}` : ''}`, {
      didNotHappen: isDefinite,
    });
    this.code = code;
  }
}

/** For a request that changes nothing: any error reply or timeout is a definite failure. */
export const readOnly = <Reply>(reply: Promise<Reply>): Promise<Reply> =>
  reply.catch((error: unknown) => {
    throw error instanceof RpcError ? didNotHappen(error.message) : error;
  });
