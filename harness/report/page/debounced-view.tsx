import type { ComponentChild } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { chartState, subscribe } from './timeline/state.ts';
import { viewOf } from './timeline/time-range.ts';
import type { View } from './view.ts';

/** How long the view must be stable before its children are recomputed. */
const debounceMs = 150;
/** The delay between instances, so that each renders in its own frame. */
const staggerMs = 40;

/**
 * Renders its children for the timeline's view, but only once the view is stable and the element is visible. This keeps
 * zooming smooth.
 */
export function DebouncedView(props: {
  readonly endNs: number;
  /** This instance's position in the update order, from 0. */
  readonly turn: number;
  readonly children: (view: View) => ComponentChild;
}) {
  const { endNs, turn, children } = props;
  const element = useRef<HTMLDivElement>(null);
  const [view, setView] = useState(() => viewOf(chartState(), endNs));
  const rendered = useRef(view);
  useEffect(() => {
    let isVisible = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const update = (): void => {
      const next = viewOf(chartState(), endNs);
      if (!isVisible || (next.fromNs === rendered.current.fromNs && next.toNs === rendered.current.toNs)) return;
      rendered.current = next;
      setView(next);
    };
    const debounce = (): void => {
      clearTimeout(timer);
      timer = setTimeout(update, debounceMs + turn * staggerMs);
    };
    const observer = new IntersectionObserver((entries) => {
      isVisible = entries.at(-1)!.isIntersecting;
      debounce();
    });
    observer.observe(element.current!);
    const stop = subscribe(debounce);
    return () => {
      clearTimeout(timer);
      observer.disconnect();
      stop();
    };
  }, []);
  return <div ref={element}>{children(view)}</div>;
}
