import type { Administration } from '../../../nemesis/cluster.ts';
import type { AdminCommand } from '../../../system-under-test/contract/admin.ts';
import { type CommandContext, withConnections } from './leader-commands.ts';

/** Admin commands may move data, so they take longer than ordinary requests. */
const commandTimeoutMs = 10_000;

/** Tries an admin command on each node in turn until one succeeds. Rejects with the last node's error. */
export const administrationOf = (
  world: CommandContext,
  orders: Readonly<Record<string, AdminCommand>>,
): Administration => ({
  orders: () => Object.keys(orders),
  carryOut: (order, choice) =>
    withConnections(
      world,
      async (to) => {
        let lastError: unknown;
        for (const node of world.nodes) {
          try {
            return await orders[order]!.perform(to(node), choice);
          } catch (error) {
            lastError = error;
          }
        }
        throw lastError;
      },
      commandTimeoutMs,
    ),
});
