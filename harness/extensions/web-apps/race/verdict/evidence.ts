import type { RaceEvidence } from '../../../../store/race-record.ts';
import type { Race } from '../../system/race.ts';
import type { Execution } from '../execution/execution.ts';
import type { Lane } from '../execution/lane.ts';

export const nameOfLane = ({ origin, request }: Lane, { requests, redactor }: Race): string =>
  origin === undefined ? requests[request]!.name : redactor.text(origin.name);

/** The lanes of an execution. Jobs, webhooks and the work after a response get columns after those of the requests. */
export function lanesOf(execution: Execution, race: Race): Omit<RaceEvidence, 'sections'> {
  const { redactor, requests } = race;
  const columns = new Map<Lane, NonNullable<RaceEvidence['caused']>[number]>();
  for (const lane of execution.work.lanes)
    columns.set(lane, {
      name: `${nameOfLane(lane, race)} ${redactor.excerpt(lane.origin.payload)}`.trim(),
      node: lane.node,
    });
  const answered = new Set<Lane>();
  const lines = execution.transcript.lines(redactor).map((line) => {
    const lane = execution.laneOf(line.request)!;
    if (line.kind === 'request') answered.delete(lane);
    if (lane.origin === undefined && !answered.has(lane)) {
      if (line.kind === 'response') answered.add(lane);
      return line;
    }
    if (!columns.has(lane))
      columns.set(lane, { name: `after the response of ${nameOfLane(lane, race)}`, node: lane.node });
    return { ...line, request: requests.length + [...columns.keys()].indexOf(lane) };
  });
  return { lines, ...(columns.size > 0 && { caused: [...columns.values()] }) };
}

export const evidenceIn = ({ lines, sections, caused }: RaceEvidence): RaceEvidence => ({ lines, sections, caused });
