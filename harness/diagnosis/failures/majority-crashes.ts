import type { History } from '../../../checkers/history/history.ts';
import { faultEvents } from '../../../checkers/history/named-events.ts';
import { kindsOf } from '../../../nemesis/faults/catalogue.ts';
import { hasQuorum, lossOf } from '../../../nemesis/quorum.ts';
import { injectionsOf } from '../../store/schedule/notes.ts';
import { cellOf } from '../history-columns.ts';

/** The times at which a fault killed so many nodes that the others were no majority. Only that can lose a replicated write. */
export class MajorityCrashes {
  readonly #history: History;
  readonly #crashes: readonly { readonly fromNs: number; readonly toNs: number }[];
  /** The nodes that clients used. */
  readonly nodes: readonly string[];

  constructor(history: History) {
    const nodes = new Set<string>();
    for (let op = 0; op < history.length; op++) nodes.add(history.node(op) ?? '');
    this.nodes = [...nodes].filter((node) => node !== '');
    this.#history = history;
    this.#crashes = injectionsOf(faultEvents(history))
      .filter(({ fault, target }) => kindsOf(fault).includes('kill') && !hasQuorum(this.nodes, lossOf(fault, target)))
      .flatMap(({ fromNs, healingNs }) => (healingNs === undefined ? [] : [{ fromNs, toNs: healingNs }]));
  }

  /** When the nodes were first restarted after the write had started and before the read completed, if they were. */
  restartBetween(write: number, read: number): number | undefined {
    const { invokedNs, completedNs } = this.#history;
    return this.#crashes.find(({ toNs }) => cellOf(invokedNs, write) < toNs && toNs <= cellOf(completedNs, read))?.toNs;
  }
}
