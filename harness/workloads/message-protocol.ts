/** How a workload's operations become messages; see `System.stdio`. The package ships these types, but not Zod's. */
import type { Json } from '../../system-under-test/contract/json.ts';
import type { Operation, Seen } from '../../system-under-test/contract/operation.ts';

export type MessageBody = { readonly type: string } & { readonly [field: string]: Json };

export interface MessageProtocol {
  /** A request that each node gets after `init`, also when it restarts. Its reply has no fields. */
  setUp?(nodes: readonly string[]): MessageBody;
  /** Creates one client, which may keep state. It is replaced after an indeterminate operation. */
  client(): (operation: Operation, rpc: Rpc) => Promise<Seen>;
}

/**
 * Sends a request to the operation's node, and resolves to the body of its `_ok` reply. Integers beyond 2^53, and
 * floats such as `1.0`, arrive as strings.
 *
 * @throws RpcError for an `error` reply or a timeout; OperationError with `brokenContract` if the reply does not fit
 */
export type Rpc = <Reply>(request: MessageBody, reply: ReplySchema<Reply>) => Promise<Reply>;

/** The part of a Zod schema that validates a reply. */
export interface ReplySchema<Reply> {
  safeParse(body: unknown): { success: true; data: Reply } | { success: false; error: { issues: readonly Issue[] } };
}

interface Issue {
  readonly code: string;
  readonly expected?: string;
  readonly message: string;
  readonly path: readonly PropertyKey[];
}
