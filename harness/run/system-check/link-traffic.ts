/** Checks that the nodes' own traffic takes the links on which network faults act. */

import { linksIn } from '../../../nemesis/faults/link-scope.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { NotTried, placeIn, SystemFileError, type Trial } from './experiment.ts';

const rounds = 6;
/** All rounds together outlast a usual heartbeat interval. */
const roundGapMs = 200;

/** Starts to observe the links. Returns the check, which resolves to an optional note, or undefined if there are none. */
export async function observeLinkTraffic(
  trial: Trial,
  running: RunningCluster,
): Promise<(() => Promise<string | NotTried | undefined>) | undefined> {
  const { cluster } = running;
  const links = linksIn(cluster);
  if (cluster.partitioning === undefined || cluster.hits?.links === undefined || links.length === 0) return undefined;
  const check = await cluster.hits.links(links, 'cut');
  const { system } = trial;
  return async () => {
    // Most experiments use only the first node, which may need no peer to respond.
    const writers = Object.hasOwn(system.operations, 'write') ? trial.nodes : [];
    for (let round = 0; round < rounds; round++) {
      await Promise.all(writers.map((node) => trial.performOn(node, ['write', trial.key(`links-${node}`), round])));
      await trial.sleep(roundGapMs);
    }
    const miss = await check();
    if (miss === undefined) return running.notes?.().join('; ') || undefined;
    if (miss.kind !== 'bypassed')
      return new NotTried(
        `no traffic between nodes was seen. If a run has none either, network faults stay unproven: ${miss.remedy}`,
      );
    throw new SystemFileError(
      placeIn(system, system.topology === undefined ? 'start' : 'roles'),
      `${miss.what}. Runs with network faults will be undecided: ${miss.remedy}`,
    );
  };
}
