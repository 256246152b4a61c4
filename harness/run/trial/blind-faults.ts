/** Finds the faults that would miss a system, by watching it work. For the trial. */
import type { Cluster, HitCheck, NodeName } from '../../../nemesis/cluster.ts';
import { startObserving } from '../../../nemesis/confirm-hit.ts';
import { linksIn } from '../../../nemesis/faults/link-scope.ts';
import type { SkippedFault } from '../../store/run-record.ts';

export type BlindFaults = () => Promise<SkippedFault[]>;

/** Only a bypass counts. Any other miss may be over by the time of a run. */
async function observe(observations: Readonly<Record<string, Promise<HitCheck> | undefined>>): Promise<BlindFaults> {
  const checks = await Promise.all(
    Object.entries(observations).map(async ([name, one]) => ({ name, check: one && (await startObserving(one)) })),
  );
  return async () => {
    const blind: SkippedFault[] = [];
    for (const { name, check } of checks) {
      const miss = await check?.();
      if (miss?.kind === 'bypassed') blind.push({ name, reason: miss.what, remedy: miss.remedy });
    }
    return blind;
  };
}

/** Call it before the load, and its result afterwards. */
export function observeLinks(cluster: Cluster): Promise<BlindFaults> {
  const links = linksIn(cluster);
  const observations = links.length > 0 ? cluster.hits?.links?.bind(cluster.hits) : undefined;
  return observe({
    partition: cluster.partitioning && observations?.(links, 'cut'),
    link: cluster.linkQualities && observations?.(links, 'shape'),
  });
}

/** Call it after the load. */
export async function blindDiskFaults({ hits, nodes }: Cluster): Promise<SkippedFault[]> {
  const check = await observe({
    power: hits?.power?.(nodes),
    disk: hits?.fullDisk?.(nodes),
    'slow-disk': hits?.slowDisk?.(nodes),
    'stuck-disk': hits?.stuckDisk?.(nodes),
  });
  return check();
}

/** Call it before the node is killed, and its result before the restart. */
export function observeStop({ hits }: Cluster, node: NodeName): Promise<BlindFaults> {
  const stop = hits?.stop?.([node]);
  return observe({ kill: stop, pause: stop, 'graceful-restart': stop });
}
