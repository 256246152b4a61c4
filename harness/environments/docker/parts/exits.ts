/** Classifies the exits of nodes: expected, under a fault, a crash, or a lack of memory. */
import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { type ExitFault, type ExitUnderFault, mayExhaustMemory } from '../../../store/observations.ts';
import type { Time } from '../../../support/time.ts';
import type { Crash } from '../../cluster/environment.ts';
import { needsRestart } from '../../processes/disk-fault-timer.ts';
import { maxChildCrashes } from '../../tracer/crash-watch.ts';
import type { ChildExit, NodeExit } from '../host.ts';
import { memoryOf } from './hosts.ts';

export interface NodeExitsOptions {
  readonly system: System;
  readonly time: Time;
  isStopping(): boolean;
  /** Called once for each exit. Returns the faults that the node's container does not know. */
  faultsAtExit(node: NodeName): readonly ExitFault[];
  restart(node: NodeName): Promise<void>;
}

export class NodeExits {
  readonly #options: NodeExitsOptions;
  readonly #underFaults: ExitUnderFault[] = [];
  readonly #crashes: Crash[] = [];
  #oomError: string | undefined;

  constructor(options: NodeExitsOptions) {
    this.#options = options;
  }

  record(node: NodeName, exit: NodeExit): void {
    const { system, time, isStopping, faultsAtExit, restart } = this.#options;
    if (exit.expected || isStopping()) return;
    const faults = [...exit.faults, ...faultsAtExit(node)];
    if (exit.oomKilled && !mayExhaustMemory(faults)) {
      const limit = Math.round(memoryOf(system) / 2 ** 20);
      this.#oomError ??= `${node} ran out of memory and was killed (container limit: ${limit} MiB): set start.memory in the system file`;
      return;
    }
    const logTail = system.redact?.(exit.logTail) ?? exit.logTail;
    const crash = { node, atNs: time.nowNs(), how: exit.how, logTail, freeBytes: exit.freeBytes };
    if (faults.length === 0) this.#crashes.push(crash);
    else this.#underFaults.push({ ...crash, faults });
    // A start that fails is reported by its own exit.
    if (needsRestart(faults)) restart(node).catch(() => undefined);
  }

  /** The node may keep running, so the run continues. */
  recordChild(node: NodeName, { child, how, faults, logTail }: ChildExit): void {
    const { system, time, isStopping, faultsAtExit } = this.#options;
    if (isStopping() || this.#underFaults.length >= maxChildCrashes) return;
    const crash = { node, atNs: time.nowNs(), how, logTail: system.redact?.(logTail) ?? logTail };
    this.#underFaults.push({ ...crash, child, faults: [...faults, ...faultsAtExit(node)] });
  }

  get crashes(): Crash[] {
    return [...this.#crashes];
  }

  get underFaults(): ExitUnderFault[] {
    return [...this.#underFaults];
  }

  /** Describes the first node that ran out of memory. That is a limit of the environment, and no crash. */
  get oomError(): string | undefined {
    return this.#oomError;
  }
}
