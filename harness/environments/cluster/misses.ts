/** The checks for missed faults that several environments share. See `HitObserver`. */
import type { HitCheck, Link, Miss, NodeName } from '../../../nemesis/cluster.ts';
import { setting } from '../../support/settings.ts';

/** Whether one of the links joins the same two nodes as `link`, in either direction. */
export const joinsSameNodes = (links: readonly Link[], link: Link): boolean =>
  links.some(({ from, to }) => (from === link.from && to === link.to) || (from === link.to && to === link.from));

/** Names the first pair of nodes, and counts the others. */
export function describePairs(links: readonly Link[]): string {
  const [first, ...others] = new Set(links.map(({ from, to }) => [from, to].sort().join(' and ')));
  if (others.length === 0) return `${first}`;
  return `${first} (and ${others.length} more ${others.length === 1 ? 'pair' : 'pairs'})`;
}

/** For nodes that have no route to each other apart from their links. */
export function unlessUsed(links: readonly Link[], used: readonly Link[]): Miss | undefined {
  if (used.some((link) => joinsSameNodes(links, link))) return undefined;
  return {
    kind: 'inapplicable',
    what: `${describePairs(links)} never exchanged data`,
    remedy: 'check that the nodes form a cluster, or target links that they use',
  };
}

/** For nodes that may have other routes to each other. */
export const noTraffic = (links: readonly Link[], remedy: string): Miss => ({
  kind: 'unconfirmed',
  what: `${describePairs(links)} sent nothing over the affected links`,
  remedy,
});

export const survivingServer = (node: NodeName, port: number): Miss => ({
  kind: 'bypassed',
  what: `a process outside the process tree of ${node} still serves its port ${port}`,
  remedy: 'run the server directly, in the foreground',
});

export const noFailedWrite = (nodes: readonly NodeName[]): Miss => ({
  kind: 'inapplicable',
  what: `no write of ${nodes.join(', ')} met the full disk`,
  remedy: `keep the data in {{directory}}; if a node preallocates its files, hold the fault longer or raise ${setting('rate')}`,
});

const useDirectory = 'keep the data in {{directory}}, which always gets disk faults';

/** For containers, whose reads are not observed. */
export const isDiagnosticFile = (path: string): boolean => /^\/var\/log\/|\.(log|out|err|pid|lock)$/.test(path);

export const dataOutside = (node: NodeName, path: string): Miss => ({
  kind: 'bypassed',
  what: `${node} writes ${path}, outside the data directory`,
  remedy: useDirectory,
});

export const sharedUnsynced = (node: NodeName, path: string): Miss => ({
  kind: 'bypassed',
  what: `a power loss of ${node} cannot discard its unsynced changes to ${path}, which other processes use too`,
  remedy: 'give each node its own files; if the nodes share storage by design, list power in excludeFaults',
});

export const notModeled = (node: NodeName, change: string): Miss => ({
  kind: 'bypassed',
  what: `a power loss of ${node} cannot discard ${change}`,
  remedy: 'use smaller files, keep them in {{directory}}, or run the nodes in containers, whose disks are real',
});

export const outsideFileNote = (node: NodeName, path: string): string =>
  `${node} writes ${path}; if that file holds data, disk faults missed it: ${useDirectory}`;

export const noDataWritten = (nodes: readonly NodeName[]): Miss => ({
  kind: 'inapplicable',
  what: `${nodes.join(', ')} wrote no file in the data directory during the load`,
  remedy: useDirectory,
});

const noClockRead = (nodes: readonly NodeName[]): Miss => ({
  kind: 'inapplicable',
  what: `${nodes.join(', ')} did not read a skewed clock`,
  remedy: 'a program that reads only the monotonic clock is affected only by clock:drift',
});

export const observeClockReads =
  (hasReadSkewedClock: (node: NodeName) => Promise<boolean> | undefined) =>
  async (nodes: readonly NodeName[]): Promise<HitCheck> =>
  async () =>
    (await Promise.all(nodes.map(hasReadSkewedClock))).includes(true) ? undefined : noClockRead(nodes);

/** Reports `miss` until the count of one of the nodes has risen. */
export async function untilCountRises(
  nodes: readonly NodeName[],
  countOf: (node: NodeName) => number | Promise<number>,
  miss: Miss,
): Promise<HitCheck> {
  const before = await Promise.all(nodes.map(countOf));
  return async () => {
    const counts = await Promise.all(nodes.map(countOf));
    return counts.some((count, at) => count > before[at]!) ? undefined : miss;
  };
}
