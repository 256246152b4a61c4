import { useEffect, useRef, useState } from 'preact/hooks';
import { counted, duration } from '../../../support/format.ts';
import { formatOperation } from '../../data/format.ts';
import { none, type Operations, rowOf, rowOfIndex } from '../../data/operations.ts';
import { prepareCanvas, useWidth } from '../canvas.ts';
import { useColours } from '../colours.ts';
import { draw } from './draw.ts';
import { listen } from './gestures.ts';
import { type Commands, onKey } from './keys.ts';
import type { Layout } from './layout.ts';
import { axisHeight, faultTextAt, rowAt, type Scene, scrolledFrom, yOf } from './scene.ts';
import { currentState, goTo, show, subscribe } from './state.ts';
import type { Lane } from './strips.ts';
import { viewOf } from './time-range.ts';

const maxHeight = 620;

interface CanvasProps extends Pick<Commands, 'step' | 'stepInLane' | 'showViolation'> {
  readonly operations: Operations;
  readonly layout: Layout;
  readonly matching: readonly Lane[] | undefined;
  readonly involved: Int32Array;
  readonly endNs: number;
}

interface Hint {
  readonly x: number;
  readonly y: number;
  readonly text: string;
}

/** The timeline's canvas. It redraws itself when the URL state changes, without rerendering its parent components. */
export function Canvas({ operations, layout, matching, involved, endNs, ...steps }: CanvasProps) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const colours = useColours();
  const width = useWidth(canvas);
  const height = axisHeight + Math.min(maxHeight, layout.height);
  const scrollY = useRef(0);
  const [hint, setHint] = useState<Hint>();

  const sceneNow = (): Scene => {
    const place = currentState();
    const row = place.operation === undefined ? none : rowOfIndex(operations, place.operation);
    return {
      operations,
      layout,
      matching,
      involved,
      colours,
      width,
      height,
      scrollY: scrollY.current,
      view: viewOf(place, endNs),
      selected: row === none ? undefined : row,
    };
  };
  const scene = useRef(sceneNow);
  scene.current = sceneNow;

  const lastSelected = useRef<number>(undefined);
  const frame = useRef(0);
  const redraw = (): void => {
    cancelAnimationFrame(frame.current);
    frame.current = requestAnimationFrame(() => {
      const context = prepareCanvas(canvas.current, width, height);
      if (context !== undefined) draw(context, scene.current());
    });
  };
  const scrollTo = (y: number): void => {
    scrollY.current = Math.min(Math.max(0, layout.height - (height - axisHeight)), Math.max(0, y));
    redraw();
  };

  useEffect(() => {
    scrollTo(scrollY.current);
    return subscribe(() => {
      const { selected } = scene.current();
      if (selected !== lastSelected.current) scrollIntoView(scene.current(), scrollTo);
      lastSelected.current = selected;
      redraw();
    });
  }, [operations, layout, matching, involved, colours, width]);

  useEffect(
    () =>
      listen(canvas.current!, {
        scene: () => scene.current(),
        show: (view) => show(view, endNs),
        scrollTo,
        choose: (x, y) => {
          const now = scene.current();
          const row = rowAt(now, x, y);
          goTo({ operation: row === undefined ? undefined : now.operations.columns.index[row] });
        },
        hover: (at) => setHint(at === undefined ? undefined : hintAt(scene.current(), at.x, at.y)),
      }),
    [layout, width],
  );

  return (
    <div class="canvas-frame">
      {/* biome-ignore lint/a11y/noInteractiveElementToNoninteractiveRole: it is moved and zoomed with the keyboard */}
      <canvas
        ref={canvas}
        tabIndex={0}
        role="application"
        aria-label={`Timeline of ${counted(operations.length, 'operation')} in ${counted(layout.lanes.length, 'lane')}. Arrow keys move, plus and minus zoom, comma and full stop select the neighbours of an operation; the search lists operations as text.`}
        style={{ height: `${height}px` }}
        onKeyDown={(event) => {
          if (event.ctrlKey || event.metaKey || event.altKey) return;
          const commands: Commands = {
            ...steps,
            view: scene.current().view,
            show: (view) => show(view, endNs),
            showAll: () => goTo({ fromNs: undefined, toNs: undefined }),
            scrollBy: (pixels) => scrollTo(scrollY.current + pixels),
            unselect: () => goTo({ operation: undefined }),
          };
          if (onKey(event.key, commands)) event.preventDefault();
        }}
      />
      {hint !== undefined && (
        <div class="tooltip" style={{ left: `${Math.min(hint.x + 12, width - 320)}px`, top: `${hint.y + 16}px` }}>
          {hint.text}
        </div>
      )}
    </div>
  );
}

/** A newly selected operation may be in a lane further down. */
function scrollIntoView(scene: Scene, scrollTo: (y: number) => void): void {
  const { layout, selected } = scene;
  if (selected === undefined) return;
  const top = layout.laneTops[layout.laneOf[selected]!];
  if (top === undefined) return;
  const y = yOf(scene, top);
  if (y < scrolledFrom(scene) || y + layout.laneHeight > scene.height) {
    scrollTo(top - (scrolledFrom(scene) - axisHeight) - (scene.height - scrolledFrom(scene)) / 2);
  }
}

function hintAt(scene: Scene, x: number, y: number): Hint | undefined {
  const row = rowAt(scene, x, y);
  const text = row === undefined ? faultTextAt(scene, x, y) : operationHint(scene, row);
  return text === '' ? undefined : { x, y, text };
}

function operationHint({ operations, layout }: Scene, number: number): string {
  const row = rowOf(operations, number);
  const took = row.completedNs === undefined ? 'no response' : duration(layout.endNs[number]! - row.invokedNs);
  return [formatOperation(row), `client ${row.processName}`, row.node, took].filter(Boolean).join(' · ');
}
