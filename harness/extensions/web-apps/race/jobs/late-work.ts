/** Judges a serial order in which some work is late, against the one in which it runs at once. */

import { formatList } from '../../../../diagnosis/grammar.ts';
import type { RaceEvidence, RaceFinding } from '../../../../store/race-record.ts';
import { type Overwrite, overwritesIn } from '../../checker/overwrites.ts';
import type { Race } from '../../system/race.ts';
import { explainMismatch } from '../explain/explain.ts';
import { type Reference, sceneOf } from '../explain/scene.ts';
import type { Executed } from '../search/order-runner.ts';
import { nameOfLane } from '../verdict/evidence.ts';
import { findingOf, sectionOf } from '../verdict/findings.ts';

export type LateWork = { readonly finding: RaceFinding } | { readonly note: string; readonly evidence: RaceEvidence };

/** Undefined if the delay makes no difference. */
export function judgeLateWork(race: Race, executed: Executed, reference: Reference): LateWork | undefined {
  const { baseline } = reference.specification;
  const { turns, outcome, execution } = executed;
  if (turns.length === 0) return undefined;
  const requests = turns.filter(({ kind }) => kind !== 'late').map(({ request }) => request);
  const prompt = baseline.latest.filter(({ lanes, settledBy }) => lanes === undefined && settledBy === undefined);
  const scope = { requests: [], withoutExpiring: 'missing', withoutQueueOrder: true } as const;
  const differences = prompt.map((serial) => baseline.compare(baseline.trim(outcome), serial, scope));
  const own = prompt.findLastIndex(({ order }) => `${order}` === `${requests}`);
  const difference = differences[own];
  if (difference === undefined) return undefined;
  const { places, found, expected } = difference;
  const sections = (): RaceEvidence['sections'] => [
    sectionOf('Here', found, race, places),
    sectionOf('Without the delay', expected, race, places),
  ];
  const comparison = { serial: prompt[own]!, difference, label: 'without the delay' };
  const explain = () => explainMismatch(sceneOf(race, executed, reference), 'stale write', comparison, race.redactor);
  const overwrites = overwritesIn(turns).filter(
    ({ place, subject, acknowledged, final }) =>
      places.includes(place) || (places.includes(subject) && (acknowledged === undefined || final === undefined)),
  );
  const stale = overwrites.filter(({ isStale }) => isStale);
  if (stale.length > 0)
    return { finding: findingOf(race, executed, explain(), `stale write in ${placesIn(stale)}`, sections) };
  const nameOf = (number: number): string => {
    const lane = execution.laneOf(number)!;
    return lane.origin ? nameOfLane(lane, race) : 'the work after a response';
  };
  const [first] = overwrites;
  // Another order of the requests has the same data.
  if (first === undefined && differences.includes(undefined)) return undefined;
  const names = new Set(turns.filter(({ kind }) => kind === 'late').map(({ lane }) => nameOf(lane)));
  const note = first
    ? `if it runs late, ${nameOf(first.late.lane)} overwrites ${placesIn(overwrites)} after a newer request wrote it and was acknowledged`
    : `the data in ${formatList(places)} depends on how late ${[...names].sort().join(' or ')} runs`;
  const { lines, caused, explanation } = explain();
  return {
    note,
    evidence: { lines, caused, explanation: { ...explanation!, remedy: undefined }, sections: sections() },
  };
}

const placesIn = (overwrites: readonly Overwrite[]): string =>
  formatList([...new Set(overwrites.map(({ place }) => place))].sort());
