/** Damage to the log of a reference system, and to the files of a user's program. */
import type { DiskDamage, NodeName } from '../../../../../nemesis/cluster.ts';
import type { System } from '../../../../../system-under-test/contract/system.ts';
import { defined } from '../../../../support/defined.ts';
import { DataFiles, type NodeFiles } from '../../../processes/data-files/data-files.ts';
import { localDiskDamage } from '../../../processes/disk-damage.ts';
import type { NodeProcess } from '../../../processes/node-process.ts';
import { backupDirectory, dataDirectory, type LogDamageCalls } from '../../host.ts';

export class LogDamage {
  readonly #systemName: string;
  readonly #log: System['log'];
  readonly #flipped = new Map<NodeName, Buffer>();

  constructor(systemName: string, log: System['log']) {
    this.#systemName = systemName;
    this.#log = log;
  }

  get isFlipped(): boolean {
    return this.#flipped.size > 0;
  }

  /** Call this when the node's data is deleted. */
  forget(): void {
    this.#flipped.clear();
  }

  calls(node: Pick<NodeProcess, 'name' | 'state' | 'exclusively'>): LogDamageCalls {
    const { name } = node;
    // Waits for any power loss in progress, during which the disk is unmounted.
    const withDisk = <T>(act: (disk: DiskDamage) => Promise<T>): Promise<T> =>
      node.exclusively(() => {
        const log = this.#log;
        if (log === undefined) throw new Error(`${this.#systemName} does not describe its log`);
        return act(
          localDiskDamage({ log, directoryOf: () => dataDirectory, stateOf: () => node.state }, this.#flipped),
        );
      });
    return {
      tear: (share) => withDisk((disk) => disk.tear(name, share)),
      rot: (share) => withDisk((disk) => defined(disk.rot, 'rot is offered only for a log that can rot')(name, share)),
      forge: (share) =>
        withDisk((disk) => defined(disk.forge, 'forge is offered only for a log that can be forged')(name, share)),
      flip: (share) => withDisk((disk) => disk.flip(name, share)),
      restore: () => withDisk((disk) => disk.restore(name)),
      hasLog: () => withDisk((disk) => disk.hasLog(name)),
    };
  }
}

export function fileDamageCalls(
  node: Pick<NodeProcess, 'killAnd' | 'exclusively'>,
  directory: string,
  /** A later power loss must not undo the damage. */
  makeDurable: () => unknown,
): NodeFiles {
  const files = new DataFiles({
    directory,
    backupDirectory,
    whileDown: (act) => node.killAnd(() => act().finally(makeDurable)),
  });
  return {
    markBaseline: () => files.markBaseline(),
    // An open file would keep a power loss from unmounting the disk.
    markLiveData: () => node.exclusively(() => files.markLiveData()),
    hasWrittenMore: () => node.exclusively(() => files.hasWrittenMore()),
    damageFiles: (damage) => files.damageFiles(damage),
    rollBackFiles: () => files.rollBackFiles(),
    unflipFiles: () => files.unflipFiles(),
  };
}
