/** The outages that bear on a verdict. */
import type { Availability, Outage } from '../../store/availability.ts';
import type { Observations } from '../../store/observations.ts';
import type { RunRecord } from '../../store/run-record.ts';
import { nsPerMs, nsPerSecond } from '../../support/time.ts';
import { noFault } from './measure.ts';
import { lengthOf } from './periods.ts';

/** Fewer attempts do not show that the system was unable to serve. */
export const minAttempts = 3;
/** Requests keep failing if this many do, and this share of them. */
export const minFailures = 10;
export const minFailingShare = 1 / 20;
/** The actions of one fault may lie this far apart. */
const minOutageNs = 200 * nsPerMs;
/** A spontaneous election or a pause for garbage collection is shorter. */
export const unexplainedNs = 3 * nsPerSecond;
const minHangNs = 10 * nsPerSecond;

export interface NamedOutage extends Outage {
  /** `write`, `read` or `operation`. */
  readonly kind: string;
  readonly fault: string;
  /** The number of nodes that serve clients. */
  readonly nodes: number;
}

/** Requests that hang make few attempts. */
export const isEvident = (outage: Outage): boolean =>
  lengthOf(outage) >= (outage.unsuccessful >= minAttempts ? minOutageNs : minHangNs);

/** The longest first. */
const outagesIn = ({ faults, nodes }: Availability): NamedOutage[] =>
  faults
    .flatMap(({ fault, outages }) => Object.entries(outages).map(([kind, one]) => ({ ...one, kind, fault, nodes })))
    .filter(isEvident)
    .sort(byLength);

/** Writes come first, unless reads were out for a second longer. */
const byLength = (a: NamedOutage, b: NamedOutage): number => weightOf(b) - weightOf(a);
const weightOf = (outage: NamedOutage): number => lengthOf(outage) - (outage.kind === 'read' ? nsPerSecond : 0);

/** An outage that lasted until this fault ended. */
export const openOutageIn = (availability: Availability | undefined, name: string): NamedOutage | undefined =>
  availability && outagesIn(availability).find(({ fault, isOpen }) => fault === name && isOpen);

/** A fault ends soon after the main workload is served, so a companion's keys may not have had the time to fail over. */
const companionFailoverMs = 20_000;

/** For how long a correct system may serve nothing after a fault begins, as far as the run knows. */
export function usualOutageMsOf(run: RunRecord, { isVirtualTime, guarantees }: Observations): number {
  // The declaration applies only to an outage that would be suspect.
  if (guarantees.allowDoubts?.includes('outage')) return 0;
  const { failoverMs = 0, speed = 1, isCompanion } = run;
  return Math.max(failoverMs, isCompanion && !isVirtualTime ? companionFailoverMs / speed : 0);
}

/** For an outage that lasted until its fault or the load ended. */
export const isNotablyLong = (open: Outage, usualMs = 0): boolean =>
  lengthOf(open) >= Math.max(unexplainedNs, usualMs * nsPerMs);

/** `no write succeeded for 15.0 s during 'kill', although 2 of 3 nodes were healthy`. */
export function describeOutage(outage: NamedOutage): string {
  const { kind, fault, healthy, nodes } = outage;
  const when = fault === noFault ? 'without a fault' : `during '${fault}'`;
  const who = healthy.length === 1 ? `${healthy[0]} was` : `${healthy.length} of ${nodes} nodes were`;
  return `no ${kind} succeeded for ${(lengthOf(outage) / nsPerSecond).toFixed(1)} s ${when}, although ${who} healthy`;
}
