import type { OpaqueValue } from '../../../checkers/races/opaque.ts';
import type { Specification } from '../../../checkers/races/specification.ts';
import { formatList } from '../../diagnosis/grammar.ts';
import { Undecided } from '../errors.ts';
import type { Executed } from '../search/order-runner.ts';
import { isOverwrittenUnseen } from '../traffic/data-use.ts';

/** Usually replaced without regard to their old value. The result still says that they were not judged. */
const tokenName =
  /(token|hash|digest|salt|nonce|etag|stamp|password|secret|key|code|otp|session_data|sessions\.payload|[._]id)$/i;

/** Keeps track of the values in legal outcomes that could not be compared. */
export class OpaqueValues {
  /** Their locations. */
  readonly judgedByReads = new Set<string>();
  readonly unjudged = new Set<string>();
  readonly #suspect = new Set<string>();

  add(values: readonly OpaqueValue[], { execution, outcome }: Executed, { laterReads }: Specification): void {
    for (const [location, [value]] of Map.groupBy(values, ({ location }) => location)) {
      const isShown = outcome.later !== undefined && laterReads.shows(outcome.later, value!.change);
      (isShown ? this.judgedByReads : this.unjudged).add(location);
      if (!isShown && !tokenName.test(location) && isOverwrittenUnseen(value!, execution, outcome))
        this.#suspect.add(location);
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
