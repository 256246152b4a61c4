/** How a run on local processes gets its network, and gives up namespaces for a system that needs the machine's own. */

import type { Network } from '../config/request.ts';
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
  readonly obstacle?: string | undefined;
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

/** Watches one attempt at a run, and aborts it if its nodes behave differently in namespaces. */
export class NamespaceWatch implements NamespaceTrial {
  readonly obstacle: string | undefined;
  /** For the attempt. */
  readonly signal: AbortSignal;
  readonly #unfit = new AbortController();
  #differenceNs = Infinity;
  isChosen = false;

  constructor(obstacle: string | undefined, signal: AbortSignal) {
    this.obstacle = obstacle;
    this.signal = AbortSignal.any([signal, this.#unfit.signal]);
  }

  readonly onChosen = (): void => {
    this.isChosen = true;
  };

  readonly onDifference = (what: string, atNs: number): void => {
    this.#differenceNs = Math.min(this.#differenceNs, atNs);
    this.#unfit.abort(what);
  };

  /** Why the attempt must be repeated on proxies. Undefined if it stands. */
  obstacleAfter({ hasStarted, violation }: AttemptReview): string | undefined {
    const { aborted: hasDiffered, reason } = this.#unfit.signal;
    // A difference cannot have caused an earlier violation.
    const fits = hasStarted && (!hasDiffered || (violation?.atNs ?? Infinity) + detectionNs < this.#differenceNs);
    if (!this.isChosen || fits) return undefined;
    const cause = hasDiffered ? String(reason) : 'the nodes did not start in namespaces';
    return violation === undefined ? cause : `${cause}, which may explain this there: ${violation.headline}`;
  }
}
