import type { JournalEntry } from '../../../../../system-under-test/define/mock/journal.ts';
import { mockNotes, unrecordedCall } from '../../../../../system-under-test/define/mock/notes.ts';
import { mockConfigIn, startMock } from '../../../../../system-under-test/define/mock/server.ts';
import type { SimulatedProcess } from '../runtime/simulated-process.ts';
import type { BuiltInProgram } from './program-node.ts';

/**
 * The program of a mock role. Its journal is not on the node's disk: a call that a disk fault erased would be blamed on
 * the application. Its modules have no state, so they are not loaded again.
 */
export class SimulatedMock implements BuiltInProgram {
  readonly #environment: NodeJS.ProcessEnv;
  readonly #role: string;
  readonly #entries: JournalEntry[] = [];

  constructor(role: string, environment: NodeJS.ProcessEnv) {
    this.#environment = environment;
    this.#role = role;
  }

  run(process: SimulatedProcess): void {
    const journal = { entries: [...this.#entries], append: (entry: JournalEntry) => this.#entries.push(entry) };
    startMock(mockConfigIn(this.#environment), (line) => process.log(`${line}\n`), journal);
  }

  unrecordedCall(): string | undefined {
    return unrecordedCall(this.#role, this.#entries);
  }

  notes(): string[] {
    return mockNotes(this.#role, this.#entries);
  }
}
