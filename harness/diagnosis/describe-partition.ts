import { type DirectedLink, linkName } from '../../nemesis/actions/action.ts';
import { defined } from '../support/defined.ts';
import type { Healed } from './fault-episodes.ts';
import { formatList, type Tense, toBe } from './grammar.ts';

interface Sides {
  /** The smaller side. */
  readonly side: readonly string[];
  readonly rest: readonly string[];
  readonly how: string;
}

const maxLinksListed = 4;

/** `n5 is partitioned from n1 and n2`, `the links n1→n2 and n2→n3 are cut`. */
export function describePartition(links: readonly DirectedLink[], tense: Tense): string {
  const sides = sidesOf(links);
  if (sides === undefined && links.length > maxLinksListed) return describeReachability(links, tense);
  if (sides === undefined) return `${describeLinks(links)} ${toBe(links.length > 1, tense)} cut`;
  const { side, rest, how } = sides;
  return `${formatList(side)} ${toBe(side.length > 1, tense)} ${how} ${formatList(rest)}`;
}

/** `n1 and n2 are partitioned from n3; n4 is unable to send to n5`. Each cut link appears once. */
function describeReachability(links: readonly DirectedLink[], tense: Tense): string {
  const clauses: string[] = [];
  const cut = new Set(links.map(linkName));
  const twoWay = links.filter(([from, to]) => cut.has(linkName([to, from])));
  const oneWay = links.filter((link) => !twoWay.includes(link));
  for (const [how, all] of [
    ['partitioned from', twoWay],
    ['unable to send to', oneWay],
  ] as const)
    for (let left = all; left.length > 0; ) {
      const { side, rest } = largestBlockOf(left);
      clauses.push(`${formatList(side)} ${toBe(side.length > 1, tense)} ${how} ${formatList(rest)}`);
      const crosses = (from: string, to: string): boolean => side.includes(from) && rest.includes(to);
      left = left.filter(([from, to]) => !crosses(from, to) && !crosses(to, from));
    }
  return clauses.join('; ');
}

/** Nodes whose links to the same other nodes are all among these, chosen to cover as many links as possible. */
function largestBlockOf(links: readonly DirectedLink[]): Omit<Sides, 'how'> {
  const targetsOf = (node: string): string[] => links.filter(([from]) => from === node).map(([, to]) => to);
  const senders = [...new Set(links.map(([from]) => from))].sort();
  const blocks = senders.map((node) => {
    const rest = targetsOf(node).sort();
    return { side: senders.filter((other) => rest.every((to) => targetsOf(other).includes(to))), rest };
  });
  const sizeOf = ({ side, rest }: Omit<Sides, 'how'>): number => side.length * rest.length;
  blocks.sort((a, b) => sizeOf(b) - sizeOf(a) || a.side.length - b.side.length);
  return defined(blocks[0], 'a link has a sender');
}

/** A side is "reconnected" only if none of its links is still cut. Undefined if no link was restored. */
export function describeRestoredLinks(
  links: readonly DirectedLink[],
  healed: Healed,
  tense: Tense,
): string | undefined {
  const side = sidesOf(links)?.side;
  if (side?.every((node) => healed.nodes.includes(node)))
    return `${formatList(side)} ${toBe(side.length > 1, tense)} reconnected`;
  if (healed.links.length === 0) return undefined;
  if (links.length > maxLinksListed && links.flat().every((node) => healed.nodes.includes(node)))
    return `all links ${toBe(true, tense)} restored`;
  return `${describeLinks(healed.links)} ${toBe(healed.links.length > 1, tense)} restored`;
}

/** The short form of `describeIsolation`, for a narrow bar of a timeline. */
export function isolationLabel(node: string, links: readonly DirectedLink[]): string {
  const [only, ...more] = isolationsOf(node, links);
  return only === undefined || more.length > 0 ? 'partitioned' : only.label;
}

/** Describes a partition from one node's view: `partitioned from n1 and n2, unable to receive from n3`. */
export const describeIsolation = (node: string, links: readonly DirectedLink[]): string =>
  isolationsOf(node, links)
    .map(({ phrase, others }) => `${phrase} ${formatList(others.toSorted())}`)
    .join(', ');

function isolationsOf(node: string, links: readonly DirectedLink[]) {
  const inboundCut = links.filter(([, to]) => to === node).map(([from]) => from);
  const outboundCut = links.filter(([from]) => from === node).map(([, to]) => to);
  const both = inboundCut.filter((other) => outboundCut.includes(other));
  return [
    { label: 'partitioned', phrase: 'partitioned from', others: both },
    {
      label: 'cannot receive',
      phrase: 'unable to receive from',
      others: inboundCut.filter((other) => !both.includes(other)),
    },
    { label: 'cannot send', phrase: 'unable to send to', others: outboundCut.filter((other) => !both.includes(other)) },
  ].filter(({ others }) => others.length > 0);
}

const describeLinks = (links: readonly DirectedLink[]): string =>
  links.length > maxLinksListed
    ? `${links.length} links between nodes`
    : `the link${links.length === 1 ? '' : 's'} ${formatList(links.map((link) => link.join('→')))}`;

/** Recognises a partition between two groups, in one or both directions. Undefined for any other set of links. */
function sidesOf(links: readonly DirectedLink[]): Sides | undefined {
  const cut = new Set(links.map(linkName));
  const ends = [...new Set(links.flat())].sort();
  const [from, to] = defined(links[0], 'a partition cuts a link');
  const isBothWays = cut.has(linkName([to, from]));
  // In a two-way partition, the nodes that `from` can still reach are on its side.
  const side = ends.filter((node) => (isBothWays ? !cut.has(linkName([from, node])) : cut.has(linkName([node, to]))));
  const rest = ends.filter((node) => !side.includes(node));
  const crossing = side.flatMap((a) =>
    rest.flatMap((b): DirectedLink[] =>
      isBothWays
        ? [
            [a, b],
            [b, a],
          ]
        : [[a, b]],
    ),
  );
  if (crossing.length !== cut.size || !crossing.every((link) => cut.has(linkName(link)))) return undefined;
  const isSideSmaller = side.length <= rest.length;
  const how = isBothWays ? 'partitioned from' : isSideSmaller ? 'unable to send to' : 'unable to receive from';
  return isSideSmaller ? { side, rest, how } : { side: rest, rest: side, how };
}
