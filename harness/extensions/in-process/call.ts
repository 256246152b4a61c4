import { inspect } from 'node:util';

/** A call that a client will make. */
export interface PlannedCall {
  readonly client: number;
  readonly name: string;
  readonly arguments: readonly unknown[];
}

/** The outcome of a call. */
export interface CallOutcome {
  /** The returned value or thrown error, as text. Outcomes are compared by this text. */
  readonly answer: string;
  readonly returned?: unknown;
  readonly threw?: boolean;
}

/** An interval in a run. Its times are logical: sequence numbers that totally order the run's events. */
export interface Span extends Partial<CallOutcome> {
  /** The call in source notation, as in `get('a')`. */
  readonly text: string;
  readonly startedAt: number;
  /** Undefined while the span is open, as is the outcome. */
  readonly endedAt?: number;
}

/** An executed call. Calls with the same text are equivalent. */
export interface Call extends PlannedCall, Span {}

/** The events of a run so far. */
export interface Run {
  readonly calls: readonly Call[];
  /** The tasks that the object awaited through its scheduler. */
  readonly awaited: readonly Span[];
}

export const overlap = (a: Span, b: Span): boolean =>
  a.startedAt < (b.endedAt ?? Number.POSITIVE_INFINITY) && b.startedAt < (a.endedAt ?? Number.POSITIVE_INFINITY);

export const callText = ({ name, arguments: args }: Omit<PlannedCall, 'client'>): string =>
  `${name}(${args.map(valueText).join(', ')})`;

export const returned = (value: unknown): CallOutcome => ({ answer: valueText(value), returned: value });

export const threw = (error: unknown): CallOutcome => ({ answer: `threw ${valueText(error)}`, threw: true });

const everything = {
  depth: Number.POSITIVE_INFINITY,
  maxArrayLength: null,
  maxStringLength: null,
  breakLength: Number.POSITIVE_INFINITY,
  compact: true,
} as const;

/** Formats a value in full. Object properties and map entries are sorted, so their order is irrelevant. */
function valueText(value: unknown): string {
  if (value instanceof Error) return value.message === '' ? value.name : `${value.name}: ${value.message}`;
  if (typeof value === 'function') return '[Function]';
  return inspect(value, { ...everything, sorted: true });
}

/** Formats an object's state in full, preserving insertion order. */
export const stateText = (object: unknown): string => inspect(object, everything);
