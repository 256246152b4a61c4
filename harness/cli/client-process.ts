/**
 * Runs one client as an operating-system process, so that the nemesis can pause it between deciding and acting. It
 * resolves the system from the reference in its arguments, executes each request that arrives on its IPC channel, and
 * replies with the outcome. It exits with its parent.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { useConfig } from '../api/use-config.ts';
import { type Address, HttpTransport } from '../client/http-transport.ts';
import { DirectPerformer } from '../client/performer.ts';
import { TimeLimit } from '../client/time-limit.ts';
import { systemBehind } from '../config/systems.ts';
import type { ClientProcessConfig, ClientProcessRequest, ClientProcessResponse } from '../processes/client-protocol.ts';
import { realTime } from '../support/real-time.ts';

const { system, nodes, headers } = JSON.parse(process.argv[2]!) as ClientProcessConfig;
let addresses: ClientProcessRequest['addresses'] = {};
const addressOf = (node: string): Address | undefined => addresses[node];
if (system.config !== undefined) await useConfig(system.config);
const resolvedSystem = systemBehind(system);
const transport = new HttpTransport(addressOf, headers, resolvedSystem.connections);
const time = realTime();
const limit = new TimeLimit(time);
const performer = new DirectPerformer({ system: resolvedSystem, nodes, transport, time, pause, limit });

process.on('disconnect', () => process.exit(0));
process.on('message', (request: ClientProcessRequest) => {
  addresses = request.addresses;
  void performer
    .perform(request.attempt)
    .then((outcome) => process.send?.({ id: request.id, outcome } satisfies ClientProcessResponse));
});
