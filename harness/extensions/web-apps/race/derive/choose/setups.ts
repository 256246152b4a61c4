/** Shortens the requests before a finding to a setup for its regression test. */
import type { RequestEntry } from '../../../system/race.ts';
import { type SurveyedRequest, sharedRows } from '../replay/survey.ts';

/** Shortest first: the requests whose responses are used, also those that wrote the same rows, and all. */
export function setupsOf(
  script: readonly SurveyedRequest[],
  sent: readonly number[],
  racing: readonly number[],
): RequestEntry[][] {
  const all = [...new Set(sent)];
  const withNeeds = (given: readonly number[]): number[] => {
    const needed = new Set(given.flatMap((at) => [...script[at]!.needs, ...script[at]!.cookiesFrom]));
    for (const at of needed) for (const other of [...script[at]!.needs, ...script[at]!.cookiesFrom]) needed.add(other);
    return all.filter((at) => needed.has(at));
  };
  const related = all.filter(
    (at) => script[at]!.kind === 'ok' && racing.some((other) => sharedRows(script[at]!, script[other]!).length > 0),
  );
  const wider = new Set([...related, ...withNeeds([...racing, ...related])]);
  const setups = [withNeeds(racing), all.filter((at) => wider.has(at)), all];
  return setups
    .filter(({ length }, at) => length !== setups[at - 1]?.length)
    .map((setup) =>
      setup.map((at) => {
        const { answers: _, ...entry } = script[at]!.entry;
        const status = script[at]!.status!;
        return { ...entry, ...(status >= 400 && { status }) };
      }),
    );
}
