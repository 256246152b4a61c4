import {
  type EventType,
  type History,
  HistoryBuilder,
  type HistoryEvent,
  type Value,
} from '../../../checkers/index.ts';
import type { Call } from './call.ts';

/** Encodes a call's arguments and result as fields of history events. */
export interface Notation {
  invocation(call: Call): Pick<HistoryEvent, 'value'>;
  /** Returns `undefined` if the outcome does not show whether the call took effect. */
  answer(call: Call): Pick<HistoryEvent, 'value' | 'result'> | undefined;
}

/** Encodes calls and outcomes as their texts. */
export const asTexts: Notation = {
  invocation: ({ text }) => ({ value: text }),
  answer: ({ answer }) => ({ value: answer! }),
};

/**
 * The encoding for built-in models: several arguments become a list, and a call that returned nothing has read null.
 */
export const asOperations: Notation = {
  invocation: ({ arguments: args }) => (args.length === 0 ? {} : { value: asValue(args.length > 1 ? args : args[0]) }),
  answer({ threw, returned }) {
    if (threw === true) return undefined;
    return returned === undefined ? { value: null } : { value: asValue(returned), result: asValue(returned) };
  },
};

const asValue = (value: unknown): Value => JSON.parse(JSON.stringify(value ?? null)) as Value;

/** The outcome text of a call that is blocked indefinitely. */
export const stillWaiting = 'still waiting';

/**
 * Builds a history from calls. Open calls are indeterminate. With `waiting`, they are instead appended with the outcome
 * `stillWaiting`, since a call that is blocked at the end would also block if it started then.
 */
export function historyOf(calls: readonly Call[], notation: Notation, waiting = false): History {
  const builder = new HistoryBuilder();
  let index = 0;
  const event = ({ client: process, name: f }: Call, type: EventType, terms = {}): HistoryEvent => {
    const at = index++;
    return { index: at, time: at, process, type, f, ...terms };
  };
  const operations = new Map<Call, number>();
  const invoke = (call: Call) => operations.set(call, builder.invoke(event(call, 'invoke', notation.invocation(call))));
  const complete = (call: Call, terms: ReturnType<Notation['answer']>) =>
    builder.complete(operations.get(call)!, event(call, terms === undefined ? 'info' : 'ok', terms));

  const isOpen = (call: Call) => call.endedAt === undefined;
  const moments = calls.flatMap((call) => [
    ...(waiting && isOpen(call) ? [] : [{ at: call.startedAt, happen: () => invoke(call) }]),
    ...(isOpen(call) ? [] : [{ at: call.endedAt!, happen: () => complete(call, notation.answer(call)) }]),
  ]);
  for (const { happen } of moments.sort((a, b) => a.at - b.at)) happen();
  for (const call of waiting ? calls.filter(isOpen) : []) {
    invoke(call);
    complete(call, { value: stillWaiting });
  }
  return builder.build();
}
