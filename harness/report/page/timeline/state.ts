import { useEffect, useState } from 'preact/hooks';
import { clamped, type View } from '../view.ts';
import { defaultState, hashOf, parseHash, type TimelineState } from './link.ts';

/**
 * The state shared by the timeline and the charts. It lives here and in the URL rather than in a component, because
 * zooming changes it on every frame and only the drawing code needs to react.
 */
let state = parseHash(location.hash) ?? defaultState;

/** The state of a URL without a fragment. */
let opening = defaultState;

const stateOf = (hash: string): TimelineState | undefined => (hash === '' ? opening : parseHash(hash));

/** Sets the time range in which the timeline opens, unless the URL has a view. Call this before the first render. */
export function openOn(view: View): void {
  opening = { ...defaultState, ...view };
  state = stateOf(location.hash) ?? opening;
}

/** The charts give an overview of the run until the user moves the timeline. */
export const chartState = (): TimelineState => (state === opening ? defaultState : state);

const listeners = new Set<() => void>();

export const currentState = (): TimelineState => state;

/** Calls the listener on every state change. Returns a function that unsubscribes. */
export function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** True for a link that selects an operation but leaves the time range to be computed. */
export const lacksTimeRange = ({ operation, fromNs }: TimelineState): boolean =>
  operation !== undefined && fromNs === undefined;

/** Selects a part of the state and rerenders when that part changes. */
export function useTimelineState<Part extends string | number | undefined>(
  select: (state: TimelineState) => Part,
): Part {
  const [now, setNow] = useState(() => select(state));
  useEffect(() => {
    const update = (): void => setNow(() => select(state));
    update();
    return subscribe(update);
  }, []);
  return now;
}

/** A view becomes a browser history entry after it has been stable for this long. */
const historyDebounceMs = 350;
let historyTimer: ReturnType<typeof setTimeout> | undefined;

/** Updates the state immediately. Of several rapid changes, only the last enters the browser history. */
export function goTo(change: Partial<TimelineState>): void {
  state = { ...state, ...change };
  if (lacksTimeRange(state)) state = { ...state, fromNs: 0 }; // keep showing the whole run
  clearTimeout(historyTimer);
  historyTimer = setTimeout(saveToHistory, historyDebounceMs);
  for (const listener of listeners) listener();
}

/** Shows a time range, or the whole run. */
export function show(view: View, runEndNs: number): void {
  const { fromNs, toNs } = clamped(view, runEndNs);
  const isWhole = fromNs <= 0 && toNs >= runEndNs;
  goTo(isWhole ? { fromNs: undefined, toNs: undefined } : { fromNs, toNs });
}

/** Marks the history entries that this page pushed, as opposed to those created by links. */
const ownEntryMarker = 'faultline';

function saveToHistory(): void {
  const hash = hashOf(state);
  const inUrl = parseHash(location.hash);
  if (inUrl !== undefined && lacksTimeRange(inUrl)) history.replaceState(ownEntryMarker, '', hash);
  else if (hash !== (location.hash || hashOf(opening))) history.pushState(ownEntryMarker, '', hash);
}

/** Puts the state into the URL at once, so that the way back from another page leads to the timeline. */
export function keepPlace(): void {
  clearTimeout(historyTimer);
  history.replaceState(ownEntryMarker, '', hashOf(state));
}

export const isInUrl = (): boolean => location.hash !== '' && parseHash(location.hash) !== undefined;

/** Whether the user reached this state through a link or the initial URL. Returns true only once per arrival. */
export function arrivedByLink(): boolean {
  if (!isInUrl() || history.state === ownEntryMarker) return false;
  history.replaceState(ownEntryMarker, '', location.hash);
  return true;
}

addEventListener('hashchange', () => {
  const next = stateOf(location.hash);
  if (next === undefined) return; // a heading of the page
  clearTimeout(historyTimer);
  state = next;
  for (const listener of listeners) listener();
});
