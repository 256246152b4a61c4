import type { Cluster } from '../../../nemesis/cluster.ts';
import type { ClockSample } from '../../store/run-record.ts';
import { defined } from '../../support/defined.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';

const sampleEveryMs = 500;

/** Samples each node's clock offset for the report, until `over` settles. */
export async function sampleClocks(
  { clocks, nodes }: Cluster,
  time: Time,
  samples: ClockSample[],
  over: Promise<unknown>,
): Promise<void> {
  if (clocks === undefined) return;
  const ended = new AbortController();
  void over.then(() => ended.abort());
  while (!ended.signal.aborted) {
    const readings = await Promise.allSettled(nodes.map((node) => clocks.read(node)));
    readings.forEach((reading, i) => {
      if (reading.status === 'rejected') return; // a dead or stopped node has no reading
      const { wallOffsetMs, uncertaintyMs, atMs } = reading.value;
      const node = defined(nodes[i], 'each reading is that of a node');
      samples.push({ atNs: Math.round(atMs * nsPerMs), node, wallOffsetMs, uncertaintyMs });
    });
    await sleep(time, sampleEveryMs, ended.signal);
  }
}
