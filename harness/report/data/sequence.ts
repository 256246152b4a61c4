/**
 * The layout of a message diagram. Its vertical axis counts events instead of time: without latency, a whole exchange
 * happens at one instant, and the messages of a violation may be many seconds apart.
 */
import { isClientName, isServiceName } from '../../store/message-journal.ts';
import type { Message, Messages } from './messages.ts';
import { lowerBound } from './operations.ts';

/** An empty string matches everything. */
export interface MessageFilter {
  readonly onlyFocus: boolean;
  readonly participant: string;
  readonly type: string;
  /** A fate, or `dropped` for any of `cut`, `lost` and `down`. */
  readonly fate: string;
  readonly text: string;
}

export const noFilter: MessageFilter = { onlyFocus: false, participant: '', type: '', fate: '', text: '' };

export interface Arrow {
  /** The position in `Messages.list`. */
  readonly at: number;
  readonly message: Message;
  readonly fromStep: number;
  readonly toStep: number;
}

export interface Sequence {
  /** In the order of sending. */
  readonly arrows: readonly Arrow[];
  /** The time of each step. */
  readonly stepNs: Float64Array;
}

export function matching({ list, focus }: Messages, filter: MessageFilter): number[] {
  const words = filter.text.toLowerCase().split(/\s+/).filter(Boolean);
  const allowed = filter.fate === 'dropped' ? ['cut', 'lost', 'down'] : [filter.fate];
  return (filter.onlyFocus ? focus : [...list.keys()]).filter((at) => {
    const { src, dest, type, fate, text } = list[at]!;
    return (
      (filter.participant === '' || filter.participant === src || filter.participant === dest) &&
      (filter.type === '' || filter.type === type) &&
      (filter.fate === '' || allowed.includes(fate)) &&
      words.every((word) => text.toLowerCase().includes(word))
    );
  });
}

/**
 * Assigns a step to each send and each arrival; they share one if nothing happens between them. Among simultaneous
 * events, a send comes as late as possible, so it follows the arrival that caused it.
 */
export function sequenceOf(list: readonly Message[], shown: readonly number[]): Sequence {
  const sends = shown.toSorted((a, b) => list[a]!.sentNs - list[b]!.sentNs || list[a]!.id - list[b]!.id);
  const arrows = new Map<number, Omit<Arrow, 'toStep'> & { toStep: number }>();
  const stepNs: number[] = [];
  for (const at of shown) {
    const { endNs } = list[at]!;
    while (arrows.size < sends.length && (!arrows.has(at) || list[sends[arrows.size]!]!.sentNs < endNs)) {
      const next = sends[arrows.size]!;
      arrows.set(next, { at: next, message: list[next]!, fromStep: stepNs.length, toStep: stepNs.length });
      stepNs.push(list[next]!.sentNs);
    }
    const arrow = arrows.get(at)!;
    if (arrow.fromStep < stepNs.length - 1) arrow.toStep = stepNs.push(endNs) - 1;
  }
  return { arrows: [...arrows.values()], stepNs: Float64Array.from(stepNs) };
}

/** The position of a time on the axis, where step `n` occupies `n` to `n + 1`. It lies before all steps at that time. */
export const positionOf = ({ stepNs }: Sequence, ns: number): number => lowerBound(stepNs, ns);

/** The lane of all clients, if they are folded. */
const clientsLane = 'all clients';

export const laneOf = (name: string, foldsClients: boolean): string =>
  foldsClients && isClientName(name) ? clientsLane : name;

const collator = new Intl.Collator('en', { numeric: true });
const rankOf = (name: string): number => (isClientName(name) || name === clientsLane ? 0 : isServiceName(name) ? 2 : 1);

/** Clients, then nodes, then services. */
export const inLaneOrder = (names: Iterable<string>): string[] =>
  [...new Set(names)].sort((a, b) => rankOf(a) - rankOf(b) || collator.compare(a, b));
