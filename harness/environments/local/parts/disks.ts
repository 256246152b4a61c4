import { join } from 'node:path';
import type { Cluster, DiskDamage, DiskSpace, NodeName } from '../../../../nemesis/cluster.ts';
import type { LogOnDisk } from '../../../../system-under-test/contract/clocks-and-disks.ts';
import { mockRoles } from '../../../../system-under-test/contract/topology.ts';
import type { Time } from '../../../support/time.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { DamagedNodes } from '../../control/damaged-nodes.ts';
import type { NodeControl } from '../../control/node-control.ts';
import { DataFiles } from '../../processes/data-files/data-files.ts';
import { localDiskDamage } from '../../processes/disk-damage.ts';
import type { TracedNodes } from '../traced-nodes.ts';
import type { DataDirectories } from './data-directories.ts';
import type { LocalNodes } from './nodes.ts';

export interface LocalDisksOptions {
  readonly plan: ClusterPlan;
  readonly time: Time;
  /** It must already have all nodes. */
  readonly nodes: Pick<LocalNodes, 'state' | 'isProcess' | 'processOf'>;
  readonly data: Pick<DataDirectories, 'root' | 'of'>;
  readonly traced: Pick<TracedNodes, 'disks' | 'beginLoad'> | undefined;
  start(node: NodeName): Promise<void>;
  isReady(node: NodeName): Promise<boolean>;
}

/** Disk faults: through the hooks of a reference system, through the tracer, or by changing a node's files. */
export class LocalDisks {
  /** Present if the run damages the files of a user's program. */
  readonly damaged: DamagedNodes | undefined;
  readonly #options: LocalDisksOptions;
  /** The originals of logs in which a bit was flipped. */
  readonly #flipped = new Map<NodeName, Buffer>();

  constructor(options: LocalDisksOptions) {
    const { plan, time, nodes, start, isReady } = options;
    this.#options = options;
    if (!plan.faults?.damagesFiles) return;
    const files = damageableFiles(options);
    this.damaged = new DamagedNodes({ plan, time, files, start, state: (node) => nodes.state(node), isReady });
  }

  async beginLoad(signal?: AbortSignal): Promise<void> {
    await this.damaged?.beginLoad(signal);
    await this.#options.traced?.beginLoad();
  }

  /** Such a node is expected to exit. */
  hasFlippedLog(node: NodeName): boolean {
    return this.#flipped.has(node);
  }

  onWipe(node: NodeName): void {
    this.#flipped.delete(node);
  }

  capabilities({ disks, space, dataLoss }: Pick<NodeControl, 'disks' | 'space' | 'dataLoss'>): Partial<Cluster> {
    const { plan, traced } = this.#options;
    const { log } = plan.system;
    return {
      // The hooks of a reference system take precedence.
      ...traced?.disks?.capabilities,
      ...(disks && { disks }),
      ...(space && { space: this.#timed(space) }),
      ...(log && { diskDamage: this.#damageOf(log) }),
      ...(dataLoss && { dataLoss }),
      ...(this.damaged && { fileDamage: this.damaged }),
    };
  }

  #timed(space: DiskSpace): DiskSpace {
    const { nodes } = this.#options;
    return {
      fill: (node) => {
        nodes.processOf(node).diskFault.begin();
        return space.fill(node);
      },
      free: (node) => space.free(node).then(() => nodes.processOf(node).diskFault.end()),
    };
  }

  #damageOf(log: LogOnDisk): DiskDamage {
    const { data, nodes } = this.#options;
    return localDiskDamage(
      { log, directoryOf: (node) => data.of(node), stateOf: (node) => nodes.state(node) },
      this.#flipped,
    );
  }
}

/** Faults do not damage the files of mocks, which stand for outside services, or those of containers. */
function damageableFiles({ plan, nodes, data, traced }: LocalDisksOptions): Map<NodeName, DataFiles> {
  const mocks = mockRoles(plan.system.topology).flatMap((role) => role.nodes);
  const files = new Map<NodeName, DataFiles>();
  for (const name of plan.nodes) {
    if (!nodes.isProcess(name) || mocks.includes(name)) continue;
    const whileDown = <T>(act: () => Promise<T>): Promise<T> =>
      nodes.processOf(name).killAnd(() => {
        // A later power loss must not undo writes to files that have since been replaced.
        traced?.disks?.of(name)?.cache.clear();
        return act();
      });
    const backupDirectory = join(data.root, '.backups', name);
    files.set(name, new DataFiles({ directory: data.of(name), backupDirectory, whileDown }));
  }
  return files;
}
