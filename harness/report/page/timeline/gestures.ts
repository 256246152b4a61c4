import { panned, type View, widthOf, zoomed } from '../view.ts';
import { labelWidth, nsAt, type Scene } from './scene.ts';

type Viewport = Pick<Scene, 'view' | 'width' | 'scrollY'>;

/** The callbacks for pointer gestures on the canvas. */
export interface Gestures {
  /** The scene as it was last drawn. */
  readonly scene: () => Viewport;
  /** The pointer's position, with `x` along the axis that zooms. By default, its position on the canvas. */
  readonly pointOf?: (event: MouseEvent) => Point;
  readonly show: (view: View) => void;
  readonly scrollTo: (y: number) => void;
  readonly choose: (x: number, y: number) => void;
  readonly hover: (at: { readonly x: number; readonly y: number } | undefined) => void;
}

/** The distance in pixels that a pointer may move during a click. */
const clickTolerance = 4;

interface Point {
  readonly x: number;
  readonly y: number;
}

/**
 * Handles dragging to pan, pinching or scrolling to zoom, and clicking to select. Listeners are attached directly,
 * because the framework's wheel listeners are passive and the page would scroll too. Returns a function that removes
 * them.
 */
export function listen(canvas: HTMLCanvasElement, gestures: Gestures): () => void {
  const { scene, show, scrollTo, choose, hover, pointOf = offsetOf } = gestures;
  const pointers = new Map<number, Point>();
  let start: { readonly at: readonly Point[]; readonly scene: Viewport } | undefined;
  let isClick = false;

  const begin = (): void => {
    start = { at: [...pointers.values()], scene: scene() };
  };
  const drag = (): void => {
    const from = start!;
    const to = [...pointers.values()];
    const x = middle(to).x - middle(from.at).x;
    const y = middle(to).y - middle(from.at).y;
    if (isClick && to.length === 1 && Math.abs(x) + Math.abs(y) <= clickTolerance) return;
    isClick = false;
    const { view, width, scrollY } = from.scene;
    const shifted = panned(view, (-x / (width - labelWidth)) * widthOf(view));
    const factor = to.length < 2 ? 1 : spread(from.at) / spread(to);
    show(zoomed(shifted, factor, nsAt({ view: shifted, width }, middle(to).x)));
    scrollTo(scrollY - y);
  };
  const end = (event: PointerEvent): void => {
    if (!pointers.delete(event.pointerId)) return;
    if (event.type === 'pointerup' && isClick) choose(pointOf(event).x, pointOf(event).y);
    isClick = false;
    begin(); // another pointer may still be down
  };

  const listeners = {
    pointerdown: (event: PointerEvent): void => {
      canvas.setPointerCapture(event.pointerId);
      pointers.set(event.pointerId, pointOf(event));
      isClick = pointers.size === 1;
      hover(undefined);
      begin();
    },
    pointermove: (event: PointerEvent): void => {
      const point = pointOf(event);
      if (!pointers.has(event.pointerId)) {
        hover(point);
        return;
      }
      pointers.set(event.pointerId, point);
      drag();
    },
    pointerup: end,
    pointercancel: end,
    pointerleave: (): void => hover(undefined),
    wheel: (event: WheelEvent): void => {
      if (document.activeElement !== canvas && !event.ctrlKey) return;
      event.preventDefault();
      const now = scene();
      const isHorizontal = event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY);
      const by = event.shiftKey ? event.deltaY : event.deltaX;
      if (isHorizontal) show(panned(now.view, (by / (now.width - labelWidth)) * widthOf(now.view)));
      else show(zoomed(now.view, Math.exp(event.deltaY * 0.002), nsAt(now, Math.max(labelWidth, pointOf(event).x))));
    },
  };
  for (const [name, listener] of Object.entries(listeners)) {
    canvas.addEventListener(name, listener as EventListener, { passive: false });
  }
  return () => {
    for (const [name, listener] of Object.entries(listeners))
      canvas.removeEventListener(name, listener as EventListener);
  };
}

const offsetOf = (event: MouseEvent): Point => ({ x: event.offsetX, y: event.offsetY });

const middle = (points: readonly Point[]): Point => ({
  x: points.reduce((sum, { x }) => sum + x, 0) / points.length,
  y: points.reduce((sum, { y }) => sum + y, 0) / points.length,
});

/** The distance between two pointers. */
const spread = ([a, b]: readonly Point[]): number => Math.max(20, Math.hypot(a!.x - b!.x, a!.y - b!.y));
