/** Sends commands to the current leader, retrying until one succeeds. */
import type { NodeName } from '../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import { NoResponse } from '../../../system-under-test/contract/operation.ts';
import type { Operator, OperatorContext } from '../../../system-under-test/contract/operator.ts';
import { RequestContext } from '../../client/request-context.ts';
import type { Transport } from '../../client/transport.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';

/** Longer than a node takes to report an indeterminate outcome. */
const defaultReplyTimeoutMs = 3000;
const retryDelayMs = 50;

export interface CommandContext {
  readonly time: Time;
  readonly nodes: readonly NodeName[];
  readonly operator?: Operator;
  readonly replyTimeoutMs?: number | undefined;
  /** For the error of a command that does not complete. */
  readonly timeoutHint?: string;
  transport(): Transport;
  leaderStatus(): Promise<NodeStatus | undefined>;
}

/** Creates the context for one command to a node, with a fresh timeout. */
export type ConnectTo = (node: NodeName) => OperatorContext;

/** Runs `act` with its own connections, and closes them before settling. */
export async function withConnections<T>(
  { time, nodes, transport: open, operator, replyTimeoutMs = defaultReplyTimeoutMs }: CommandContext,
  act: (to: ConnectTo) => Promise<T>,
  timeoutMs = replyTimeoutMs,
): Promise<T> {
  const transport = open();
  try {
    return await act((node) =>
      Object.assign(new RequestContext({ node, nodes, transport, time, timeoutMs }), { operator }),
    );
  } finally {
    await transport.close();
  }
}

/**
 * Repeats `attempt` until it resolves to undefined. A string or an exception gives the reason to retry. Attempts must
 * be idempotent, since a response may be lost.
 *
 * @throws on timeout. The command may still take effect later.
 */
export const retryOnLeader = (
  context: CommandContext,
  description: string,
  attempt: (leader: NodeStatus, to: ConnectTo) => Promise<string | undefined>,
): Promise<void> =>
  withConnections(context, async (to) => {
    const { time, leaderStatus, replyTimeoutMs = 0, timeoutHint } = context;
    const hint = timeoutHint === undefined ? '' : ` (${timeoutHint})`;
    // Allows for elections, and for new servers on slow disks.
    const commandTimeoutMs = 2 * Math.max(replyTimeoutMs, defaultReplyTimeoutMs);
    const deadlineNs = time.nowNs() + commandTimeoutMs * nsPerMs;
    let last: string | undefined = 'no leader';
    for (;;) {
      context.operator?.stopped.throwIfAborted();
      const leader = await leaderStatus();
      if (leader !== undefined) last = await attempt(leader, to).catch(describeError);
      if (last === undefined) return;
      if (time.nowNs() >= deadlineNs)
        throw new Error(`${description}: did not complete within ${commandTimeoutMs / 1000} s: ${last}${hint}`);
      await sleep(time, retryDelayMs);
    }
  });

const describeError = (error: Error): string => (error instanceof NoResponse ? error.detail : error.message);
