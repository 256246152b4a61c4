import type { Leases } from '../contract/leases.ts';
import type { System } from '../contract/system.ts';

/** Records the success of a quiet release as null, since it does not show that the client still held the lock. */
export function withQuietRelease(operations: System['operations'], leases: Leases | undefined): System['operations'] {
  const all = { ...operations };
  for (const name of leases?.quietRelease ? ['release', 'lease-release'] : []) {
    const release = operations[name];
    if (release === undefined) continue;
    all[name] = async (operation, context) => {
      const seen = await release(operation, context);
      return seen.result === true ? { ...seen, result: null } : seen;
    };
  }
  return all;
}
