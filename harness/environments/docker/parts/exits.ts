/** Classifies the exits of nodes: expected, excused, a crash, or a lack of memory. */
import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import type { Crash } from '../../../cluster/environment.ts';
import { excusedExitNote } from '../../../processes/exit-excuse.ts';
import type { Time } from '../../../support/time.ts';
import type { NodeExit } from '../host.ts';
import { memoryOf } from './hosts.ts';

export interface NodeExitsOptions {
  readonly system: System;
  readonly time: Time;
  /** Whether the node has been removed, or the cluster is stopping. */
  mayExit(node: NodeName): boolean;
  isExcusedByDamage(node: NodeName, how: string): boolean;
  restart(node: NodeName): Promise<void>;
}

export class NodeExits {
  readonly #options: NodeExitsOptions;
  readonly #notes = new Set<string>();
  readonly #crashes: Crash[] = [];
  #oomError: string | undefined;

  constructor(options: NodeExitsOptions) {
    this.#options = options;
  }

  record(node: NodeName, exit: NodeExit): void {
    const { system, time, mayExit, isExcusedByDamage } = this.#options;
    const { how } = exit;
    if (exit.expected || mayExit(node)) return;
    if (exit.excused) {
      this.#notes.add(excusedExitNote(node, how, exit.isHealed));
      // A start that fails is reported by its own exit.
      if (exit.isHealed) this.#options.restart(node).catch(() => undefined);
      return;
    }
    if (isExcusedByDamage(node, how)) return;
    if (exit.oomKilled) {
      const limit = Math.round(memoryOf(system) / 2 ** 20);
      this.#oomError ??= `${node} ran out of memory and was killed (container limit: ${limit} MiB): set start.memory in the system file`;
      return;
    }
    const logTail = system.redact?.(exit.logTail) ?? exit.logTail;
    this.#crashes.push({ node, atNs: time.nowNs(), how, logTail, freeBytes: exit.freeBytes });
  }

  get crashes(): Crash[] {
    return [...this.#crashes];
  }

  get notes(): string[] {
    return [...this.#notes];
  }

  /** Describes the first node that ran out of memory. That is a limit of the environment, and no crash. */
  get oomError(): string | undefined {
    return this.#oomError;
  }
}
