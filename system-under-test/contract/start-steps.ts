/** The steps that form a cluster, that follow every start of a node, and that repair a node after faults. */

import type { StartedNode } from './endpoint.ts';
import type { Json } from './json.ts';
import type { OperatorContext } from './operator.ts';

export interface StepContext {
  on(node: string): OperatorContext;
  /** The steps that earlier attempts completed. They are not repeated, because a step such as an init works only once. */
  readonly completed: Set<string>;
}

/** The harness calls each of these again until it succeeds. `nodes` are those of the cluster, or of the role. */
export interface StartSteps {
  /** Forms the cluster after the nodes have started and before it is ready. */
  bootstrap?(nodes: readonly StartedNode[], context: StepContext): Promise<void>;
  /** Runs after every start of a node. After its first start, it follows `bootstrap`. */
  afterStart?: NodeSteps;
  /** Runs for each node once the faults are healed. */
  repair?: NodeSteps;
}

/** What only some environments offer to a step. */
export type StepFeature = 'command' | 'inContainer' | 'addresses';

export interface NodeSteps {
  (node: string, nodes: readonly StartedNode[], context: StepContext): Promise<void>;
  /** `place` is that of the step in the system's definition. */
  readonly needs?: readonly { readonly feature: StepFeature; readonly place: string }[];
}

/** The values that the steps of a run have saved. A client process has its own system, which needs a copy. */
export interface SavedSecrets {
  readonly saved: Readonly<Record<string, Json>>;
  save(secrets: Readonly<Record<string, Json>>): void;
}

/** A step's definition is wrong, so another attempt would only delay or hide the reason. */
export class StepMistake extends Error {}
