import type { Link, LinkQuality, NodeName } from '../cluster.ts';

/** Defects that any link can have. */
export const streamDefects = ['delay', 'jitter', 'loss', 'bandwidth'] as const;
/** Defects of message-based links only: a byte stream never duplicates or reorders. */
export const messageDefects = ['duplicate', 'reorder'] as const;
export const linkDefects = [...streamDefects, ...messageDefects] as const;
export type StreamDefect = (typeof streamDefects)[number];
export type LinkDefect = (typeof linkDefects)[number];

export type LinkTarget<Defect extends LinkDefect = LinkDefect> = Pick<LinkQuality, keyof LinkQuality> & {
  readonly defect: Defect;
  /** The degraded links, as [from, to]. */
  readonly links: readonly (readonly [NodeName, NodeName])[];
};

export const isStreamDefect = (target: LinkTarget): target is LinkTarget<StreamDefect> =>
  (streamDefects as readonly LinkDefect[]).includes(target.defect);

export const linksOf = (target: LinkTarget): Link[] => target.links.map(([from, to]) => ({ from, to }));
