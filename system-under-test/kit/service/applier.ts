import type { Entry, Snapshot } from '../consensus/consensus.ts';
import type { AdminRequests } from './admin-requests.ts';
import type { AnyOperation, StateMachine } from './application.ts';
import type { Command } from './command.ts';
import type { CoreDriver } from './core-driver.ts';
import type { Reads } from './reads.ts';

interface ApplierParts<Op extends AnyOperation> {
  readonly machine: StateMachine<Op, never>;
  readonly driver: CoreDriver;
  readonly reads: Reads;
  readonly adminRequests: AdminRequests;
  /** The number of entries between two snapshots. */
  readonly snapshotEntries: number;
}

/** Advances the state machine by committed entries or by a snapshot, and takes the snapshots that compact the log. */
export class Applier<Op extends AnyOperation> {
  readonly #parts: ApplierParts<Op>;
  #snapshotIndex = 0;

  constructor(parts: ApplierParts<Op>) {
    this.#parts = parts;
  }

  apply(entries: readonly Entry[]): void {
    const { machine, adminRequests, reads } = this.#parts;
    for (const entry of entries) {
      switch (entry.kind) {
        case 'command':
          machine.apply(entry, entry.command as Command<Op>);
          break;
        case 'noop':
          machine.beginTerm(entry.index);
          break;
        case 'configuration':
          machine.skip(entry.index);
          adminRequests.configured(entry.config, entry.index, entry.term);
          break;
      }
    }
    reads.serveApplied();
    this.#compactIfDue();
  }

  restore({ data }: Snapshot): void {
    const { machine, reads } = this.#parts;
    machine.restore(data);
    this.#snapshotIndex = machine.applied;
    reads.serveApplied();
  }

  #compactIfDue(): void {
    const { machine, driver, snapshotEntries } = this.#parts;
    const index = machine.applied;
    if (index - this.#snapshotIndex < snapshotEntries || driver.storage.snapshotting) return;
    this.#snapshotIndex = index;
    driver.handle({ kind: 'compact', index, data: machine.snapshot() });
  }
}
