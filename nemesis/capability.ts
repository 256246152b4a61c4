import type { Cluster } from './cluster.ts';

/** Returns an optional capability whose presence was checked earlier, as a fault's `possible` does. */
export function capabilityOf<Name extends keyof Cluster>(cluster: Cluster, name: Name): NonNullable<Cluster[Name]> {
  const capability = cluster[name];
  if (capability === undefined) throw new Error(`this cluster cannot control ${name}`);
  return capability;
}
