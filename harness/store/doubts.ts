/** Every reason for a run not to pass, other than a violation. See docs/reference/doubts.md. */

/**
 * The most serious first.
 * - `suspect`: the system looked wrong.
 * - `blind`: a fault or a check missed the system, so the run is no evidence.
 * - `thin`: the run has too little evidence, which other runs can supply.
 */
export const doubtClasses = ['suspect', 'blind', 'thin'] as const;
export type DoubtClass = (typeof doubtClasses)[number];

interface DoubtRule {
  readonly class: DoubtClass;
  /** A crash or an outage causes it, so a kept finding that showed both also covers this doubt. */
  readonly followsOutage?: true;
  /** A busy machine can cause it although the doubt is not thin, so a campaign repeats the run alone. */
  readonly followsOverload?: true;
  /** A replay that has it still counts, if the run that failed had it too. */
  readonly isShareable?: true;
  /** It does not end by itself, so replays can look for it as they do for a violation. */
  readonly isLasting?: true;
}

const table = {
  'unproven-violation': { class: 'suspect' },
  'unexplained-exit': { class: 'suspect' },
  'logged-panic': { class: 'suspect' },
  'not-ready': { class: 'suspect' },
  'failed-repair': { class: 'suspect', followsOutage: true },
  'no-recovery': { class: 'suspect', followsOutage: true, isLasting: true },
  'no-convergence': { class: 'suspect', isLasting: true },
  outage: { class: 'suspect', followsOutage: true },
  'needs-restart': { class: 'suspect' },

  incomplete: { class: 'blind', followsOutage: true },
  misread: { class: 'blind' },
  'missed-fault': { class: 'blind', isShareable: true },
  'ineffective-fault': { class: 'blind', followsOverload: true },
  'missed-role': { class: 'blind', isShareable: true },
  'outside-server': { class: 'blind', isShareable: true },
  'unrecorded-call': { class: 'blind', isShareable: true },
  'unread-assertions': { class: 'blind', isShareable: true },
  unchecked: { class: 'blind', followsOutage: true, followsOverload: true, isShareable: true },
  'weaker-check': { class: 'blind' },

  overload: { class: 'thin', followsOutage: true },
  'few-operations': { class: 'thin' },
  'untested-fault': { class: 'thin', isShareable: true },
  'untested-check': { class: 'thin', followsOutage: true },
  'cut-short': { class: 'thin' },
  'few-replays': { class: 'thin' },
} as const satisfies Record<string, DoubtRule>;

export type DoubtKind = keyof typeof table;
export const doubtRules: Readonly<Record<DoubtKind, DoubtRule>> = table;
export const doubtKinds = Object.keys(table) as DoubtKind[];

export interface Doubt {
  class: DoubtClass;
  kind: DoubtKind;
  /** The operation, fault or checker that it concerns. */
  subject?: string;
  what: string;
  /** When it began, if that may be before the end of the load. */
  atNs?: number;
  /** The nodes that it concerns, if only some. */
  nodes?: string[];
  /** Of a run's first suspect: the faults that led up to it, line by line. */
  story?: string[];
  /** Of such a suspect that lasts: a `progress.within` in seconds that would have made it a violation. */
  boundSeconds?: number;
}

export function doubt(
  kind: DoubtKind,
  what: string,
  { subject, atNs, nodes }: Pick<Doubt, 'subject' | 'atNs' | 'nodes'> = {},
): Doubt {
  return {
    class: doubtRules[kind].class,
    kind,
    ...(subject !== undefined && { subject }),
    what,
    ...(atNs !== undefined && { atNs }),
    ...(nodes && { nodes }),
  };
}

export const isSuspect = (one: Pick<Doubt, 'class'>): boolean => one.class === 'suspect';

/** False for a kind of violation. */
export const isSuspectKind = (kind: string): boolean => Object.hasOwn(doubtRules, kind);

/** Undefined without doubts. */
export const worstClassOf = (doubts: readonly Pick<Doubt, 'class'>[]): DoubtClass | undefined =>
  doubtClasses.find((name) => doubts.some((one) => one.class === name));

/** The table has the causes before their consequences: a failed recovery explains an outage. */
export const mostSeriousFirst = (doubts: readonly Doubt[]): Doubt[] => doubts.toSorted((a, b) => rankOf(a) - rankOf(b));

const rankOf = ({ kind }: Doubt): number => doubtKinds.indexOf(kind);

/** `suspect (no-recovery): n1 did not become ready`. */
export const describeDoubt = (one: Doubt): string => `${one.class} (${one.kind}): ${one.what}`;

/** The system looked wrong, but an overloaded machine may be the cause. */
export const blamesOverload = (doubts: readonly Pick<Doubt, 'kind'>[] = []): boolean =>
  doubts.some(({ kind }) => kind === 'overload');
