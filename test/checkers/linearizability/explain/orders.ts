import type { Value } from '../../../../checkers/history/operation.ts';
import type { SequentialObject } from '../objects.ts';
import type { Call } from '../recording.ts';

/** The states that an object goes through in one order of some calls: before the first of them, and after each. */
export type Visit = (order: readonly Call[], states: readonly Value[]) => void;

/**
 * Enumerates by brute force every order of the calls on one object that respects real time and explains all results.
 * Indeterminate calls are optional, and failed ones are omitted.
 */
export function everyOrder(object: SequentialObject, calls: readonly Call[], from: Value, visit: Visit): void {
  const able = calls.filter(({ outcome }) => outcome !== 'failed');
  const must = able.filter(({ outcome }) => outcome === 'ok');
  const go = (order: readonly Call[], states: readonly Value[]): void => {
    const left = able.filter((call) => !order.includes(call));
    if (must.every((call) => order.includes(call))) visit(order, states);
    for (const call of left) {
      if (left.some((other) => other.outcome === 'ok' && other.returnedAt < call.invokedAt)) continue;
      const performed = { f: call.f, input: call.input, invokedNs: 0, returnedNs: 0, tokens: [] };
      for (const { state, output, result } of object.outcomes(states.at(-1)!, performed)) {
        const hasResult = call.outcome === 'ok';
        if (hasResult && output !== undefined && JSON.stringify(output) !== JSON.stringify(call.output)) continue;
        if (hasResult && result !== undefined && result !== (call.result ?? (call.f === 'cas' ? true : result)))
          continue;
        go([...order, call], [...states, state]);
      }
    }
  };
  go([], [from]);
}

/** The states in which such orders end, as JSON. A counter that does not exist yet is shown as 0. */
export function endsOf(object: SequentialObject, calls: readonly Call[], from: Value): Set<string> {
  const ends = new Set<string>();
  const absent = object.model === 'counter' ? 0 : null;
  everyOrder(object, calls, from, (_, states) => ends.add(JSON.stringify(states.at(-1) ?? absent)));
  return ends;
}
