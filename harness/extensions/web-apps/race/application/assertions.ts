/** The assertions that the application reports from its own code. */
import { type AssertionResult, isSafety } from '../../../../environments/cluster/assertions/tally.ts';
import type { Processes } from './processes.ts';

export class Assertions {
  readonly #processes: Processes;
  readonly #timesFalse = new Map<AssertionResult, number | undefined>();

  constructor(processes: Processes) {
    this.#processes = processes;
  }

  get exist(): boolean {
    return this.#results.length > 0;
  }

  /** Those that have failed since the last call. */
  takeFailed(): AssertionResult[] {
    const failed = this.#results.filter((one) => isSafety(one.kind) && one.timesFalse !== this.#timesFalse.get(one));
    for (const one of failed) this.#timesFalse.set(one, one.timesFalse);
    return failed;
  }

  get #results(): readonly AssertionResult[] {
    return this.#processes.running.assertions?.().results ?? [];
  }
}
