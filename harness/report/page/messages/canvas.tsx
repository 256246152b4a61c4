import { useEffect, useRef, useState } from 'preact/hooks';
import { counted } from '../../../support/format.ts';
import { positionOf } from '../../data/sequence.ts';
import { prepareCanvas, useWidth } from '../canvas.ts';
import { useColours } from '../colours.ts';
import { listen } from '../timeline/gestures.ts';
import { onKey } from '../timeline/keys.ts';
import { labelWidth } from '../timeline/scene.ts';
import type { View } from '../view.ts';
import { draw } from './draw.ts';
import { arrowAt, type Diagram, gutterWidth, headerHeight, laneWidthOf, type Scene, type Steps, yOf } from './scene.ts';

export interface Actions {
  readonly show: (steps: Steps) => void;
  readonly showAll: () => void;
  readonly showViolation: () => void;
  readonly select: (at: number | undefined) => void;
  /** Selects the next or previous message. */
  readonly step: (by: 1 | -1) => void;
}

/** The timeline's gestures and keys are reused with the axes swapped, and with steps in place of nanoseconds. */
const swappedKeys = new Map([
  ['ArrowUp', 'ArrowLeft'],
  ['ArrowDown', 'ArrowRight'],
  ['ArrowLeft', 'ArrowUp'],
  ['ArrowRight', 'ArrowDown'],
]);
const viewOf = ({ from, to }: Steps): View => ({ fromNs: from, toNs: to });
const shift = labelWidth - headerHeight;

export function Canvas({ diagram, height, actions }: { diagram: Diagram; height: number; actions: Actions }) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const colours = useColours();
  const width = useWidth(canvas);
  const [wantedX, scrollTo] = useState(0);
  const [hint, setHint] = useState('');
  const { lanes } = diagram;
  const scrollX = Math.max(0, Math.min(wantedX, lanes.length * laneWidthOf({ width, lanes }) + gutterWidth - width));
  const scene: Scene = { ...diagram, colours, width, height, scrollX };
  const latest = useRef({ scene, actions });
  latest.current = { scene, actions };
  const show = ({ fromNs, toNs }: View): void => latest.current.actions.show({ from: fromNs, to: toNs });

  useEffect(() => {
    const context = prepareCanvas(canvas.current, width, height);
    if (context !== undefined) draw(context, scene);
  }, [diagram, colours, width, height, scrollX]);

  useEffect(
    () =>
      listen(canvas.current!, {
        pointOf: ({ offsetX, offsetY }) => ({ x: offsetY + shift, y: offsetX }),
        scene: () => {
          const now = latest.current.scene;
          return { view: viewOf(now.steps), width: now.height + shift, scrollY: now.scrollX };
        },
        show,
        scrollTo,
        choose: (along, x) => latest.current.actions.select(arrowAt(latest.current.scene, x, along - shift)?.at),
        hover: (at) => setHint(at === undefined ? '' : hintAt(latest.current.scene, at.y, at.x - shift)),
      }),
    [],
  );

  return (
    // biome-ignore lint/a11y/noInteractiveElementToNoninteractiveRole: it is moved and zoomed with the keyboard
    <canvas
      ref={canvas}
      tabIndex={0}
      role="application"
      aria-label={`Diagram of ${counted(diagram.sequence.arrows.length, 'message')} in ${counted(lanes.length, 'lane')}. Arrow keys move, plus and minus zoom, n and p select the next and previous message; the table below lists the visible messages.`}
      title={hint}
      style={{ height: `${height}px` }}
      onKeyDown={(event) => {
        if (event.ctrlKey || event.metaKey || event.altKey) return;
        const isHandled = onKey(swappedKeys.get(event.key) ?? event.key, {
          ...actions,
          view: viewOf(diagram.steps),
          show,
          scrollBy: (pixels) => scrollTo(scrollX + pixels),
          stepInLane: actions.step,
          unselect: () => actions.select(undefined),
        });
        if (isHandled) event.preventDefault();
      }}
    />
  );
}

/** Describes the message at this point, or else the faults. */
function hintAt(scene: Scene, x: number, y: number): string {
  const message = arrowAt(scene, x, y)?.message;
  if (message !== undefined) return message.text;
  const lane = scene.lanes[Math.floor((x - gutterWidth + scene.scrollX) / laneWidthOf(scene))];
  const yAt = (ns: number): number => yOf(scene, positionOf(scene.sequence, ns));
  return scene.faultRows
    .filter(({ name, isNode }) => !isNode || name === lane)
    .flatMap(({ bars }) => bars.filter(({ fromNs, toNs }) => yAt(fromNs) <= y && y < yAt(toNs + 1)))
    .map(({ text }) => text)
    .join(' · ');
}
