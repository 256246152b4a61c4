/** Schemas of reply fields, and error handling, that several workloads share. */
import { z } from 'zod';
import type { Json } from '../../../system-under-test/contract/json.ts';
import { OperationError } from '../../../system-under-test/contract/operation.ts';
import { RpcError } from './protocol.ts';

export const anyValue = z.custom<Json>((value) => value !== undefined, 'expected a value');

/** Go encodes an empty slice as null. The items are not validated, because a read may have thousands. */
export const anyList = z.custom<Json[] | null>((value) => value === null || Array.isArray(value), 'expected an array');

/** For updates that Maelstrom treats as indeterminate after any error reply. */
export const indefinite = <Reply>(reply: Promise<Reply>): Promise<Reply> =>
  reply.catch((error: unknown) => {
    throw error instanceof RpcError ? new OperationError(error.message, { didNotHappen: false }) : error;
  });
