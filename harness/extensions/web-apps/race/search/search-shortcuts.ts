import type { Timing } from '../execution/serial-profile.ts';

/** What a request sent after its response in the first replay. */
export interface LateWork {
  readonly shapes: ReadonlySet<string>;
  /** What it sent before its response. */
  readonly earlyShapes: ReadonlySet<string>;
  /** Such work, as for a search index, can change neither the response nor the data. So it is not scheduled. */
  readonly onlyReads: boolean;
}

/** What other races have shown of the requests of a race, so that it need not be learned again. */
export interface SearchShortcuts {
  readonly timing: Timing;
  /** For each request, a name that it has in every race. */
  readonly codes: readonly string[];
  /** For each request. */
  readonly late: readonly LateWork[];
  /** Their serial executions have repeated, so each order runs once until an outcome differs. */
  readonly areRepeatable: boolean;
  /** The locations of numbers that are times. The race adds those that it finds. */
  readonly clocks: Set<string>;
  /** The shapes of the statements whose orders among each other are left to another race. */
  readonly routine: ReadonlySet<string>;
}

/** A request may verify its write. Further reads usually just build its response. */
export const maxTrailingReads = 2;
