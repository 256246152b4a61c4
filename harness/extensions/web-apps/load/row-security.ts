import { serviceRoles, type Topology } from '../../../../system-under-test/contract/topology.ts';
import type { RunningCluster } from '../../../environments/cluster/environment.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { firstNodeOf } from './state-readers.ts';

/** Call it once the tables exist, and before the first invariant is read. Resolves to notes. @throws EnvironmentError */
export async function applyRowSecurity(topology: Topology | undefined, { cluster }: RunningCluster): Promise<string[]> {
  const notes: string[] = [];
  for (const role of serviceRoles(topology)) {
    if (role.applyRowSecurity === undefined) continue;
    const endpoint = (await role.endpoint?.()) ?? cluster.addressOf?.(firstNodeOf(role));
    if (endpoint === undefined) continue; // the crash is reported
    const note = await role.applyRowSecurity(endpoint).catch((cause: Error) => {
      throw new EnvironmentError(`role '${role.name}': cannot apply row-level security: ${cause.message}`, { cause });
    });
    if (note !== undefined) notes.push(`role '${role.name}': ${note}`);
  }
  return notes;
}
