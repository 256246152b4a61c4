import type { Messages } from '../../data/messages.ts';
import { type Arrow, laneOf, type Sequence } from '../../data/sequence.ts';
import type { Colours } from '../colours.ts';
import type { FaultRow } from '../timeline/fault-rows.ts';

/** Pixels. */
export const headerHeight = 28;
export const gutterWidth = 76;
export const stepHeight = 22;
const minLaneWidth = 28;

/** A range of the vertical axis, in steps. */
export interface Steps {
  readonly from: number;
  readonly to: number;
}

/** What the diagram shows, independent of the canvas. */
export interface Diagram {
  readonly sequence: Sequence;
  readonly lanes: readonly string[];
  readonly foldsClients: boolean;
  readonly steps: Steps;
  /** The arrows that intersect `steps`. */
  readonly visible: readonly Arrow[];
  readonly faultRows: readonly FaultRow[];
  readonly gaps: Messages['gaps'];
  readonly focus: ReadonlySet<number>;
  readonly selected: number | undefined;
}

export interface Scene extends Diagram {
  readonly colours: Colours;
  readonly width: number;
  readonly height: number;
  /** Pixels that the lanes are scrolled by. */
  readonly scrollX: number;
}

export const laneWidthOf = ({ width, lanes }: Pick<Scene, 'width' | 'lanes'>): number =>
  Math.max(minLaneWidth, (width - gutterWidth) / Math.max(1, lanes.length));

export const xOfLane = (scene: Scene, lane: number): number =>
  gutterWidth + (lane + 0.5) * laneWidthOf(scene) - scene.scrollX;

export const yOf = ({ steps, height }: Scene, position: number): number =>
  headerHeight + ((position - steps.from) / (steps.to - steps.from)) * (height - headerHeight);

export interface Line {
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
  /** The receiver's lane. A message that was not delivered ends before it. */
  readonly targetX: number;
}

export function lineOf(scene: Scene, { message, fromStep, toStep }: Arrow): Line {
  const xOf = (name: string): number => xOfLane(scene, scene.lanes.indexOf(laneOf(name, scene.foldsClients)));
  const x1 = xOf(message.src);
  const targetX = xOf(message.dest);
  const shortfall = message.fate === 'delivered' ? 0 : Math.sign(targetX - x1) * 0.35 * laneWidthOf(scene);
  const x2 = x1 === targetX ? x1 + 16 : targetX - shortfall;
  return { x1, y1: yOf(scene, fromStep + 0.7), x2, y2: yOf(scene, toStep + 0.7), targetX };
}

/** In pixels; large enough to include the label above a line. */
const hitTolerance = 12;

/** The arrow nearest to this point, if it is near enough. */
export function arrowAt(scene: Scene, x: number, y: number): Arrow | undefined {
  let best: Arrow | undefined;
  let bestDistance: number = hitTolerance;
  for (const arrow of y < headerHeight ? [] : scene.visible) {
    const { x1, y1, x2, y2 } = lineOf(scene, arrow);
    const dx = x2 - x1;
    const dy = y2 - y1;
    const along = Math.min(1, Math.max(0, ((x - x1) * dx + (y - y1) * dy) / (dx * dx + dy * dy)));
    const distance = Math.hypot(x1 + along * dx - x, y1 + along * dy - y);
    if (distance < bestDistance) {
      best = arrow;
      bestDistance = distance;
    }
  }
  return best;
}
