import { useEffect, useState } from 'preact/hooks';
import { savePlace } from './place.ts';

/** The current view. It is encoded in the URL fragment, so that every view can be linked. */
export interface Route {
  readonly view: string;
  readonly query: Readonly<Record<string, string>>;
}

/** Omits undefined and empty parameters. */
export function linkTo(view: string, query: Readonly<Record<string, string | undefined>> = {}): string {
  const params = Object.entries(query).filter((entry): entry is [string, string] => !!entry[1]);
  return `#/${view}${params.length === 0 ? '' : `?${new URLSearchParams(params)}`}`;
}

export function useRoute(): Route {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const update = (): void => setHash(location.hash);
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return routeOf(hash);
}

function routeOf(hash: string): Route {
  const [view = '', query] = hash.replace(/^#\/?/, '').split('?', 2);
  return { view, query: Object.fromEntries(new URLSearchParams(query)) };
}

/** Follows a link. `quietly` adds no browser history entry, for example while the user types. */
export function navigate(link: string, { quietly = false } = {}): void {
  savePlace(quietly ? link : undefined);
  if (quietly) dispatchEvent(new HashChangeEvent('hashchange'));
  else location.hash = link;
}
