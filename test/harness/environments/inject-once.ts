import { setTimeout as wait } from 'node:timers/promises';
import type { RunningCluster } from '../../../harness/environments/cluster/environment.ts';
import { realTime } from '../../../harness/support/real-time.ts';
import { sleep } from '../../../harness/support/time.ts';
import type { Cluster } from '../../../nemesis/cluster.ts';
import type { Evidence, Json } from '../../../nemesis/fault.ts';
import { allLinks } from '../../../nemesis/faults/partition-shapes.ts';
import { healUntilProven } from '../../../nemesis/nemesis.ts';
import { parseNemesis } from '../../../nemesis/parse-nemesis.ts';
import { stream } from '../../../nemesis/random.ts';
import { targetingContext } from '../../nemesis/targeting-context.ts';

/** The faults on running processes that do not need a write workload. */
export const faultsOnProcesses = [
  ...['partition:one-way', 'partition:leader-alone', 'kill:majority', 'pause:minority', 'clock:jump', 'clock:drift'],
  ...['link:delay', 'link:jitter', 'link:loss', 'link:bandwidth', 'slow-disk', 'client-pause'],
] as const;

export const faultsOfDisks = ['disk:torn', 'disk:full', 'disk:flip'] as const;

/**
 * A busy host adds up to 100 ms to a round trip or a sync, which hides a delay of a random size. These are larger. Link
 * defects are on all links, so that their evidence does not depend on one probe.
 */
function clearTargets({ nodes }: Cluster): Readonly<Record<string, object>> {
  const links = allLinks(nodes).map(({ from, to }) => [from, to]);
  return {
    'link:delay': { links, delayMs: 250 },
    'link:jitter': { links, delayMs: 250, jitterMs: 200 },
    'link:loss': { links },
    'link:bandwidth': { links },
    'slow-disk': { syncMs: 200 },
  };
}

/** Injects one fault in real time, heals it as a run does, and returns the evidence of both. */
export async function injectOnce(
  name: string,
  cluster: Cluster,
): Promise<{ readonly evidence: Evidence; readonly healed: Evidence }> {
  const nemesis = parseNemesis(name);
  if (nemesis.kind !== 'faults') throw new Error(`${name} is a fault`);
  const fault = nemesis.faults[0]!;
  const time = realTime();
  const stage = {
    cluster,
    time: { nowMs: () => time.nowNs() / 1e6, sleep: (ms: number, signal?: AbortSignal) => sleep(time, ms, signal) },
    signal: new AbortController().signal,
  };
  const drawn = fault.aim(targetingContext(cluster, stream(11, fault.name))) as object;
  const target = { ...drawn, ...clearTargets(cluster)[name] } as Json;
  const evidence = await fault.inject(stage, target);
  return { evidence, healed: await healUntilProven(fault, target, stage) };
}

/** Disk faults are visible only while there are writes. */
export async function whileWriting<T>(running: RunningCluster, act: () => Promise<T>): Promise<T> {
  const client = running.client(0);
  const { nodes } = running.cluster;
  let writing = true;
  const writes = (async () => {
    for (let value = 0; writing; value++) {
      const operation = { f: 'write', key: 'x', value };
      await client.perform({ node: nodes[value % nodes.length]!, operation, timeoutMs: 500 });
      await wait(5);
    }
  })();
  try {
    await wait(1500);
    return await act();
  } finally {
    writing = false;
    await writes;
    await client.close();
  }
}
