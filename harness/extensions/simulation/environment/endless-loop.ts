/** An endless loop is detected by a limit in real time, so one run alone does not prove it. */
import type { Crash } from '../../../environments/cluster/environment.ts';
import { seconds } from '../../../support/format.ts';
import { endlessLoop, retryStalled } from '../simulator/core/stalled.ts';

export const loopAmong = (crashes: readonly Crash[]): Crash | undefined =>
  crashes.find(({ how }) => how === endlessLoop);

/** Repeats an attempt that has an endless loop, once. See `RunOptions.earlierLoop`. */
export async function repeatingLoop<Result extends { readonly crashes: readonly Crash[] }>(
  attempt: (earlierLoop: Crash | undefined) => Promise<Result>,
  signal: AbortSignal | undefined,
): Promise<Result> {
  const first = await retryStalled(() => attempt(undefined));
  const loop = loopAmong(first.crashes);
  return loop === undefined || signal?.aborted ? first : retryStalled(() => attempt(loop));
}

/** Describes a run's endless loop, unless the earlier attempt had it on the same node at the same virtual time. */
export function unconfirmedLoop(crashes: readonly Crash[], earlier: Crash | undefined): string | undefined {
  const loop = loopAmong(crashes);
  if (loop === undefined || (loop.node === earlier?.node && loop.atNs === earlier.atNs)) return undefined;
  const place = ({ node, atNs }: Crash): string => `on ${node} at ${seconds(atNs)}`;
  const other = earlier === undefined ? 'the run was not repeated' : `in another run of the seed ${place(earlier)}`;
  return `a callback exceeded its time limit ${place(loop)}, but ${other}; if it is only slow, raise FAULTLINE_CALLBACK_TIMEOUT`;
}
