import { ABSENT, type History } from './history.ts';

/**
 * The value id of an operation's input. A history with only completions uses the output instead, since a write's
 * completion repeats the value written.
 */
export function inputOf(history: History, op: number): number {
  const input = history.input[op]!;
  return input === ABSENT && !history.invocationsKnown ? history.output[op]! : input;
}
