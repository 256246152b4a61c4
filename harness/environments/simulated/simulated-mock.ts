import type { JournalEntry } from '../../../system-under-test/define/mock/journal.ts';
import { mockNotes } from '../../../system-under-test/define/mock/notes.ts';
import { mockConfigIn, startMock } from '../../../system-under-test/define/mock/server.ts';
import type { NodeCommand } from './runtime/modules/node-command.ts';
import type { SimulatedProcess } from './runtime/simulated-process.ts';

/**
 * The program of a mock role. Its journal is not on the node's disk: a call that a disk fault erased would be blamed on
 * the application. Its modules have no state, so they are not loaded again.
 */
export class SimulatedMock {
  readonly #role: string;
  readonly #entries: JournalEntry[] = [];

  constructor(role: string) {
    this.#role = role;
  }

  readonly run = (process: SimulatedProcess, { environment }: NodeCommand): void => {
    const journal = { entries: [...this.#entries], append: (entry: JournalEntry) => this.#entries.push(entry) };
    startMock(mockConfigIn(environment), (line) => process.log(`${line}\n`), journal);
  };

  notes(): string[] {
    return mockNotes(this.#role, this.#entries);
  }
}
