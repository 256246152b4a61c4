/** An application as its own specification: an outcome is legal if some serial order of the requests has it too. */
import { Baseline, type Scope } from './baseline.ts';
import type { Difference } from './compare.ts';
import { Ignored } from './items.ts';
import { LaterReads } from './later-reads.ts';
import { type OpaqueValue, opaqueValuesIn } from './opaque.ts';
import type { Outcome, SerialOutcome } from './outcome.ts';
import { type ErrorRemark, errorRemarks, isRefusalWithEffect, mayStandFor } from './refusals.ts';
import { withoutRepeatedCalls } from './repeated-calls.ts';
import { hasRepeatedValue } from './repeated-values.ts';
import { type GuessName, Tolerances } from './tolerances.ts';
import { type Unobserved, unobservedIn } from './unobserved.ts';
import { gainedCookies, hasRemovedRow, isPlainRemoval, isSecondWinner } from './winners.ts';

/** A harmless difference from the serial order. */
export type Remark =
  | ErrorRemark
  | { readonly kind: 'other-response' | 'repeated-removal'; readonly request: number }
  | { readonly kind: 'queue-order' | 'expiring-keys' | Unobserved['kind']; readonly places: readonly string[] };

interface Match {
  readonly serial: SerialOutcome;
  readonly remarks: readonly Remark[];
  readonly tolerance?: Unobserved | undefined;
}

export interface Mismatch {
  readonly isLegal: false;
  /** The nearest one. */
  readonly serial: SerialOutcome;
  readonly difference: Difference;
  /** How later reads differ from those after an order that would otherwise explain the outcome. */
  readonly inLaterReads?: Difference | undefined;
  /** The only defect is a value that two responses have. */
  readonly repeatsValue?: boolean;
  /** Those that a request gets only in this outcome. */
  readonly cookies?: readonly { readonly request: number; readonly name: string }[];
}

export type Judgement = (Mismatch | (Match & { readonly isLegal: true; readonly opaque: readonly OpaqueValue[] })) & {
  /** The judgement may change if the outcomes get `later`. */
  readonly wantsReads: boolean;
};

interface Candidate {
  readonly serial: SerialOutcome;
  /** The requests whose responses contradict what they do in it. */
  readonly clashing: readonly number[];
}

/** The differences that later reads can show to be harmful. */
const readableKinds: readonly Remark['kind'][] = ['expiring-keys', 'log', 'session', 'cache'];

export class Specification {
  readonly baseline: Baseline;
  readonly laterReads: LaterReads;
  readonly #judgements = new WeakMap<Outcome, Judgement>();
  readonly #tolerances: Tolerances;
  readonly #withRules: (tolerances: Tolerances) => Specification;
  /** By the guesses that they lack. Undefined if the serial orders then do not repeat. */
  readonly #variants = new Map<string, Specification | undefined>();
  readonly #knownReads: readonly string[];

  /**
   * A mismatch counts only if each order is in `serial` at least twice. Orders of fewer requests make refusals legal.
   * `knownReads` names what other requests read.
   */
  constructor(
    serial: readonly SerialOutcome[],
    ignore: readonly string[],
    tolerances = new Tolerances(),
    knownReads: readonly string[] = [],
    knownClocks: Iterable<string> = [],
  ) {
    const ignored = new Ignored(ignore);
    this.baseline = new Baseline(serial, ignored, tolerances, tolerances.isLenient, knownClocks);
    this.laterReads = new LaterReads(serial, ignored, tolerances);
    this.#tolerances = tolerances;
    this.#withRules = (others) => new Specification(serial, ignore, others, knownReads, knownClocks);
    this.#knownReads = knownReads;
  }

  /** Two repetitions of an order that differ. Nothing can be judged then. */
  unrepeatable(): Mismatch | undefined {
    const bodiesMayVary = this.#tolerances.isLenient && this.#tolerances.has('varying');
    for (const [serial, other] of this.baseline.repetitions) {
      const requests = other.order.filter(
        (at) =>
          (!bodiesMayVary && other.responses[at]!.kind === 'ok') ||
          other.responses[at]!.kind !== serial.responses[at]!.kind ||
          other.responses[at]!.status !== serial.responses[at]!.status,
      );
      const scope = { requests, withoutQueueOrder: true };
      const difference = this.baseline.unlessByChance(this.baseline.compare(other, serial, scope));
      if (difference !== undefined) return { isLegal: false, serial, difference };
    }
    return undefined;
  }

  judge(outcome: Outcome): Judgement {
    if (!this.#judgements.has(outcome)) this.#judgements.set(outcome, this.#judge(outcome));
    return this.#judgements.get(outcome)!;
  }

  /** The guesses without which the outcome would be judged otherwise, or not at all. `known` ones are not tried. */
  guessesBehind(outcome: Outcome, known: ReadonlySet<GuessName> = new Set()): GuessName[] {
    const { isLegal } = this.judge(outcome);
    const matter = (guesses: readonly GuessName[]): boolean =>
      this.#without(guesses)?.judge(outcome).isLegal !== isLegal;
    const matched = [...this.#tolerances.matched.keys()].filter((guess) => !known.has(guess));
    if (matched.length === 0 || !matter(matched)) return [];
    const needed = matched.filter((guess) => matter([guess]));
    // Otherwise each of several guesses is enough by itself.
    return needed.length > 0 ? needed : matched;
  }

  #without(guesses: readonly GuessName[]): Specification | undefined {
    const key = guesses.join();
    if (!this.#variants.has(key)) {
      const variant = this.#withRules(this.#tolerances.without(guesses));
      this.#variants.set(key, variant.unrepeatable() ? undefined : variant);
    }
    return this.#variants.get(key);
  }

  /** For a job after a fault: the legal outcome that remains of an illegal one without the calls that were repeated. */
  withoutRepeatedCalls(outcome: Outcome): { outcome: Outcome; routes: string[] } | undefined {
    if (!this.#tolerances.has('repeated-call') || this.judge(outcome).isLegal) return undefined;
    for (const rest of withoutRepeatedCalls(outcome)) if (this.judge(rest.outcome).isLegal) return rest;
    return undefined;
  }

  #judge(whole: Outcome): Judgement {
    const outcome = this.baseline.trim(whole);
    const { later, faulted } = outcome;
    const tolerances = this.#tolerances;
    const opaque = opaqueValuesIn(outcome, this.baseline);
    const effective = sentIn(outcome).filter((at) => isRefusalWithEffect(outcome, at, this.baseline));
    const candidates = this.baseline.latest.map((serial) => ({
      serial,
      clashing: sentIn(outcome).filter(
        (at) =>
          !mayStandFor(outcome, serial, at, tolerances) ||
          (serial.responses[at] === null && effective.includes(at)) ||
          gainedCookies(outcome, serial, at, tolerances).length > 0,
      ),
    }));
    let wantsReads = false;
    let repeatsValue = false;
    let inLaterReads: Difference | undefined;
    for (const match of this.#matches(outcome, candidates)) {
      const { serial, remarks, tolerance } = match;
      if (remarks.some(({ kind }) => kind === 'other-response')) {
        repeatsValue ||= hasRepeatedValue(outcome, this.#scopeOf(outcome).requests, this.baseline);
        if (repeatsValue) continue;
      }
      // No application can keep a cache current if it is killed between two writes.
      const readable = remarks.filter(({ kind }) => faulted === undefined && readableKinds.includes(kind));
      const places = [
        ...readable.flatMap((remark) => ('places' in remark ? remark.places : [])),
        ...opaque.map(({ location }) => location),
      ];
      const isOpen = places.length > 0 && (faulted === undefined || !remarks.some((remark) => 'places' in remark));
      wantsReads ||= isOpen && later === undefined;
      const difference =
        isOpen && later !== undefined
          ? (this.laterReads.differenceFrom(serial.order, later) ??
            (tolerance?.kind === 'cache' ? this.laterReads.firstAnswerDifference(later) : undefined))
          : undefined;
      inLaterReads ??= difference && { ...difference, places: [...new Set(places)].sort() };
      const isShown =
        tolerance?.isShownBy === undefined || (later !== undefined && tolerance.isShownBy(this.laterReads, later));
      if (difference === undefined && isShown) return { ...match, isLegal: true, opaque, wantsReads };
    }
    return { ...this.#nearest(outcome, candidates), inLaterReads, repeatsValue, wantsReads };
  }

  /** The closest ones first. */
  *#matches(outcome: Outcome, candidates: readonly Candidate[]): Generator<Match> {
    const { baseline } = this;
    const { requests, withoutExpiring } = this.#scopeOf(outcome);
    const errorsFor = (serial: Outcome): Remark[] =>
      sentIn(outcome).flatMap((at) => errorRemarks(outcome, serial, at, baseline.latest));
    const open = new Set(candidates);
    for (const leniency of [{}, { withoutExpiring }, { withoutExpiring, withoutQueueOrder: true }])
      for (const candidate of open) {
        const { serial, clashing } = candidate;
        if (clashing.length > 0 || baseline.compare(outcome, serial, { requests, ...leniency })) continue;
        const remarks = errorsFor(serial);
        if ('withoutExpiring' in leniency) {
          const { places } = baseline.compare(outcome, serial, { requests })!;
          if (baseline.compare(outcome, serial, { requests, withoutQueueOrder: true }))
            remarks.push({ kind: 'expiring-keys', places });
          if ('withoutQueueOrder' in leniency) remarks.push({ kind: 'queue-order', places });
        }
        open.delete(candidate);
        yield { serial, remarks };
      }
    const tolerant = [...open].flatMap((candidate) => this.#tolerantMatch(outcome, candidate) ?? []);
    for (const match of tolerant.sort((a, b) => a.remarks.length - b.remarks.length))
      yield { ...match, remarks: [...match.remarks, ...errorsFor(match.serial)] };
  }

  #tolerantMatch(outcome: Outcome, { serial, clashing }: Candidate): Match | undefined {
    const { baseline } = this;
    const isRemoval = (at: number): boolean =>
      serial.responses[at] !== null && hasRemovedRow(outcome, at) && isPlainRemoval(outcome, at, baseline);
    if (!clashing.every(isRemoval)) return undefined;
    const { requests, withoutExpiring } = this.#scopeOf(outcome);
    const scope = { requests: [], withoutExpiring, withoutQueueOrder: true };
    const inRows = baseline.compare(outcome, serial, scope);
    const tolerance =
      inRows &&
      unobservedIn(outcome, serial, this.#knownReads, this.#tolerances).find(
        ({ reduce }) => !baseline.compare(reduce(outcome), reduce(serial), scope),
      );
    if (inRows !== undefined && tolerance === undefined) return undefined;

    const remarks: Remark[] = [];
    const [found, expected] = [outcome, serial].map((one) => tolerance?.reduce(one) ?? one) as [Outcome, Outcome];
    const differs = (own: Outcome, among: readonly number[]): boolean =>
      baseline.compare(own, expected, { ...scope, requests: among }) !== undefined;
    const differing = new Set([...clashing, ...requests.filter((at) => differs(found, [at]))]);
    // The responses may differ only in which generated values they share.
    const differTogether = differing.size === 0 && differs(found, requests);
    for (const request of differTogether ? requests : differing) {
      // 201 for 200 with the same body gives the client nothing, unless a second row comes with it.
      const mayGain = differTogether || tolerance?.kind === 'log' || differs(withStatusesOf(serial, found), [request]);
      const gains = mayGain && !isPlainRemoval(outcome, request, baseline);
      if (gains && isSecondWinner(outcome, serial, request, baseline)) return undefined;
      remarks.push({ kind: isRemoval(request) ? 'repeated-removal' : 'other-response', request });
    }
    if (remarks.some(({ kind }) => kind === 'other-response') && !this.#tolerances.has('response')) return undefined;
    if (tolerance !== undefined) remarks.push({ kind: tolerance.kind, places: inRows!.places });
    return { serial, remarks, tolerance };
  }

  #nearest(outcome: Outcome, candidates: readonly Candidate[]): Mismatch {
    const scope = this.#scopeOf(outcome);
    const mismatches = candidates.map(({ serial, clashing }) => {
      const requests = [...new Set([...scope.requests, ...clashing])];
      const difference = this.baseline.compare(outcome, serial, { ...scope, requests }) ?? noDifference;
      const isLeftOut = clashing.some((at) => serial.responses[at] === null);
      const distance = isLeftOut ? Infinity : difference.found.length + difference.expected.length;
      return { isLegal: false as const, serial, difference, distance };
    });
    const nearest = mismatches.reduce((best, one) => (one.distance < best.distance ? one : best));
    const cookies = nearest.serial.order.flatMap((request) =>
      gainedCookies(outcome, nearest.serial, request, this.#tolerances).map((name) => ({ request, name })),
    );
    return { ...nearest, cookies };
  }

  #scopeOf(outcome: Outcome): Required<Omit<Scope, 'withoutQueueOrder'>> {
    const { responses } = outcome;
    const faulted = this.#tolerances.has('fault') ? outcome.faulted : undefined;
    return {
      // After a fault, a correct application may well answer that the work was already done.
      requests: sentIn(outcome).filter(
        (at) => responses[at]!.kind === 'ok' && at !== faulted && !this.baseline.varyingBodies.has(at),
      ),
      withoutExpiring: faulted === undefined ? 'missing' : 'all',
    };
  }
}

const sentIn = ({ responses }: Outcome): number[] => [...responses.keys()].filter((at) => responses[at] !== null);

const withStatusesOf = ({ responses }: Outcome, outcome: Outcome): Outcome => ({
  ...outcome,
  responses: responses.map((one, at) => one && { ...one, body: outcome.responses[at]!.body }),
});

/** Only later reads or cookies differ, or an ignored field on which a rule in `answers` depends. */
const noDifference: Difference = { found: [], expected: [], isInReferences: false, places: [], fields: [] };

/** The places in logs that differ. Undefined if later reads could judge anything else. */
export function differingLogsOf(judgement: Judgement): string[] | undefined {
  if (!judgement.isLegal || judgement.tolerance?.kind !== 'log' || judgement.opaque.length > 0) return undefined;
  return judgement.remarks.flatMap((remark) => ('places' in remark ? remark.places : []));
}
