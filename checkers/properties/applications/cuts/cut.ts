import type { Value } from '../../../history/operation.ts';
import { isRecord } from '../../common/operation-fields.ts';

/** One node's recorded state in a snapshot. */
export interface LocalSnapshot {
  readonly balance: number;
  /** The number of the latest payment to each peer. */
  readonly sent: Counts;
  /** The number of the latest payment from each peer. */
  readonly received: Counts;
  /** The payments in transit from each peer. */
  readonly inTransit?: Readonly<Record<string, readonly (readonly [number: number, amount: number])[]>>;
  /** The node's vector clock. */
  readonly clock?: Counts;
}

export const localFields = ['balance', 'sent', 'received', 'inTransit', 'clock'];

type Counts = Readonly<Record<string, number>>;

/** A complete snapshot, keyed by node. */
export type Cut = Readonly<Record<string, LocalSnapshot>>;

/** A unique name for the directed channel between two nodes. */
export const channelOf = (from: string, to: string): string => JSON.stringify([from, to]);

export const sentIn = (cut: Cut, from: string, to: string): number => cut[from]?.sent[to] ?? 0;
export const receivedIn = (cut: Cut, from: string, to: string): number => cut[to]?.received[from] ?? 0;
export const inTransitIn = (cut: Cut, from: string, to: string): readonly (readonly [number, number])[] =>
  cut[to]?.inTransit?.[from] ?? [];

/** Every ordered pair of nodes. */
export function* channelsIn(cut: Cut): Generator<readonly [from: string, to: string]> {
  const nodes = Object.keys(cut);
  for (const from of nodes) for (const to of nodes) if (from !== to) yield [from, to];
}

/** Describes why the value is not a well-formed cut; `undefined` if it is. */
export function findCutFormatError(value: Value | undefined): string | undefined {
  if (!isRecord(value) || Object.keys(value).length === 0) return 'is not an object with an entry for each node';
  for (const [node, part] of Object.entries(value)) {
    if (!isRecord(part)) return `has no state object for ${node}`;
    const { balance, sent, received, inTransit = {}, clock = {} } = part;
    if (!Number.isSafeInteger(balance)) return `has no integer balance for ${node}`;
    const counts = { sent, received, clock };
    const wrong = Object.entries(counts).find(([, count]) => !isCounts(count))?.[0];
    if (wrong !== undefined) return `must map nodes to counts in '${wrong}' of ${node}`;
    if (!isRecord(inTransit) || !Object.values(inTransit).every(isPayments))
      return `must map nodes to lists of integer [number, amount] pairs in 'inTransit' of ${node}`;
  }
  return undefined;
}

/** Describes a channel with payments that `channelsIn` does not list, because one of its ends has no state. */
export function findUnlistedChannel(cut: Cut): string | undefined {
  for (const [node, { sent, received, inTransit = {} }] of Object.entries(cut)) {
    const carried = Object.entries(inTransit).map(([peer, { length }]) => [peer, length] as const);
    for (const [peer, count] of [...Object.entries(sent), ...Object.entries(received), ...carried]) {
      if (count > 0 && peer === node) return `has payments from ${node} to itself, which cannot be checked`;
      if (count > 0 && !Object.hasOwn(cut, peer))
        return `has payments between ${node} and ${peer}, but no state of ${peer}`;
    }
  }
  return undefined;
}

const isCount = (value: Value | undefined): boolean => Number.isSafeInteger(value) && (value as number) >= 0;

const isCounts = (value: Value | undefined): boolean => isRecord(value) && Object.values(value).every(isCount);

const isPayments = (value: Value): boolean =>
  Array.isArray(value) &&
  value.every(
    (payment) =>
      Array.isArray(payment) && payment.length === 2 && payment.every((field) => Number.isSafeInteger(field)),
  );
