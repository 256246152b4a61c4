/** Corrupts the files in the data directories of local nodes that are down. */
import { chownSync, existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { DiskDamage, NodeName, ProcessState } from '../../../nemesis/cluster.ts';
import type { LogOnDisk } from '../../../system-under-test/contract/clocks-and-disks.ts';

export interface DiskDamageContext {
  readonly log: LogOnDisk;
  directoryOf(node: NodeName): string;
  stateOf(node: NodeName): ProcessState;
}

/** `intact` stores the original of each flipped log, so its keys are the nodes that cannot start. */
export function localDiskDamage(
  { log, directoryOf, stateOf }: DiskDamageContext,
  intact: Map<NodeName, Buffer>,
): DiskDamage {
  const pathOf = (node: NodeName): string => `${directoryOf(node)}/${log.name}.log`;
  const bytesOf = (node: NodeName): Buffer => {
    if (stateOf(node) !== 'gone') throw new Error(`cannot modify the disk of ${node} while it is running`);
    return existsSync(pathOf(node)) ? readFileSync(pathOf(node)) : Buffer.alloc(0);
  };
  const { rotten, forged } = log;
  const changedBy =
    (change: NonNullable<LogOnDisk['rotten']>) =>
    async (node: NodeName, share: number): Promise<void> => {
      const changed = change(bytesOf(node), share);
      if (changed === undefined) throw new Error(`the log of ${node} has no suitable data to corrupt`);
      replace(pathOf(node), changed);
    };
  return {
    ...(rotten && { rot: changedBy(rotten) }),
    ...(forged && { forge: changedBy(forged) }),
    async tear(node, share) {
      replace(pathOf(node), log.torn(bytesOf(node), share));
    },
    async flip(node, share) {
      const bytes = bytesOf(node);
      const flipped = log.flipped(bytes, share);
      if (flipped === undefined) throw new Error(`the log of ${node} is too short to flip a bit in`);
      replace(pathOf(node), flipped);
      intact.set(node, bytes);
    },
    async restore(node) {
      const bytes = intact.get(node);
      if (bytes !== undefined) replace(pathOf(node), bytes);
      intact.delete(node);
    },
    hasLog: async (node) => existsSync(pathOf(node)),
  };
}

/** Replaces the file atomically, even across a power loss. */
function replace(path: string, bytes: Buffer): void {
  const { uid, gid } = statSync(dirname(path)); // the node must still be able to write the file
  writeFileSync(`${path}.new`, bytes, { flush: true });
  chownSync(`${path}.new`, uid, gid);
  renameSync(`${path}.new`, path);
}
