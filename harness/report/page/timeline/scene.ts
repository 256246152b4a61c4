import type { Operations } from '../../data/operations.ts';
import type { Colours } from '../colours.ts';
import { type View, widthOf } from '../view.ts';
import type { Layout } from './layout.ts';
import { firstEndingAt, type Lane } from './strips.ts';

/** Pixels. */
export const axisHeight = 22;
export const labelWidth = 58;

/** The inputs for one drawing of the timeline. */
export interface Scene {
  readonly operations: Operations;
  readonly layout: Layout;
  readonly view: View;
  readonly colours: Colours;
  readonly width: number;
  readonly height: number;
  /** Pixels that the lanes are scrolled by. */
  readonly scrollY: number;
  /** The matches of the active search. Other operations are dimmed. */
  readonly matching: readonly Lane[] | undefined;
  /** The rows involved in the violation, ascending. */
  readonly involved: Int32Array;
  readonly selected: number | undefined;
}

type HorizontalScale = Pick<Scene, 'view' | 'width'>;

export const xOf = ({ view, width }: HorizontalScale, ns: number): number =>
  labelWidth + ((ns - view.fromNs) / widthOf(view)) * (width - labelWidth);

export const nsAt = ({ view, width }: HorizontalScale, x: number): number =>
  view.fromNs + ((x - labelWidth) / (width - labelWidth)) * widthOf(view);

/** The y coordinate at which the fixed area ends and the scrolled area starts. */
export const scrolledFrom = (scene: Scene): number => axisHeight + scene.layout.fixedHeight;

/** Converts a layout position to a canvas y coordinate. */
export const yOf = ({ layout, scrollY }: Scene, top: number): number =>
  axisHeight + top - (top < layout.fixedHeight ? 0 : scrollY);

/** In pixels; thin bars would otherwise be hard to hit. */
const hitTolerance = 2;

/** The operation at this point, preferring the more severe outcome; undefined between bars. */
export function rowAt(scene: Scene, x: number, y: number): number | undefined {
  const { lanes, laneTops, laneHeight } = scene.layout;
  if (x < labelWidth || y < scrolledFrom(scene)) return undefined;
  const lane = laneTops.findIndex((top) => yOf(scene, top) <= y && y < yOf(scene, top) + laneHeight);
  for (const strip of lanes[lane]?.toReversed() ?? []) {
    const i = firstEndingAt(strip, nsAt(scene, x - hitTolerance));
    if (i < strip.rows.length && strip.startNs[i]! <= nsAt(scene, x + hitTolerance)) return strip.rows[i]!;
  }
  return undefined;
}

/** Describes the faults at this point; empty if there are none. */
export function faultTextAt(scene: Scene, x: number, y: number): string {
  const from = nsAt(scene, x - hitTolerance);
  const to = nsAt(scene, x + hitTolerance);
  const fault = scene.layout.faults.find(({ top, height }) => {
    const at = yOf(scene, top);
    return at <= y && y < at + height && (top < scene.layout.fixedHeight || y >= scrolledFrom(scene));
  });
  if (fault === undefined || x < labelWidth) return '';
  const { name, bars, leaderIntervals } = fault.row;
  const texts = [...bars, ...leaderIntervals]
    .filter(({ fromNs, toNs }) => fromNs <= to && toNs >= from)
    .map(({ text }) => text);
  return texts.length === 0 ? '' : `${name}: ${texts.join(' · ')}`;
}
