/** Parses the arguments of faults on links, as in `link:delay:app-db:500ms`. */
import type { Fault } from '../fault.ts';
import { type LinkScope, type NodeGroups, parseLinkScope } from './link-scope.ts';

export interface ArgumentSyntax {
  /** For error messages. */
  readonly examples: string;
  /** Returns undefined if the arguments are invalid. */
  parse(args: readonly string[], groups: NodeGroups): Fault | undefined;
}

/** True if every argument was recognised as one of the parts. */
export const accountsFor = (args: readonly string[], parts: readonly unknown[]): boolean =>
  parts.filter((part) => part !== undefined).length === args.length;

export const scopeIn = (args: readonly string[], groups: NodeGroups): LinkScope | undefined =>
  args.map((arg) => parseLinkScope(arg, groups)).find((scope) => scope !== undefined);
