import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { withParts } from '../../../nemesis/parse-nemesis.ts';
import type { TrialResult } from '../../store/trial-result.ts';

/** What a search knows about the timing of its system. */
export interface Pace {
  /** The trial at normal speed, or at the speed that the user has set. */
  readonly base: TrialResult;
  /** The trial at the speed that the search has chosen. */
  readonly fast?: TrialResult;
  /** Why it has chosen none. */
  readonly whyNotFaster?: string;
}

/** The setting for everything that follows this trial. */
export const networkOf = ({ whyProxies }: TrialResult): { network?: 'proxies' } =>
  whyProxies === undefined ? {} : { network: 'proxies' };

/** The wanted size of a trial's cluster. */
export const trialNodes = 3;

/** Whether the fault, or a part of it, would miss the system. */
export const isBlind = (fault: string, blind: readonly { readonly name: string }[]): boolean =>
  withParts(fault).some((part) => blind.some(({ name }) => name === faultNameIn(part)));

/** For the clients, the harness, and the nodes' work for them. */
const usualLoadCores = 0.5;
/** In a walk, each node starts about this often. */
const startsPerMinute = 4;
/** Runs rarely peak together. */
const overcommit = 1.5;

/** The most runs that the machine can carry at once. */
export function maxRunsAt({ base, fast = base }: Pace): number {
  const { speed, cores, idleCores = 0, loadCores = 0, startCpuMs = 0 } = fast;
  const busyCores = loadCores + (startsPerMinute * startCpuMs) / 60_000;
  // Nodes on fast clocks do not slow down on a busy machine, but miss their timeouts. So their CPU time is reserved.
  const ofTimers = speed === 1 ? Infinity : cores / (idleCores + usualLoadCores);
  return Math.max(1, Math.floor(Math.min(ofTimers, (overcommit * cores) / busyCores)));
}
