/** No job can avoid both the loss and the repetition of an outside call. It can only repeat its idempotency key. */
import { nameOf, type Outcome, type RowChange, withoutChanges } from './outcome.ts';

const maxCalls = 24;

const repeats = (a: RowChange, b: RowChange): boolean =>
  nameOf(a) === nameOf(b) && a.call!.idempotencyKey === b.call!.idempotencyKey;

/** The outcome without each series of calls that the remaining calls may have repeated, shortest first. */
export function* withoutRepeatedCalls(outcome: Outcome): Generator<{ outcome: Outcome; routes: string[] }> {
  const calls = outcome.changes.filter(({ call }) => call !== undefined).slice(0, maxCalls);
  const byRole = [...Map.groupBy(calls, ({ role }) => role).values()];
  const choices = byRole.reduce<RowChange[][]>(
    (earlier, own) => earlier.flatMap((chosen) => seriesIn(own).map((series) => [...chosen, ...series])),
    [[]],
  );
  for (const omitted of choices.sort((a, b) => a.length - b.length).slice(1))
    yield {
      outcome: withoutChanges(outcome, (change) => omitted.includes(change)),
      routes: [...new Set(omitted.map(({ table }) => table!))],
    };
}

function seriesIn(calls: readonly RowChange[]): RowChange[][] {
  const all = calls.flatMap((_, from) => calls.slice(from).map((_, last) => calls.slice(from, from + last + 1)));
  return [
    [],
    ...all.filter((series) =>
      series.every((call) => calls.some((other) => !series.includes(other) && repeats(call, other))),
    ),
  ];
}
