import { codeOfText, none, type Operations } from '../../data/operations.ts';
import type { FaultRow } from './fault-rows.ts';
import type { TimelineState } from './link.ts';
import { byNode } from './node-lanes.ts';
import { type Lane, type LaneAssignment, stripsOf } from './strips.ts';

/** The vertical layout of the timeline, in pixels below the axis. */
export interface Layout {
  readonly faults: readonly { readonly row: FaultRow; readonly top: number; readonly height: number }[];
  readonly lanes: readonly Lane[];
  /** By lane. */
  readonly laneTops: Float64Array;
  readonly laneHeight: number;
  readonly height: number;
  /** The height of the top area that does not scroll. */
  readonly fixedHeight: number;
  /** By operation; `none` for one that is not shown. */
  readonly laneOf: Int32Array;
  /** By operation: where its bar ends. */
  readonly endNs: Float64Array;
}

export const leaderHeight = 3;
export const levelHeight = 13;
const rowGap = 3;
const groupGap = 8;
const maxLaneHeight = 22;
const minLaneHeight = 6;
/** Lanes get thinner once together they would exceed this height. */
const targetLanesHeight = 460;

const heightOf = ({ levels }: FaultRow): number => leaderHeight + levels * levelHeight;

/** Lays out either client lanes below all fault rows, or each node's lanes below its own fault row. */
export function layoutOf(
  operations: Operations,
  clients: LaneAssignment,
  faultRows: readonly FaultRow[],
  { rows, key }: Pick<TimelineState, 'rows' | 'key'>,
): Layout {
  const nodes = rows === 'nodes' ? byNode(operations, clients.endNs) : undefined;
  const placed = nodes ?? clients;
  const laneOf = key === undefined ? placed.laneOf : onlyKey(operations, placed.laneOf, key);
  const laneHeight = Math.min(maxLaneHeight, Math.max(minLaneHeight, Math.floor(targetLanesHeight / placed.lanes)));
  const faults: Layout['faults'][number][] = [];
  const laneTops = new Float64Array(placed.lanes);
  let top = rowGap;
  const putFault = (row: FaultRow | undefined): void => {
    if (row === undefined) return;
    faults.push({ row, top, height: heightOf(row) });
    top += heightOf(row) + rowGap;
  };
  const putLanes = (from: number, to: number): void => {
    for (let lane = from; lane < to; lane++, top += laneHeight) laneTops[lane] = top;
  };

  const owners = new Set(nodes?.nodes.map(({ name }) => name));
  for (const row of faultRows) if (!owners.has(row.name)) putFault(row);
  const fixedHeight = faults.length === 0 ? 0 : top;
  if (nodes === undefined) putLanes(0, placed.lanes);
  for (const [at, { name, firstLane }] of nodes?.nodes.entries() ?? []) {
    top += groupGap;
    putFault(
      faultRows.find((row) => row.name === name) ?? {
        name: name ?? 'no node',
        isNode: true,
        bars: [],
        levels: 1,
        leaderIntervals: [],
      },
    );
    putLanes(firstLane, nodes!.nodes[at + 1]?.firstLane ?? placed.lanes);
  }
  return {
    faults,
    laneTops,
    laneHeight,
    height: top,
    fixedHeight,
    laneOf,
    endNs: placed.endNs,
    lanes: stripsOf(operations, { ...placed, laneOf }),
  };
}

function onlyKey({ columns, texts }: Operations, laneOf: Int32Array, key: string): Int32Array {
  const code = codeOfText(texts, key);
  return laneOf.map((lane, row) => (columns.key[row] === code ? lane : none));
}
