import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { Crash } from '../../../cluster/environment.ts';
import { tailOf } from '../../../cluster/node-log.ts';
import { excusedExitNote } from '../../../processes/exit-excuse.ts';
import { freeBytesAt } from '../../../support/free-space.ts';
import type { Time } from '../../../support/time.ts';
import type { LocalNodes } from './nodes.ts';

export interface NodeExitsOptions {
  readonly time: Pick<Time, 'nowNs'>;
  readonly nodes: Pick<LocalNodes, 'logOf' | 'of' | 'processOf'>;
  /** The directories to which nodes write. */
  readonly directories: readonly string[];
  /** Whether the node may exit now, without a note. */
  mayExit(node: NodeName): boolean;
  /** See `DamagedNodes.excusesExit`. */
  isExcusedByDamage(node: NodeName, how: string): boolean;
}

/** Decides which exits of nodes are crashes. */
export class NodeExits {
  readonly #options: NodeExitsOptions;
  readonly #crashes: Crash[] = [];
  readonly #notes = new Set<string>();

  constructor(options: NodeExitsOptions) {
    this.#options = options;
  }

  /** Reports an exit that the harness did not cause. `isExcused` is true if the process's `exitExcuse` applies. */
  onUnexpectedExit(node: NodeName, how: string, isExcused: boolean): void {
    const { time, nodes, directories, mayExit, isExcusedByDamage } = this.#options;
    if (mayExit(node)) return;
    if (isExcused) {
      const { isHealed } = nodes.processOf(node).exitExcuse;
      this.#notes.add(excusedExitNote(node, how, isHealed));
      // A start that fails is reported by its own exit.
      if (isHealed)
        nodes
          .of(node)
          .start()
          .catch(() => undefined);
    } else if (!isExcusedByDamage(node, how))
      this.#crashes.push({
        node,
        atNs: time.nowNs(),
        how,
        logTail: tailOf(nodes.logOf(node).text),
        freeBytes: freeBytesAt(...directories),
      });
  }

  get crashes(): Crash[] {
    return [...this.#crashes];
  }

  get notes(): string[] {
    return [...this.#notes];
  }
}
