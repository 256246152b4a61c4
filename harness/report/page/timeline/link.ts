/** The timeline's view state. It is kept in the URL fragment, so that a link opens the same view, even from disk. */
export interface TimelineState {
  /** The time range in nanoseconds since the start of the run; the whole run if `toNs` is absent. */
  readonly fromNs?: number | undefined;
  readonly toNs?: number | undefined;
  readonly rows: 'clients' | 'nodes';
  /** Only operations on this key. */
  readonly key?: string | undefined;
  readonly search: string;
  /** Only the log of this node. */
  readonly log?: string | undefined;
  /** The filter of the logs' lines. */
  readonly words?: string | undefined;
  /** The invocation index of the selected operation. Without `fromNs`, the view zooms to that operation. */
  readonly operation?: number | undefined;
}

export const defaultState: TimelineState = { rows: 'clients', search: '' };

/** For `<a href>`: selects an operation, by the index of its invocation, and shows what happened around it. */
export const linkTo = (operation: number): string => hashOf({ ...defaultState, operation });

/** For `<a href>`: shows a time range. */
export const linkToTime = (fromNs: number, toNs: number): string => hashOf({ ...defaultState, fromNs, toNs });

export function hashOf({ fromNs, toNs, rows, key, search, operation, log, words }: TimelineState): string {
  const fields = new URLSearchParams();
  if (fromNs !== undefined) fields.set('from', inSeconds(fromNs));
  if (toNs !== undefined) fields.set('to', inSeconds(toNs));
  if (rows !== defaultState.rows) fields.set('rows', rows);
  if (key !== undefined) fields.set('key', key);
  if (search !== '') fields.set('search', search);
  if (operation !== undefined) fields.set('operation', String(operation));
  if (log !== undefined) fields.set('log', log);
  if (words !== undefined) fields.set('words', words);
  return fields.size === 0 ? '#timeline' : `#${fields}`;
}

/** Undefined if the fragment is not a timeline state. Invalid fields are ignored. */
export function parseHash(hash: string): TimelineState | undefined {
  if (hash === '' || hash === '#' || hash === '#timeline') return defaultState;
  const fields = new URLSearchParams(hash.slice(1));
  if (!names.some((name) => fields.has(name))) return undefined;
  const number = (name: string): number | undefined => {
    const text = fields.get(name);
    return text !== null && /^\d+(\.\d+)?$/.test(text) ? Number(text) : undefined;
  };
  const from = number('from');
  const to = number('to');
  const hasRange = from !== undefined && to !== undefined && from < to;
  return {
    ...(hasRange ? { fromNs: Math.round(from * 1e9), toNs: Math.round(to * 1e9) } : {}),
    ...(from === 0 && to === undefined ? { fromNs: 0 } : {}),
    rows: fields.get('rows') === 'nodes' ? 'nodes' : 'clients',
    key: fields.get('key') ?? undefined,
    log: fields.get('log') ?? undefined,
    words: fields.get('words') ?? undefined,
    search: fields.get('search') ?? '',
    operation: number('operation'),
  };
}

const names = ['from', 'to', 'rows', 'key', 'search', 'operation', 'log', 'words'];

/** Nanosecond precision, without trailing zeros. */
const inSeconds = (ns: number): string => (Math.round(ns) / 1e9).toFixed(9).replace(/\.?0+$/, '');
