import type { NamedEvent } from '../../../checkers/history/history.ts';
import { hasQuorum, lossOf } from '../../../nemesis/quorum.ts';
import { injectionsOf } from './notes.ts';

/** An interval during which a fault was known to be active. */
export interface FaultWindow {
  readonly fault: string;
  readonly fromNs: number;
  readonly toNs: number;
  /** Whether the fault left a majority that could serve clients. */
  readonly servable: boolean;
}

/**
 * Derives fault windows from the nemesis notes. A window lasts from the measurement that proved the fault
 * (`<fault>-start` with evidence) to the start of its heal (`<fault>-stop` without evidence). Injections of one fault
 * never overlap. One that a harness crash left open lasts to the end.
 */
export function faultWindows(notes: readonly NamedEvent[], nodes: readonly string[], endNs: number): FaultWindow[] {
  return injectionsOf(notes).flatMap(({ fault, provenNs, healingNs, target }) => {
    if (provenNs === undefined) return [];
    return [{ fault, fromNs: provenNs, toNs: healingNs ?? endNs, servable: hasQuorum(nodes, lossOf(fault, target)) }];
  });
}
