import type { NodeStatus } from './health.ts';
import type { Json } from './json.ts';
import type { Clock, Disk, World } from './world.ts';

/** A `World` extended with the controls that test hooks need and the measurements that the status reports. */
export interface HostWorld extends World {
  readonly clock: Clock & { jump(byMs: number): void; setRate(rate: number): void; reset(): void };
  readonly disk: Disk & { slowSync(delayMs: number): void; readonly syncMs: number; full: boolean };
}

/** Parameters for starting a node inside a host process. */
export interface Hosting {
  readonly id: string;
  readonly generation: number;
  readonly members: readonly string[];
  readonly cluster: string;
  readonly options: Readonly<Record<string, string>>;
  readonly bugs: readonly string[];
  readonly world: HostWorld;
  readonly log: (text: string) => void;
  /** Reports an unrecoverable error. Called at most once. */
  readonly fatal: (error: Error) => void;
  /** Called whenever the node reaches one of the system's milestones. */
  readonly reached: (milestone: string) => void;
}

/** An in-process node that handles requests as its HTTP server would. */
export interface HostedNode {
  /**
   * `path` has no query string. `take` is called at most once, possibly synchronously. Neither side mutates the bodies.
   */
  answer(
    request: { readonly method: string; readonly path: string; readonly cluster: string; readonly body: Json },
    take: (status: number, body: Json) => void,
  ): void;
  /** Stops all activity and output. */
  /** Reads the status without any effect on the node, for reports. */
  inspect?(): NodeStatus | undefined;
  stop(): void;
}

/** Runs a system's nodes on virtual time, with the same code as its real processes. */
export interface Simulation {
  /** Starts a node in a world that the caller provides. */
  host(hosting: Hosting): Promise<HostedNode>;
  /**
   * Hard-to-reach states that nodes report, as name and one-sentence description. A milestone that no seed reached
   * indicates a coverage gap.
   */
  readonly milestones: Readonly<Record<string, string>>;
}
