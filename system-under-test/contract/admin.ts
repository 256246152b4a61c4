import type { OperatorContext } from './operator.ts';

/** An administrative command for a running system, such as adding a store, moving data or changing a weight. */
export interface AdminCommand {
  /** One-line description for listings. */
  readonly summary: string;
  /** A smaller cluster always rejects it. */
  readonly minNodes?: number;
  /** For an action of a system definition: the nodes that it may run on (by default, all) and its time limit on each. */
  readonly userDefined?: { readonly nodes: readonly string[] | undefined; readonly timeoutMs: number };
  /**
   * Runs the command and, once it has completed, resolves to a description of what it did. `choice`, from 0 to 1,
   * selects deterministically among the currently possible actions. Throws if the system rejects the command.
   */
  perform(context: OperatorContext, choice: number): Promise<string>;
}
