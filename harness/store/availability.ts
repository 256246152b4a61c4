/** When a system served its clients, as stored in `verdict.json`. Times are nanoseconds since the start of the run. */
import { z } from 'zod';

/** A time in which clients tried and nothing of one kind succeeded, although the system had the nodes that it needs. */
const outage = z.object({
  fromNs: z.number(),
  toNs: z.number(),
  /** The nodes that were healthy and connected when it began. */
  healthy: z.array(z.string()),
  /** The number of attempts that failed or got no response. */
  unsuccessful: z.number(),
  /** The fault or the load ended before a success, so the outage might have lasted longer. */
  isOpen: z.literal(true).exactOptional(),
});

const faultAvailability = z.object({
  /** `none` for the time without a fault. */
  fault: z.string(),
  /** For how long the system had the nodes that it needs while the fault was active. */
  healthyMs: z.number(),
  /** The longest outage of `write` and of `read`, or of `operation` if the workload does not distinguish them. */
  outages: z.record(z.string(), outage),
  /** The longest time from healing until every node served again. Absent if clients had no time to show it. */
  recovery: z.object({ ms: z.number(), isOpen: z.literal(true).exactOptional() }).exactOptional(),
  /** Absent for a system without a leader. */
  leaderChanges: z.number().exactOptional(),
});

export const availabilitySchema = z.object({
  /** The number of nodes that serve clients. */
  nodes: z.number(),
  /** The declared bound on an outage. */
  withinMs: z.number().exactOptional(),
  faults: z.array(faultAvailability),
  /** The successful operations that started and completed while a fault was proven active. */
  okDuringFaults: z.number(),
  /** How long after the load every node reported that it had recovered. Absent without faults, or if one never did. */
  recoveryMs: z.number().exactOptional(),
  /** For these, see `Observations`. */
  lateRecoveryMs: z.number().exactOptional(),
  convergenceMs: z.number().exactOptional(),
  leaderChanges: z.number().exactOptional(),
});

export type Outage = z.infer<typeof outage>;
export type FaultAvailability = z.infer<typeof faultAvailability>;
export type Availability = z.infer<typeof availabilitySchema>;

/** For a system that recovered or converged only after a long wait. */
export function latenessNotes({
  lateRecoveryMs,
  convergenceMs,
}: Readonly<Partial<Record<'lateRecoveryMs' | 'convergenceMs', number | undefined>>>): string[] {
  const seconds = (ms: number): number => Math.round(ms / 1000);
  return [
    ...(lateRecoveryMs ? [`the system needed ${seconds(lateRecoveryMs)} s to recover from a fault`] : []),
    ...(convergenceMs ? [`the replicas needed ${seconds(convergenceMs)} s to converge`] : []),
  ];
}
