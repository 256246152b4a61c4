import type { Misreading } from '../../system-under-test/contract/operation.ts';
import { counted } from '../support/format.ts';

interface Tally {
  readonly f: string;
  readonly misreading: Misreading;
  readonly first: string;
  count: number;
}

/** The responses of a run that the system's definition could not interpret. */
export class MisreadResponses {
  readonly #tallies = new Map<string, Tally>();

  add(f: string, error: string, misreading: Misreading): void {
    const key = `${misreading} ${f}`;
    const tally = this.#tallies.get(key) ?? { f, misreading, first: error, count: 0 };
    tally.count++;
    this.#tallies.set(key, tally);
  }

  /** Undefined if there are none, or faults may have cut them off. `phases` have the counts by kind of operation. */
  describe(
    phases: readonly Readonly<Record<string, { readonly ok: number }>>[],
    hasFaults: boolean,
  ): string | undefined {
    const successesOf = (f: string): number => phases.reduce((sum, kinds) => sum + (kinds[f]?.ok ?? 0), 0);
    const isExplained = ({ f, misreading, count }: Tally): boolean =>
      misreading === 'truncated' && hasFaults && count <= successesOf(f);
    const tally = [...this.#tallies.values()].find((one) => !isExplained(one));
    if (tally === undefined) return undefined;
    const { f, count, first } = tally;
    return `${counted(count, 'response')} to ${f} ${count === 1 ? 'was' : 'were'} not recognised; the first: ${first}`;
  }
}
