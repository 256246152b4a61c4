import type { History } from '../../history/history.ts';
import { isPlaceholder } from '../../history/placeholders.ts';
import { show } from '../../models/value.ts';
import type { Subproblem } from '../procedure.ts';
import type { InSteps } from '../turns.ts';
import type { Decider } from './decider.ts';
import { capitalised, describe, describeWithTimes, mention } from './describe.ts';
import { operationsCitedBy, type Replaced, staleAnomaly, type Unwritten, valueReason } from './value-reason.ts';

/**
 * A short argument for why the last operation of an illegal subproblem cannot have returned its result. It holds for
 * the whole subproblem, so it needs no shrinking.
 */
export interface DirectProof {
  /** The kind of violation, such as `stale read`. */
  readonly anomaly: string;
  /** The operations that the argument uses, by number in the history. */
  readonly operations: readonly number[];
  /** The argument in one sentence. */
  readonly why: string;
  /** The argument in full. The first sentence names the anomaly. */
  readonly sentences: readonly string[];
  /** Advice for the case that the history was recorded wrongly. */
  readonly advice?: string | undefined;
}

/** `whole` is the subproblem from which the illegal one was cut. O(operations). */
export function* directProof(
  illegal: Subproblem,
  whole: Subproblem,
  decider: Decider,
): InSteps<DirectProof | undefined> {
  const reason = valueReason(illegal, whole);
  yield;
  if (reason === undefined) return yield* procedureProof(illegal, decider);
  return reason.kind === 'unwritten' ? unwrittenProof(illegal.history, reason) : replacedProof(illegal, reason);
}

function* procedureProof(illegal: Subproblem, decider: Decider): InSteps<DirectProof | undefined> {
  const decision = yield* decider.namedAnomaly(illegal);
  const { ops, events } = illegal.part;
  if (decision?.anomaly === undefined || !decision.core.includes(events.at(-1)! >>> 1)) return undefined;
  const { anomaly, why, core } = decision;
  return { anomaly, operations: core.map((own) => ops[own]!), why, sentences: [`${capitalised(why)}.`] };
}

function unwrittenProof(history: History, { finder, value, later }: Unwritten): DirectProof {
  const anomaly = 'unwritten value';
  const found = `${describeWithTimes(history, finder)} found ${show(value)}`;
  const sentences = [`${capitalised(anomaly)}: ${found}, but nothing had written it by then.`];
  if (later !== undefined) sentences.push(`${capitalised(describeWithTimes(history, later))} began only later.`);
  const meansNoValue =
    value === 0 || value === false || value === '' || (typeof value === 'string' && isPlaceholder(value));
  const advice =
    `if ${show(value)} means "no value", record null instead, or make it the initial value ` +
    '(faultline check FILE --model NAME --initial VALUE)';
  return {
    anomaly,
    operations: [finder],
    why: `no order explains ${describe(history, finder)}: ${anomaly}; nothing had written ${show(value)} by then`,
    sentences,
    advice: meansNoValue ? advice : undefined,
  };
}

function replacedProof(illegal: Subproblem, reason: Replaced): DirectProof {
  const { history } = illegal;
  const { finder, by } = reason;
  const anomaly = staleAnomaly(illegal, finder);
  const value = show(reason.value);
  const replaced = `${value} had been replaced by the time ${mention(history, by)} returned`;
  const found = `${describeWithTimes(history, finder)} found ${value}`;
  return {
    anomaly,
    operations: operationsCitedBy(reason),
    why: `no order explains ${describe(history, finder)}: ${anomaly}; ${replaced}`,
    sentences: [`${capitalised(anomaly)}: ${found}, which had already been replaced.`, ...whyReplaced(history, reason)],
  };
}

function whyReplaced(history: History, reason: Replaced): string[] {
  const { finder, by, writers, isInitial, spent, blocked } = reason;
  const value = show(reason.value);
  const inFull = (op: number): string => describeWithTimes(history, op);
  const beforeFinder = `returned before ${mention(history, finder)} began.`;
  const thenBy = `before ${inFull(by)} began, and ${mention(history, by)} ${beforeFinder}`;
  if (blocked.length > 0) {
    const impossible = blocked.map(
      ({ op, needs }) =>
        `${capitalised(inFull(op))} cannot have restored ${value}: ` +
        `it needs ${show(needs)}, which the register cannot have held after ${mention(history, by)}.`,
    );
    return [`${capitalised(inFull(by))} ${beforeFinder}`, ...impossible, `Nothing else could have restored ${value}.`];
  }
  if (writers.length === 0)
    return ['It is the initial value, and nothing had written it since.', `${capitalised(inFull(by))} ${beforeFinder}`];
  if (writers.length === 1 && !isInitial) {
    const only = `Only ${inFull(writers[0]!)} had written it by then.`;
    if (spent === undefined) return [only, `${capitalised(mention(history, writers[0]!))} returned ${thenBy}`];
    return [only, `${capitalised(inFull(spent.seenBy))} had also found it, and returned ${thenBy}`];
  }
  if (spent === undefined) return [`Every operation that had written ${value} by then had returned ${thenBy}`];
  const since = spent.after === undefined ? '' : `, since it followed ${inFull(spent.after)}`;
  return [
    `Only ${inFull(spent.writer)} can explain the earlier ${inFull(spent.seenBy)}${since}.`,
    `${capitalised(mention(history, spent.seenBy))} and every other writer of ${value} had returned ${thenBy}`,
  ];
}
