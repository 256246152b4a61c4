/** What an explanation is derived from, as plain data. */

import type { RaceEvidence } from '../../../../store/race-record.ts';
import type { Outcome, SerialOutcome } from '../../checker/outcome.ts';
import type { Specification } from '../../checker/specification.ts';
import type { Race } from '../../system/race.ts';
import type { Executed } from '../search/order-runner.ts';
import { lanesOf, nameOfLane } from '../verdict/evidence.ts';
import { type Move, movesOf } from './moves.ts';

/** The serial orders. */
export interface Reference {
  readonly latest: ReadonlyMap<unknown, Executed>;
  readonly specification: Specification;
}

export interface Scene {
  /** By lane. */
  readonly names: Readonly<Record<number, string>>;
  readonly evidence: Omit<RaceEvidence, 'sections'>;
  readonly moves: readonly Move[];
  readonly outcome: Outcome;
  /** The outcomes of the serial orders of all requests. */
  readonly serial: readonly SerialOutcome[];
  /** The statements of each of these orders. */
  readonly usual: readonly (readonly Move[])[];
  /** The orders of jobs and other late work are executed only on demand, so `serial` may then lack some. */
  readonly hasLateWork: boolean;
}

export function sceneOf(race: Race, { execution, outcome }: Executed, { latest, specification }: Reference): Scene {
  const { baseline } = specification;
  const usual = Array.from(latest.values(), (one) => one.execution);
  const lanes = [...execution.lanes, ...execution.work.lanes];
  // Credentials have names only in rows and responses, and must be known before the statements are shown.
  race.redactor.value(outcome);
  return {
    names: Object.fromEntries(lanes.map((lane) => [lane.request, nameOfLane(lane, race)])),
    evidence: lanesOf(execution, race),
    moves: movesOf(execution),
    outcome: baseline.trim(outcome),
    serial: baseline.latest.filter(({ order }) => order.length === race.requests.length),
    usual: usual.map(movesOf),
    hasLateWork: [execution, ...usual].some(
      ({ work, steps }) => work.lanes.length > 0 || steps.some(({ isLate }) => isLate),
    ),
  };
}

export const workName = (name: string): string => name.replace(/^(job|webhook) (.+)/, '$1 `$2`');

/** As the subject of a sentence. */
export function actorOf({ names, outcome }: Scene, lane: number): string {
  const name = names[lane]!;
  if (lane < outcome.responses.length) {
    if (outcome.responses.length === 1) return 'the request';
    return /^(first|second)$/.test(name) ? `the ${name} request` : name;
  }
  const namesakes = Object.keys(names).filter((other) => names[Number(other)] === name);
  const number = namesakes.indexOf(`${lane}`);
  const ordinal = ['first', 'second', 'third'][number] ?? `${number + 1}th`;
  return `the ${namesakes.length === 1 ? '' : `${ordinal} `}${workName(name)}`;
}

export const inAllOrders = ({ hasLateWork, outcome }: Scene): string =>
  outcome.faulted !== undefined
    ? 'without the fault'
    : hasLateWork
      ? 'in the serial orders that were tried'
      : 'in any serial order';

export function inOrder(scene: Scene, { order, lanes }: SerialOutcome): string {
  const { length } = scene.outcome.responses;
  const actors = order.map((lane) => actorOf(scene, lane));
  if (lanes !== undefined) return 'in the nearest serial order';
  if (order.length === 0) return length === 1 ? 'without the request' : 'without the requests';
  if (length === 1) return scene.outcome.faulted === undefined ? 'in a serial order' : 'without the fault';
  return order.length === 1
    ? `if only ${actors[0]} runs`
    : `if ${actors[0]} runs before ${actors
        .slice(1)
        .join(' and then ')
        .replace(/(?<=first|second) request$/, '')}`;
}
