/**
 * Runs one client as an operating-system process, so that the nemesis can pause it between deciding and acting. It
 * resolves the system from the reference in its arguments, executes each request that arrives on its IPC channel, and
 * replies with the outcome. It exits with its parent.
 */

import { setTimeout as pause } from 'node:timers/promises';
import type { System } from '../../system-under-test/contract/system.ts';
import { loadReferenceSystem } from '../../system-under-test/load-one.ts';
import { type Address, HttpTransport } from '../client/http-transport.ts';
import { DirectPerformer } from '../client/performer.ts';
import { TimeLimit } from '../client/time-limit.ts';
import type { SystemReference } from '../config/systems.ts';
import type {
  ClientProcessConfig,
  ClientProcessRequest,
  ClientProcessResponse,
} from '../environments/processes/client-protocol.ts';
import { realTime } from '../support/real-time.ts';

const { system, nodes, headers } = JSON.parse(process.argv[2]!) as ClientProcessConfig;
let addresses: ClientProcessRequest['addresses'] = {};
let addressBook: ClientProcessRequest['addressBook'] = {};
const addressOf = (node: string): Address | undefined => addresses[node];
const resolvedSystem = await load(system);
const transport = new HttpTransport(addressOf, headers, resolvedSystem.connections, () => addressBook);
const time = realTime();
const limit = new TimeLimit(time);
const performer = new DirectPerformer({ system: resolvedSystem, nodes, transport, time, pause, limit });

process.on('disconnect', () => process.exit(0));
process.on('message', (request: ClientProcessRequest) => {
  ({ addresses, addressBook } = request);
  resolvedSystem.savedSecrets?.save(request.secrets ?? {});
  void performer
    .perform(request.attempt)
    .then((outcome) => process.send?.({ id: request.id, outcome } satisfies ClientProcessResponse));
});

/** The code that reads config and system files takes longer to load than all the rest. */
async function load(reference: SystemReference): Promise<System> {
  const { name, options, scope, bugs, config } = reference;
  const builtIn = loadReferenceSystem(name);
  if (builtIn !== undefined) return builtIn.configured?.(options, scope, bugs) ?? builtIn;
  if (config !== undefined) await (await import('../api/use-config.ts')).useConfig(config);
  return (await import('../config/systems.ts')).systemBehind(reference);
}
