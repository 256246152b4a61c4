import { join } from 'node:path';
import type { NodeName } from '../../../nemesis/cluster.ts';
import { mockRoles } from '../../../system-under-test/contract/topology.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { DataFiles } from '../../processes/data-files/data-files.ts';
import { type LocalNode, NodeProcess } from '../../processes/node-process.ts';
import type { TracedDisks } from './traced-disks.ts';

/** The files that faults may damage: not those of mocks, which stand for outside services, or of containers. */
export function localFiles(
  plan: ClusterPlan,
  nodes: ReadonlyMap<NodeName, LocalNode>,
  dataDirectory: string,
  disks: TracedDisks | undefined,
): Map<NodeName, DataFiles> {
  const mocks = mockRoles(plan.system.topology).flatMap((role) => role.nodes);
  const files = new Map<NodeName, DataFiles>();
  for (const name of plan.nodes) {
    const node = nodes.get(name);
    if (!(node instanceof NodeProcess) || mocks.includes(name)) continue;
    const whileDown = <T>(act: () => Promise<T>): Promise<T> =>
      node.killAnd(() => {
        // A later power loss must not undo writes to files that have since been replaced.
        disks?.of(name)?.cache.clear();
        return act();
      });
    const backupDirectory = join(dataDirectory, '.backups', name);
    files.set(name, new DataFiles({ directory: join(dataDirectory, name), backupDirectory, whileDown }));
  }
  return files;
}
