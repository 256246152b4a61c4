/** Finds a value that is handed out twice, such as a ticket number, where the data is as after a serial order. */
import type { Baseline } from './baseline.ts';
import { withoutReportedTimesOfChange } from './bookkeeping.ts';
import { itemOfResponse, leavesOf } from './items.ts';
import type { Outcome } from './outcome.ts';
import { hasActed, isPlainRemoval } from './winners.ts';

type Pair = readonly [number, number];

/** Whether two of the requests have written data, and got a value that a serial order gives to only one of them. */
export function hasRepeatedValue(outcome: Outcome, requests: readonly number[], baseline: Baseline): boolean {
  const writers = requests.filter((at) => hasActed(outcome, at, baseline) && !isPlainRemoval(outcome, at, baseline));
  const pairs = writers.flatMap((first, at) => writers.slice(at + 1).map((second): Pair => [first, second]));
  return pairs.some((pair) => isRepeatedIn(outcome, pair, baseline));
}

function isRepeatedIn(outcome: Outcome, pair: Pair, baseline: Baseline): boolean {
  const { generated, tolerances } = baseline;
  const found = withoutReportedTimesOfChange(outcome, tolerances);
  const orders = baseline.latest
    .filter(({ responses }) => pair.every((at) => responses[at]?.kind === 'ok'))
    .map((serial) => withoutReportedTimesOfChange(serial, tolerances));
  if (orders.length === 0) return false;
  const own = fieldsOf(found, pair, baseline);
  const usual = orders.map((serial) => fieldsOf(serial, pair, baseline));
  const differing = orders.map((serial) => pair.map((at) => baseline.compareResponses(found, serial, [at])?.fields));

  /** Each request has its value of some order, but no order has both, as when both respond as the first. */
  function mixesOrders(field: string): boolean {
    const matches = differing.map((ofPair) => ofPair.map((fields) => !fields?.includes(field)));
    const isInSomeOrder = (side: number): boolean => matches.some((match) => match[side]);
    return isInSomeOrder(0) && isInSomeOrder(1) && !matches.some((match) => match.every(Boolean));
  }
  function sharesGenerated(field: string): boolean {
    if (!generated.renamed.has(field) || generated.recurring.has(field) || outcome.idsMayCoincide) return false;
    const isShared = ([first, second]: typeof own): boolean => `${first!.get(field)}` === `${second!.get(field)}`;
    return isShared(own) && !usual.some(isShared);
  }
  // A list that grows with each request shows the data, and hands nothing out.
  const hasFixedLength = (field: string): boolean =>
    usual.every((ofPair) =>
      ofPair.every((fields, side) => fields.get(field)?.length === own[side]!.get(field)?.length),
    );
  return [...own[0]!.keys()].some((field) => hasFixedLength(field) && (mixesOrders(field) || sharesGenerated(field)));
}

/** For each request, the values of its response by location. */
function fieldsOf({ responses }: Outcome, pair: Pair, { ignored }: Baseline): Map<string, string[]>[] {
  return pair.map((at) => {
    const byLocation = Map.groupBy(leavesOf(itemOfResponse(responses[at]!, at), ignored), ({ location }) => location);
    return new Map([...byLocation].map(([location, leaves]) => [location, leaves.map(({ value }) => String(value))]));
  });
}
