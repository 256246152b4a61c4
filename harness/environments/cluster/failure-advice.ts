/** A run never changes its network or its tracer by itself, so a failure that they could explain names the setting. */
import { setting } from '../../support/settings.ts';
import type { UsedNetwork } from './network-choice.ts';
import { type MaybeTraced, tracerAdvice, withoutTracer } from './tracing.ts';

/** See `RunningCluster`. */
export interface FailedCluster extends MaybeTraced {
  readonly network?: UsedNetwork | undefined;
  infrastructureError?(): string | undefined;
}

/** By the convention of shells, which `nsenter` follows. */
const commandNotFound = /exit code 12[67]\b/;

/** `message` describes a failed start, or an infrastructure error. */
export function withAdvice(message: string, cluster: FailedCluster, { hasTimedOut = false } = {}): string {
  const advice = adviceFor(cluster, hasTimedOut).filter((sentence) => sentence !== undefined);
  return advice.length === 0 ? message : [message.replace(/\.$/, ''), ...advice].join('. ');
}

function adviceFor(cluster: FailedCluster, hasTimedOut: boolean): (string | undefined)[] {
  if (cluster.tracer?.()?.obstacle !== undefined) return [`To run without the tracer, set ${withoutTracer}`];
  const lacksProgram = cluster.crashes?.().some(({ how }) => commandNotFound.test(how));
  if (lacksProgram || cluster.infrastructureError?.() !== undefined) return [];
  const ofNetwork = cluster.network?.mayNeedSharing
    ? `Each node had its own network namespace. If they need one shared network, use ${setting('network', 'proxies')}`
    : undefined;
  return [tracerAdvice(cluster, hasTimedOut), ofNetwork];
}
