/** Evidence of duplication and reordering: the arrival order of volleys of numbered probes. */

import { capabilityOf } from '../capability.ts';
import type { LinkQualities } from '../cluster.ts';
import { defined } from '../defined.ts';
import { type Evidence, proven, type Stage, unmeasurable, unproven } from '../fault.ts';
import { type LinkTarget, linksOf } from './link-target.ts';

const probesPerVolley = 20;
/** One volley of 20 probes over one link misses a 10% defect one time in eight, so send several. */
const maxVolleys = 4;

interface VolleyCounts {
  readonly arrived: number;
  /** Probes that arrived a second time. */
  readonly copies: number;
  /** Probes that arrived after one that was sent later. */
  readonly overtaken: number;
}

export async function verifyByVolleys(stage: Stage, target: LinkTarget, shape: () => Promise<void>): Promise<Evidence> {
  const capability = capabilityOf(stage.cluster, 'linkQualities');
  const before = await volley(capability, target);
  await shape();
  let after = await volley(capability, target);
  for (let more = 1; more < maxVolleys && !showsDefect(target, after) && !stage.signal.aborted; more++) {
    after = sum(after, await volley(capability, target));
  }
  const measured = { before: { ...before }, after: { ...after } };
  const what = describeCounts(after);
  if (after.arrived === 0) return unmeasurable('no probe over the degraded links arrived in time', measured);
  if (showsDefect(target, before)) return unmeasurable(`${what}, as before the fault`, measured);
  return showsDefect(target, after) ? proven(what, measured) : unproven(`${what}: not as requested`, measured);
}

export async function verifyHealByVolleys(capability: LinkQualities, target: LinkTarget): Promise<Evidence> {
  const seen = await volley(capability, target);
  const measured = { ...seen };
  if (seen.arrived === 0) return unmeasurable('no probe over the links arrived in time', measured);
  return showsDefect(target, seen)
    ? unproven(`still ${describeCounts(seen)}`, measured)
    : proven(describeCounts(seen), measured);
}

async function volley(capability: LinkQualities, target: LinkTarget): Promise<VolleyCounts> {
  const send = defined(capability.volley, 'links that duplicate or reorder support volleys');
  const arrivals = await send.call(capability, linksOf(target), probesPerVolley);
  return arrivals.map(countArrivals).reduce(sum, nothing);
}

const nothing: VolleyCounts = { arrived: 0, copies: 0, overtaken: 0 };

function countArrivals(numbers: readonly number[]): VolleyCounts {
  const known = new Set<number>();
  let highest = 0;
  let overtaken = 0;
  for (const number of numbers) {
    if (number < highest && !known.has(number)) overtaken++;
    known.add(number);
    highest = Math.max(highest, number);
  }
  return { arrived: numbers.length, copies: numbers.length - known.size, overtaken };
}

const sum = (a: VolleyCounts, b: VolleyCounts): VolleyCounts => ({
  arrived: a.arrived + b.arrived,
  copies: a.copies + b.copies,
  overtaken: a.overtaken + b.overtaken,
});

const showsDefect = ({ defect }: LinkTarget, { copies, overtaken }: VolleyCounts): boolean =>
  defect === 'duplicate' ? copies > 0 : overtaken > 0;

const describeCounts = ({ arrived, copies, overtaken }: VolleyCounts): string =>
  `${copies} duplicated and ${overtaken} reordered among ${arrived} probes`;
