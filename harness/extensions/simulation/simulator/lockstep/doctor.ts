import type { DoctorCheck } from '../../../../environments/cluster/descriptor.ts';
import { servers } from '../../../../environments/services/catalogue.ts';
import { findServer, installHint } from '../../../../environments/services/server-command.ts';
import { Conductor } from './conductor.ts';

/** Simulating a database is optional, so nothing here is a failure. */
export async function checkLockstep(): Promise<DoctorCheck[]> {
  const obstacle = await Conductor.start(undefined).then(
    (conductor) => void conductor.close(),
    (error: Error) => error.message,
  );
  const installed = [servers.postgres, servers.redis, servers.valkey].map((server): DoctorCheck => {
    const path = findServer(server);
    return { what: server.title, state: path ?? `not installed: ${installHint(server)}`, ok: path ? true : undefined };
  });
  return [
    { what: 'databases', state: obstacle ?? 'can run on virtual time', ok: obstacle ? undefined : true },
    ...installed,
  ];
}
