/** An application as its own specification: an outcome is legal if some serial order of the requests has it too. */
import { type Comparison, compare, type Difference } from './compare.ts';
import { GeneratedValues } from './generated.ts';
import { Ignored } from './items.ts';
import { isRepeatedRemoval, withoutBookkeeping } from './leniency.ts';
import type { Outcome, RaceResponse, SerialOutcome } from './outcome.ts';

/** A harmless difference from the serial order. */
export type Remark =
  | { readonly kind: 'other-error' | 'server-error' | 'other-response' | 'repeated-removal'; readonly request: number }
  | { readonly kind: 'queue-order' | 'expiring-keys' | 'bookkeeping'; readonly places: readonly string[] };

export type Judgement =
  | { readonly isLegal: true; readonly serial: SerialOutcome; readonly remarks: readonly Remark[] }
  | Mismatch;

export interface Mismatch {
  readonly isLegal: false;
  /** The nearest one. */
  readonly serial: SerialOutcome;
  readonly difference: Difference;
}

export class Specification {
  readonly generated: GeneratedValues;
  readonly ignored: Ignored;
  /** Only if it is lenient: the bodies of responses differ between repetitions, and are not compared. */
  readonly responsesVary: boolean;
  /** A difference that is only in responses or logs is a remark. */
  readonly #isLenient: boolean;
  /** The repetitions of each order. Orders with more requests come first. */
  readonly #groups: readonly (readonly SerialOutcome[])[];

  /** Each order must be in `serial` at least twice. Orders of fewer requests make refusals legal. */
  constructor(serial: readonly SerialOutcome[], ignore: readonly string[], isLenient = false) {
    this.#isLenient = isLenient;
    const sorted = serial.toSorted((a, b) => b.order.length - a.order.length);
    this.#groups = [...Map.groupBy(sorted, ({ order, settledBy }) => `${order} ${settledBy}`).values()];
    this.ignored = new Ignored(ignore);
    this.generated = new GeneratedValues(this.#groups, this.ignored);
    this.responsesVary = isLenient && this.#firstDifference(true) !== undefined;
  }

  /** Two repetitions of an order that differ. Nothing can be judged then. */
  unrepeatable(): Mismatch | undefined {
    return this.#isLenient && !this.responsesVary ? undefined : this.#firstDifference(!this.#isLenient);
  }

  #firstDifference(withBodies: boolean): Mismatch | undefined {
    for (const [serial, ...others] of this.#groups)
      for (const other of others) {
        const requests = other.order.filter(
          (at) =>
            (withBodies && other.responses[at]!.kind === 'ok') ||
            other.responses[at]!.kind !== serial!.responses[at]!.kind ||
            other.responses[at]!.status !== serial!.responses[at]!.status,
        );
        const difference = this.#compare(other, serial!, { requests, withoutQueueOrder: true });
        // Two short random values may be equal by chance.
        if (difference?.isInReferences === false) return { isLegal: false, serial: serial!, difference };
      }
    return undefined;
  }

  judge(outcome: Outcome): Judgement {
    const requests = [...outcome.responses.keys()].filter((at) => outcome.responses[at] !== null);
    // After a fault, a correct application may well answer that the work was already done.
    const compared = requests.filter(
      (at) => !this.responsesVary && outcome.responses[at]!.kind === 'ok' && at !== outcome.faulted,
    );
    const candidates = this.#groups
      .flatMap((group) => group.slice(-2))
      .map((serial) => ({ serial, clashing: requests.filter((at) => !mayStandFor(outcome, serial, at)) }));
    const fitting = candidates.filter(({ clashing }) => clashing.length === 0);
    const withoutExpiring = outcome.faulted === undefined ? 'missing' : 'all';
    for (const leniency of [{}, { withoutExpiring }, { withoutExpiring, withoutQueueOrder: true }] as const)
      for (const { serial } of fitting) {
        if (this.#compare(outcome, serial, { requests: compared, ...leniency }) !== undefined) continue;
        const remarks = requests.flatMap((at) => remarksOn(outcome, serial, at));
        if ('withoutExpiring' in leniency) {
          const { places } = this.#compare(outcome, serial, { requests: compared })!;
          remarks.push({ kind: 'withoutQueueOrder' in leniency ? 'queue-order' : 'expiring-keys', places });
        }
        return { isLegal: true, serial, remarks };
      }
    for (const { serial, clashing } of this.#isLenient ? candidates : []) {
      if (!clashing.every((at) => isRepeatedRemoval(outcome, serial, at))) continue;
      const differenceIn = (requests: readonly number[]): Difference | undefined =>
        this.#compare(outcome, serial, { requests, withoutExpiring, withoutQueueOrder: true });
      const inRows = differenceIn([]);
      if (inRows === undefined) {
        const kind = clashing.length > 0 ? 'repeated-removal' : 'other-response';
        const request = clashing[0] ?? compared.find((at) => differenceIn([at])) ?? compared[0]!;
        return { isLegal: true, serial, remarks: [{ kind, request }] };
      }
      const essential = withoutBookkeeping(outcome);
      // A log that is the only effect of the requests is their data.
      if (essential.changes.length > 0 && !this.#compare(essential, withoutBookkeeping(serial), { requests: [] }))
        return { isLegal: true, serial, remarks: [{ kind: 'bookkeeping', places: inRows.places }] };
    }
    const mismatches = candidates.map(({ serial, clashing }) => {
      const how = { requests: [...new Set([...compared, ...clashing])], withoutExpiring } as const;
      const difference = this.#compare(outcome, serial, how) ?? noDifference;
      const isLeftOut = clashing.some((at) => serial.responses[at] === null);
      const distance = isLeftOut ? Infinity : difference.found.length + difference.expected.length;
      return { isLegal: false as const, serial, difference, distance };
    });
    return mismatches.reduce((nearest, one) => (one.distance < nearest.distance ? one : nearest));
  }

  #compare(found: Outcome, expected: Outcome, how: Omit<Comparison, 'generated' | 'ignored'>): Difference | undefined {
    return compare(found, expected, { ...how, generated: this.generated, ignored: this.ignored });
  }
}

/** Two responses differ only in an ignored field, on which a rule in `answers` depends. */
const noDifference: Difference = { found: [], expected: [], isInReferences: false, places: [] };

/** Whether the client's response allows that the request did what it does in `serial`. */
function mayStandFor(outcome: Outcome, serial: Outcome, request: number): boolean {
  const found = outcome.responses[request]!;
  const expected = serial.responses[request]?.kind;
  if (found.kind !== 'failed') return found.kind === 'unknown' || expected === 'ok';
  // A retry may be refused as a duplicate, but then the first attempt must have happened.
  return found.isRetry ? expected !== undefined || isTemporary(found, outcome) : expected !== 'ok';
}

/** The client can log in again, or wait until the lock of its first attempt expires. */
const isTemporary = ({ status }: RaceResponse, { changes }: Outcome): boolean =>
  status === 401 ||
  status === 403 ||
  changes.some(({ table, after }) => table === undefined && after?.expires === true);

function remarksOn(outcome: Outcome, serial: Outcome, request: number): Remark[] {
  const { kind, status, isRetry } = outcome.responses[request]!;
  const expected = serial.responses[request];
  if (kind === 'ok' || (expected && expected.status === status)) return [];
  if (request === outcome.faulted)
    return isRetry && (kind === 'unknown' || !expected) ? [{ kind: 'server-error', request }] : [];
  if (kind === 'unknown') return [{ kind: 'server-error', request }];
  return expected ? [{ kind: 'other-error', request }] : [];
}
