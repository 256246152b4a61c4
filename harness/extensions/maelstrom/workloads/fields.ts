/** Schemas of reply fields, and error handling, that several workloads share. */
import { z } from 'zod';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import { OperationError } from '../../../../system-under-test/contract/operation.ts';
import { RpcError } from './protocol.ts';

export const anyValue = z.custom<Json>((value) => value !== undefined, 'expected a value');

/** As in Maelstrom, null is an empty list, which is how Go encodes one. The items may be any values. */
export const anyList = z.custom<Json[] | null>((value) => value === null || Array.isArray(value), 'expected an array');

/** For updates that Maelstrom treats as indeterminate after any error reply. */
export const indefinite = <Reply>(reply: Promise<Reply>): Promise<Reply> =>
  reply.catch((error: unknown) => {
    throw error instanceof RpcError ? new OperationError(error.message, { didNotHappen: false }) : error;
  });
