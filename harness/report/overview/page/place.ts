import { useLayoutEffect } from 'preact/hooks';

/** `link` also replaces the address. */
export const savePlace = (link?: string): void => history.replaceState({ scrollY }, '', link);

/** Browsers limit the rate of `replaceState`. */
const saveDelayMs = 150;

/**
 * Keeps the scroll position in the history entry, for Back and reload. The browser would restore it before the runs are
 * loaded, while the page is still empty.
 */
export function useKeptPlace(view: string, isLoaded: boolean): void {
  const savedY = (): number | undefined => (history.state as { scrollY: number } | null)?.scrollY;
  useLayoutEffect(() => {
    if (savedY() === undefined) scrollTo(0, 0);
  }, [view]);
  useLayoutEffect(() => {
    if (isLoaded) scrollTo(scrollX, savedY() ?? scrollY);
  }, [location.hash, isLoaded]);
  useLayoutEffect(() => {
    history.scrollRestoration = 'manual';
    let timer: ReturnType<typeof setTimeout> | undefined;
    const listening = new AbortController();
    const saveSoon = (): void => {
      clearTimeout(timer);
      timer = setTimeout(() => savePlace(), saveDelayMs);
    };
    addEventListener('scroll', saveSoon, { signal: listening.signal });
    addEventListener('click', () => savePlace(), { signal: listening.signal, capture: true });
    return () => listening.abort();
  }, []);
}
