/** How a run on local processes gets its network, and gives up namespaces for a system that needs the machine's own. */

import type { Network } from '../config/request.ts';
import { EnvironmentError } from '../support/errors.ts';
import { nsPerSecond } from '../support/time.ts';

export interface NetworkRequest {
  /** Undefined lets the environment choose. */
  readonly name?: Network | undefined;
  /** Proxies will do on a machine without namespaces. */
  readonly isOptional?: boolean;
  /** The environment chooses namespaces only if it can report that they do not fit. */
  readonly trial?: NamespaceTrial | undefined;
}

export interface NamespaceTrial {
  /** Why they did not fit in an earlier attempt. */
  readonly obstacle?: string;
  onChosen(): void;
  /** The nodes have done something that would work, or mean something else, on the machine's own network. */
  onDifference(what: string, atNs: number): void;
}

export interface UsedNetwork {
  readonly name: Network;
  /** Why the environment has not chosen namespaces. */
  readonly why?: string | undefined;
}

const summaries: Readonly<Record<Network, string>> = {
  namespaces: 'each node is a host, and partitions drop packets',
  proxies: 'partitions stall connections',
  direct: 'links get no faults',
};

export const describeNetwork = ({ name, why }: UsedNetwork): string =>
  why === undefined ? `${name}: ${summaries[name]}` : `${name}, because ${why}`;

/** What an attempt in namespaces has shown. */
export interface AttemptReview {
  readonly hasStarted: boolean;
  readonly violation?: { readonly headline: string; readonly atNs: number } | undefined;
}

/** Some differences are found by polling. */
const detectionNs = nsPerSecond;

/**
 * Nothing shows beforehand whether a system works in namespaces. If it does not start there, or shows a difference, the
 * attempt is aborted and repeated on proxies.
 */
export async function repeatOnProxies<Result>(
  attempt: (trial: NamespaceTrial, signal: AbortSignal) => Promise<Result>,
  review: (result: Result) => AttemptReview,
  signal: AbortSignal,
): Promise<Result> {
  const unfit = new AbortController();
  let isChosen = false;
  let differenceNs = Infinity;
  const trial: NamespaceTrial = {
    onChosen: () => {
      isChosen = true;
    },
    onDifference: (what, atNs) => {
      differenceNs = Math.min(differenceNs, atNs);
      unfit.abort(what);
    },
  };
  const first = attempt(trial, AbortSignal.any([signal, unfit.signal]));
  const { hasStarted, violation } = await first.then(
    review,
    (error: unknown): AttemptReview => ({ hasStarted: !(error instanceof EnvironmentError) }),
  );
  // A difference cannot have caused an earlier violation.
  const fits = hasStarted && (!unfit.signal.aborted || (violation?.atNs ?? Infinity) + detectionNs < differenceNs);
  if (!isChosen || signal.aborted || fits) return first;
  const cause = unfit.signal.aborted ? String(unfit.signal.reason) : 'the nodes did not start in namespaces';
  const obstacle = violation === undefined ? cause : `${cause}, which may explain this there: ${violation.headline}`;
  return attempt({ ...trial, obstacle }, signal);
}
