import type { NodeSpan } from '../../../diagnosis/node-span.ts';
import type { Band } from '../../data/bands.ts';
import type { Report } from '../../data/report.ts';

/** An interval during which a fault was active. */
export interface FaultBar {
  /** A node state or fault name, which determines the colour. */
  readonly what: string;
  readonly fromNs: number;
  readonly toNs: number;
  readonly text: string;
  /** Shown where `text` does not fit; by default `what`. */
  readonly label?: string | undefined;
  /** The vertical position among overlapping bars, from 0. */
  readonly level: number;
}

/** The faults of one node or, if the history does not identify nodes, one kind of fault. */
export interface FaultRow {
  readonly name: string;
  readonly isNode: boolean;
  readonly bars: readonly FaultBar[];
  readonly levels: number;
  readonly leaderIntervals: readonly { readonly fromNs: number; readonly toNs: number; readonly text: string }[];
}

export function faultRowsOf({ run, spans, bands }: Pick<Report, 'run' | 'spans' | 'bands'>): FaultRow[] {
  if (spans.length === 0) return faultsOf(bands);
  const names = new Set([...(run?.nodes ?? []), ...spans.map(({ node }) => node)]);
  return [...names].map((name) => {
    const own = spans.filter(({ node }) => node === name);
    const bars = own.filter(({ state }) => state !== 'leader').map(barOf);
    return {
      name,
      isNode: true,
      ...stackOverlapping(bars),
      leaderIntervals: own.filter(({ state }) => state === 'leader'),
    };
  });
}

const barOf = ({ state, label, fromNs, toNs, text }: NodeSpan): Omit<FaultBar, 'level'> => ({
  what: state,
  label,
  fromNs,
  toNs,
  text,
});

function faultsOf(bands: readonly Band[]): FaultRow[] {
  return [...new Set(bands.map(({ fault }) => fault))].map((name) => {
    const own = bands.filter(({ fault }) => fault === name);
    const bars = own.map(({ fault, startNs, endNs, detail, healed }) => ({
      what: fault,
      fromNs: startNs,
      toNs: endNs,
      text: `${fault} ${detail}${healed ? '' : ' (not healed)'}`,
    }));
    return { name, isNode: false, ...stackOverlapping(bars), leaderIntervals: [] };
  });
}

function stackOverlapping(bars: readonly Omit<FaultBar, 'level'>[]): Pick<FaultRow, 'bars' | 'levels'> {
  const freeAtNs: number[] = [];
  const placed = [...bars]
    .sort((a, b) => a.fromNs - b.fromNs)
    .map((bar): FaultBar => {
      const free = freeAtNs.findIndex((at) => at <= bar.fromNs);
      const level = free === -1 ? freeAtNs.length : free;
      freeAtNs[level] = bar.toNs;
      return { ...bar, level };
    });
  return { bars: placed, levels: Math.max(1, freeAtNs.length) };
}
