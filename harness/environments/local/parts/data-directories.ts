import { chmodSync, chownSync, mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodeName } from '../../../../nemesis/cluster.ts';
import { removeTree } from '../../../support/locked-files.ts';
import type { UserIds } from '../../../support/os-user.ts';
import { markData, removeData } from '../../processes/live-registry.ts';

/** A run's temporary directory, with a directory for each node. The constructor creates only the root. */
export class DataDirectories {
  readonly root = mkdtempSync(join(tmpdir(), 'faultline-'));
  /** The data outlives the run. */
  readonly isKept: boolean;
  readonly #clusterId: string;

  constructor(clusterId: string, isKept: boolean) {
    this.#clusterId = clusterId;
    this.isKept = isKept;
    markData(this.root, clusterId);
  }

  of(node: NodeName): string {
    return join(this.root, node);
  }

  /** `user` is undefined for a node that runs as the harness's user. */
  create(node: NodeName, user?: UserIds): void {
    mkdirSync(this.of(node), { recursive: true, mode: 0o700 });
    if (user === undefined) return;
    chmodSync(this.root, 0o711);
    chownSync(this.of(node), user.uid, user.gid);
  }

  wipe(node: NodeName): void {
    removeTree(this.of(node));
    this.create(node);
  }

  removeUnlessKept(): void {
    if (!this.isKept) removeData(this.root, this.#clusterId);
  }
}
