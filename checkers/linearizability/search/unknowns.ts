import type { Window } from './window.ts';

/**
 * The indeterminate operations, grouped by class. Within a class they are used in order of invocation (R5): an order
 * that uses a later one can use an earlier one instead.
 */
export class IndeterminateOps {
  readonly groupCount: number;
  /** By operation: its group, or -1 for a definite one. */
  readonly groupOf: Int32Array;
  private readonly members: readonly (readonly number[])[];
  /** By group: the first member that is not linearized. */
  private readonly heads: Int32Array;

  /** `twinsBy` replaces the classes, if operations of several have the same effect. */
  constructor({ ops, classOf, unknown }: Window, twinsBy?: (op: number) => string) {
    const groups = new Map<number | string, number>();
    const members: number[][] = [];
    this.groupOf = new Int32Array(unknown.length === 0 ? 0 : ops.length).fill(-1);
    for (const op of unknown) {
      const opClass = twinsBy?.(op) ?? classOf[op]!;
      const group = groups.get(opClass) ?? members.push([]) - 1;
      groups.set(opClass, group);
      this.groupOf[op] = group;
      members[group]!.push(op);
    }
    this.members = members;
    this.groupCount = members.length;
    this.heads = new Int32Array(members.length);
  }

  get bytes(): number {
    return 4 * this.groupOf.length + 64 * this.groupCount;
  }

  /** The member of a group to be used next, or -1. It may not have been invoked yet. */
  next(group: number): number {
    return this.members[group]![this.heads[group]!] ?? -1;
  }

  /** A representative of a group. All members have the same effect. */
  sample(group: number): number {
    return this.members[group]![0]!;
  }

  /** Marks `op`, the next member of its group, as used. */
  use(op: number): void {
    this.heads[this.groupOf[op]!]!++;
  }

  takeBack(op: number): void {
    this.heads[this.groupOf[op]!]!--;
  }
}
