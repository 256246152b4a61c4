import { LinkSet } from '../../../../environments/network/in-memory/link-set.ts';
import { randomFrom } from '../../../../support/random.ts';
import type { LatencyProfile } from './latency-profile.ts';
import { SimulatedLink } from './simulated-link.ts';
import type { Simulation } from './simulation.ts';

export interface SimulatedNetworkContext {
  readonly simulation: Simulation;
  readonly latencyProfile: LatencyProfile;
  readonly seed: number;
  /** Delivers a message to the named node, if it exists. */
  readonly deliver: (from: string, to: string, message: unknown) => void;
}

/** Links that behave like TCP connections. */
export class SimulatedNetwork extends LinkSet {
  constructor({ simulation, latencyProfile, seed, deliver }: SimulatedNetworkContext) {
    super(
      simulation,
      (from, to) =>
        new SimulatedLink({
          simulation,
          latency: latencyProfile.latency(from, to),
          deliver: (message) => deliver(from, to, message),
          random: (purpose) => randomFrom(seed, `${from}>${to} ${purpose}`),
        }),
    );
  }
}
