import type { Connections, System } from '../contract/system.ts';
import { replicaHealth } from '../kit/client/consensus-health.ts';
import { ClientSlot, noop, withTimeout } from './client-slot.ts';
import { type AnyCall, adaptCustomOperation, adaptOperation, type Setting } from './defined-operation.ts';
import { adaptWatch } from './defined-watch.ts';
import type { Status, SystemDefinition } from './definition.ts';
import type { OperationName } from './operation-forms.ts';
import { statusOfResult } from './status.ts';

/** The client part of a system definition, for any protocol. */
export type ClientDefinition<Client> = Pick<
  SystemDefinition<Client>,
  'connect' | 'close' | 'status' | 'operations' | 'ownOperations'
>;

const statusTimeoutMs = 1000;

/** Builds the parts of a `System` that work through its client. */
export function clientSide<Client>(
  definition: ClientDefinition<Client>,
  setting: Setting,
): Pick<System<ClientSlot<Client>>, 'operations' | 'connections' | 'health'> {
  const { operations, ownOperations = {} } = definition;
  const { options, secrets } = setting;
  const calls = Object.entries(operations) as [OperationName, AnyCall<Client>][];
  // `clientProgram` puts its command on `connect`, because users spread its result into their definitions.
  const { command } = definition.connect as Pick<Connections<unknown>, 'command'>;
  return {
    operations: Object.fromEntries([
      ...calls.map(([name, call]) => [
        name,
        name === 'feed-watch' ? adaptWatch(call, setting) : adaptOperation(name, call, setting),
      ]),
      ...Object.entries(ownOperations).map(([name, call]) => [name, adaptCustomOperation(name, call, setting)]),
    ]),
    connections: {
      open: async ({ node, host, port, tls, view }) =>
        new ClientSlot(definition, {
          node,
          host,
          port,
          options,
          ...(secrets && { secrets }),
          ...(tls && { tls }),
          ...(view && { view }),
        }),
      close: (slot) => slot.close(),
      ...(command && { command }),
    },
    health: {
      async status({ node, connection }) {
        const slot = (await connection()) as ClientSlot<Client>;
        // Throwing would close a connection that is still being established.
        const connected = await slot.client().then((client) => ({ client }), noop);
        if (connected === undefined) return undefined;
        const pending = slot.call(() => definition.status?.(connected.client, slot.address) ?? true);
        const reported: Status = await withTimeout(statusTimeoutMs, pending);
        return statusOfResult(node, reported);
      },
      ...replicaHealth,
    },
  };
}
