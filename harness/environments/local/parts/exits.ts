import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { ExitFault, ExitUnderFault } from '../../../store/observations.ts';
import { freeBytesAt } from '../../../support/free-space.ts';
import type { Time } from '../../../support/time.ts';
import type { Crash } from '../../cluster/environment.ts';
import { tailOf } from '../../cluster/node-log.ts';
import { needsRestart } from '../../processes/disk-fault-timer.ts';
import { type ChildCrash, maxChildCrashes } from '../../tracer/crash-watch.ts';
import type { LocalNodes } from './nodes.ts';

export interface NodeExitsOptions {
  readonly time: Pick<Time, 'nowNs'>;
  readonly nodes: Pick<LocalNodes, 'logOf' | 'of' | 'processOf'>;
  /** The directories to which nodes write. */
  readonly directories: readonly string[];
  /** Whether the run is over, so that an exit says nothing about the system. */
  isOver(): boolean;
  /** Called once for each exit. Returns the faults other than those of the disk. */
  faultsAtExit(node: NodeName): readonly ExitFault[];
}

/** Records the exits that the harness did not cause. */
export class NodeExits {
  readonly #options: NodeExitsOptions;
  readonly #crashes: Crash[] = [];
  readonly #underFaults: ExitUnderFault[] = [];
  #childCrashCount = 0;
  #hasZombies = false;

  constructor(options: NodeExitsOptions) {
    this.#options = options;
  }

  onUnexpectedExit(node: NodeName, how: string, diskFaults: readonly ExitFault[]): void {
    const { nodes, isOver, faultsAtExit } = this.#options;
    if (isOver()) return;
    const exit = this.#exitOf(node, how);
    const faults = [...diskFaults, ...faultsAtExit(node)];
    if (faults.length === 0) this.#crashes.push(exit);
    else this.#underFaults.push({ ...exit, faults });
    // A start that fails is reported by its own exit.
    if (needsRestart(faults))
      nodes
        .of(node)
        .start()
        .catch(() => undefined);
  }

  /** The node may keep running, so the run continues. */
  onChildCrash(node: NodeName, { name, signal }: ChildCrash): void {
    const { nodes, isOver, faultsAtExit } = this.#options;
    const faults = nodes.processOf(node).faultsOfDescendants;
    if (faults === undefined || isOver() || ++this.#childCrashCount > maxChildCrashes) return;
    this.#underFaults.push({ ...this.#exitOf(node, signal), child: name, faults: [...faults, ...faultsAtExit(node)] });
  }

  #exitOf(node: NodeName, how: string): Crash {
    const { time, nodes, directories } = this.#options;
    const logTail = tailOf(nodes.logOf(node).text);
    return { node, atNs: time.nowNs(), how, logTail, freeBytes: freeBytesAt(...directories) };
  }

  onZombies(): void {
    this.#hasZombies = true;
  }

  get notes(): string[] {
    if (!this.#hasZombies || this.#crashes.length + this.#underFaults.length === 0) return [];
    return [
      'init did not reap the killed processes of a node, so a program with a pid file may have refused to restart; in a container, use `docker run --init`',
    ];
  }

  get crashes(): Crash[] {
    return [...this.#crashes];
  }

  get underFaults(): ExitUnderFault[] {
    return [...this.#underFaults];
  }
}
