import { formatList } from '../../../../diagnosis/grammar.ts';
import type { OpaqueValue } from '../../checker/opaque.ts';
import type { Specification } from '../../checker/specification.ts';
import { Undecided } from '../errors.ts';
import type { Executed } from '../search/order-runner.ts';
import { isOverwrittenUnseen } from '../traffic/data-use.ts';

/** Keeps track of the values in legal outcomes that could not be compared. */
export class OpaqueValues {
  /** Their locations. */
  readonly judgedByReads = new Set<string>();
  readonly unjudged = new Set<string>();
  readonly #suspect = new Set<string>();

  add(values: readonly OpaqueValue[], { execution, outcome }: Executed, { laterReads, baseline }: Specification): void {
    for (const [location, [value]] of Map.groupBy(values, ({ location }) => location)) {
      const isShown = outcome.later !== undefined && laterReads.shows(outcome.later, value!.change);
      (isShown ? this.judgedByReads : this.unjudged).add(location);
      if (isShown || !isOverwrittenUnseen(value!, execution, outcome)) continue;
      if (!baseline.tolerances.matches('token', location)) this.#suspect.add(location);
    }
  }

  /** @throws Undecided if an update of one may have been lost */
  requireNoSuspect(): void {
    if (this.#suspect.size === 0) return;
    throw new Undecided(
      `${formatList([...this.#suspect])} could not be judged: a request overwrote another's value without reading it again, and the value is encrypted or random; add a request that shows it to 'reads' or to the tests, or list it in 'ignore'`,
    );
  }
}
