import type { NamedEvent } from '../../../checkers/history/history.ts';
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import { type FaultWindow, faultWindows } from '../../schedule/fault-windows.ts';
import { noteOf } from '../../schedule/notes.ts';
import { replayedEvidence, replayedFault } from '../../schedule/replayed-faults.ts';
import type { FaultRecord, SkippedFault } from '../../store/run-record.ts';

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

/**
 * The faults that a run must prove, and when each was active. Replays and runs whose harness was killed have no fault
 * records, so their faults are derived from the nemesis events in the history.
 */
export function claimsOf(
  { nemesis, faults, nodes, skippedFaults = [] }: RequestedFaults,
  notes: readonly NamedEvent[],
  endNs: number,
): FaultClaims {
  const windows = faultWindows(notes, nodes, endNs);
  const isClaimed = (fault: string): boolean => !skippedFaults.some(({ name }) => name === fault);
  const claimed = faults.filter(({ name }) => isClaimed(name));
  if (faults.length > 0) return { faults: claimed, windows, skippedFaults };
  const names = nemesis === 'all' ? noted(notes) : namesIn(nemesis).filter(isClaimed);
  if (!notes.some(isPlayed)) return { faults: names.map((name) => countedOf(name, notes)), windows, skippedFaults };
  const played = names.map((name) => ({ name, ...replayedFault(name, notes, nodes) }));
  return {
    faults: played.map(({ name, injections }) => ({ name, injections, proven: 0, played: true })),
    windows: played.flatMap(({ windows }) => windows),
  };
}

const isPlayed = (event: NamedEvent): boolean => noteOf(event)?.noted.evidence?.what === replayedEvidence;

const namesIn = (nemesis: string): string[] =>
  splitFaults(nemesis)
    .map(faultNameIn)
    .filter((name) => name !== '' && name !== 'none');

/** `all` means every fault that was injected; if there was none, `all` itself stays unproven. */
function noted(notes: readonly NamedEvent[]): readonly string[] {
  if (notes.some(isPlayed)) return ['all'];
  const names = notes.flatMap((event) => {
    const note = noteOf(event);
    return note?.noted.evidence === undefined ? [] : [note.name];
  });
  return names.length === 0 ? ['all'] : [...new Set(names)];
}

function countedOf(name: string, notes: readonly NamedEvent[]): ClaimedFault {
  const measured = notes.flatMap((event) => {
    const note = noteOf(event);
    return note?.name === name && note.begins && note.noted.evidence !== undefined ? [note.noted.evidence] : [];
  });
  return {
    name,
    injections: measured.length,
    proven: measured.filter(({ proven }) => proven).length,
    unmeasurable: measured.filter(({ unmeasurable }) => unmeasurable).length,
  };
}
