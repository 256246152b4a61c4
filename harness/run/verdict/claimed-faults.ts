import type { NamedEvent } from '../../../checkers/history/history.ts';
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import type { FaultRecord, SkippedFault } from '../../store/run-record.ts';
import { type FaultWindow, faultWindows } from '../../store/schedule/fault-windows.ts';
import { isPlayed } from '../../store/schedule/notes.ts';
import { replayedFault } from '../../store/schedule/replayed-faults.ts';

/** A requested fault, with how often it was injected and proven to take effect. */
export interface ClaimedFault extends Pick<FaultRecord, 'name' | 'injections' | 'proven' | 'unmeasurable'> {
  readonly evidence?: FaultRecord['evidence'];
  /** Set in a replay, whose misses are incidents. */
  readonly played?: true;
}

export interface FaultClaims {
  readonly faults: readonly ClaimedFault[];
  readonly windows: readonly FaultWindow[];
  readonly skippedFaults?: readonly SkippedFault[];
}

/** The requested faults and the run's own record of them. */
export interface RequestedFaults {
  readonly nemesis: string;
  readonly nodes: readonly string[];
  readonly faults: readonly ClaimedFault[];
  readonly skippedFaults?: readonly SkippedFault[];
}

/** The faults that a run must prove, and when each was active. A replay has no fault records, but only its notes. */
export function claimsOf(
  { nemesis, faults, nodes, skippedFaults = [] }: RequestedFaults,
  notes: readonly NamedEvent[],
  endNs: number,
): FaultClaims {
  const windows = faultWindows(notes, nodes, endNs);
  const isClaimed = (fault: string): boolean => !skippedFaults.some(({ name }) => name === fault);
  const claimed = faults.filter(({ name }) => isClaimed(name));
  if (faults.length > 0) return { faults: claimed, windows, skippedFaults };
  const names = splitFaults(nemesis)
    .map(faultNameIn)
    .filter((name) => name !== '' && name !== 'none' && isClaimed(name));
  if (!notes.some(isPlayed))
    return { faults: names.map((name) => ({ name, injections: 0, proven: 0 })), windows, skippedFaults };
  const played = names.map((name) => ({ name, ...replayedFault(name, notes, nodes) }));
  return {
    faults: played.map(({ name, injections }) => ({ name, injections, proven: 0, played: true })),
    windows: played.flatMap(({ windows }) => windows),
  };
}
