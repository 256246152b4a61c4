/** A probe shows that the harness's instrument works. The injection counts only if it also hit the system. */
import type { HitCheck, Miss } from './cluster.ts';
import { type Evidence, type Stage, unmeasurable, unproven } from './fault.ts';

const pollIntervalMs = 100;

/** Never rejects, and neither does the check: an observation that fails confirms nothing. */
export async function startObserving(observation: Promise<HitCheck>): Promise<HitCheck> {
  try {
    const check = await observation;
    return () => check().catch(failedObservation);
  } catch (error) {
    return async () => failedObservation(error as Error);
  }
}

const failedObservation = ({ message }: Error): Miss => ({
  kind: 'unconfirmed',
  what: `the nodes could not be observed: ${message}`,
  remedy: 'repeat the run; faultline doctor shows which faults work on this host',
});

/** Waits until the system meets the fault, at most until `untilMs`. */
export async function confirmHit(
  evidence: Evidence,
  check: HitCheck,
  { time, signal }: Stage,
  untilMs: number,
): Promise<Evidence> {
  if (!evidence.proven) return unlessBypassed(evidence, check);
  for (;;) {
    const miss = await check();
    if (miss === undefined) return evidence;
    const isLastCheck = signal.aborted || time.nowMs() + pollIntervalMs >= untilMs;
    if (miss.kind === 'bypassed' || isLastCheck) return missed(evidence, miss);
    await time.sleep(pollIntervalMs, signal);
  }
}

export async function unlessBypassed(evidence: Evidence, check: HitCheck): Promise<Evidence> {
  const miss = await check();
  return miss?.kind === 'bypassed' ? missed(evidence, miss) : evidence;
}

export function missed({ measured }: Evidence, { what, ...miss }: Miss): Evidence {
  return { ...(miss.kind === 'bypassed' ? unproven(what, measured) : unmeasurable(what, measured)), miss };
}

/** For an injection that was meant for the leader, and hit a random node. */
export const missedLeader = (evidence: Evidence): Evidence =>
  missed(evidence, {
    kind: 'inapplicable',
    what: 'no node reports being the leader, so it hit random nodes',
    remedy: "add 'leads' to the 'status' of the system or of a role, or name a node or role as the target",
  });

/** A bypass that was found late may have existed all along, so it also withdraws the proof of the other injections. */
export function refutedBy(bypass: Evidence | undefined, evidence: Evidence): Evidence {
  return bypass !== undefined && evidence.proven ? { ...bypass, measured: evidence.measured } : evidence;
}
