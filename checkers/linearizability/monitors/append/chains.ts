import { INITIAL, type Operations } from './operations.ts';
import { type Group, type Parse, Parser } from './parse.ts';

/** A write and the appends that reads returned on top of it, in their order. */
export interface Chain {
  readonly write: number;
  readonly links: Link[];
}

export interface Link {
  readonly append: number;
  readonly group: Group;
  /** The first read to return with this append. */
  readonly seenBy: Observation;
  /** The number of appends in the chain up to and including this one. */
  readonly depth: number;
  /** The operations whose returns rule out the other appends of the same value. */
  readonly witnesses: readonly number[];
}

/** A read that returned the write of a chain and its first `depth` appends. */
export interface Observation {
  readonly read: number;
  readonly chain: Chain;
  readonly depth: number;
  /** The operations whose returns rule out the other writes that the value could start with. */
  readonly witnesses: readonly number[];
}

/** A read whose value fits no chain. */
export type Misfit =
  | { readonly kind: 'unwritten'; readonly read: number; readonly from: number }
  | { readonly kind: 'future'; readonly seen: Observation; readonly update: number; readonly witnesses: Group }
  | { readonly kind: 'repeated'; readonly seen: Observation; readonly group: Group; readonly witnesses: Group }
  | { readonly kind: 'reapplied'; readonly link: Link; readonly other: Link }
  | { readonly kind: 'diverged'; readonly seen: Observation; readonly parse: Parse; readonly link: Link };

interface Start {
  readonly write: number;
  readonly parse: Parse;
}

/**
 * Determines which write and which appends each read returned. If several operations have the same value, real time
 * must leave only one of them, so every linearization agrees with the result.
 */
export class Chains {
  /** In order of return, up to the first read that is ambiguous or a misfit. */
  readonly observations: Observation[] = [];
  readonly linkOf = new Map<number, Link>();
  readonly operations: Operations;
  private readonly byWrite = new Map<number, Chain>();
  private readonly parser: Parser;

  constructor(operations: Operations, checkpoint: () => void) {
    this.operations = operations;
    this.parser = new Parser(operations, checkpoint);
  }

  /** Reads must be added in order of return, and none after one that was not `added`. */
  add(read: number): 'added' | 'ambiguous' | Misfit {
    const { operations } = this;
    const parses = this.parser.parse(operations.value(read));
    if (parses === undefined) return 'ambiguous';
    if (parses.all.length === 0) return { kind: 'unwritten', read, from: parses.longestPrefix };
    const witnesses: number[] = [];
    const start = this.startOf(read, parses.all, witnesses);
    if (start === undefined) return 'ambiguous';
    const { write, parse } = start;
    const chain = this.byWrite.get(write) ?? { write, links: [] };
    this.byWrite.set(write, chain);
    const seen = { read, chain, depth: parse.appends.length, witnesses };
    if (operations.precedes(read, write)) return { kind: 'future', seen, update: write, witnesses: [] };
    for (let at = 0; at < seen.depth; at++) {
      const link = chain.links[at];
      if (link?.group === parse.appends[at]) continue;
      if (link !== undefined) return { kind: 'diverged', seen, parse, link };
      const result = this.extend(seen, parse.appends[at]!);
      if (result !== 'added') return result;
    }
    this.observations.push(seen);
    return 'added';
  }

  /** If real time rules out every start, the read is illegal, and the most plausible start is returned to show it. */
  private startOf(read: number, parses: readonly Parse[], witnesses: number[]): Start | undefined {
    const { operations } = this;
    const first = { write: parses[0]!.writes[0]!, parse: parses[0]! };
    if (parses.length === 1 && first.parse.writes.length === 1) return first;
    const lastWrite = operations.lastWrite[read]!;
    let possible: Start | undefined;
    let overwritten: Start | undefined;
    for (const parse of parses) {
      if (parse.appends.some((group) => operations.precedes(read, group[0]!))) continue;
      for (const write of parse.writes) {
        if (operations.precedes(read, write)) break;
        if (operations.precedes(write, lastWrite)) {
          witnesses.push(write, lastWrite);
          if (write >= (overwritten?.write ?? INITIAL)) overwritten = { write, parse };
        } else if (possible === undefined) possible = { write, parse };
        else return undefined;
      }
    }
    return possible ?? overwritten ?? first;
  }

  /** Adds one of a group's appends to the end of the chain that a read returned. */
  private extend(seen: Observation, group: Group): 'added' | 'ambiguous' | Misfit {
    const { operations } = this;
    const { chain, read } = seen;
    const witnesses = new Set(group.length > 1 ? [read, ...seen.witnesses] : []);
    const possible: number[] = [];
    let overwritten: number | undefined;
    let isRepeated = false;
    for (const append of group) {
      if (operations.precedes(read, append)) break;
      const link = this.linkOf.get(append);
      if (link?.seenBy.chain === chain) {
        isRepeated = true;
        for (const witness of link.witnesses) witnesses.add(witness);
      } else if (group.length > 1 && operations.precedes(append, chain.write)) {
        overwritten = append;
        witnesses.add(append);
      } else possible.push(append);
    }
    if (possible.length > 1) {
      // The first one is next in the chain if it comes after the write and before the others.
      const next = possible[0]!;
      if (!operations.precedes(chain.write, next) || !operations.precedes(next, possible[1]!)) return 'ambiguous';
      witnesses.add(chain.write).add(next);
    }
    if (possible.length === 0 && isRepeated) return { kind: 'repeated', seen, group, witnesses: [...witnesses] };
    const append = possible[0] ?? overwritten;
    if (append === undefined) return { kind: 'future', seen, update: group[0]!, witnesses: [...witnesses] };
    const link = { append, group, seenBy: seen, depth: chain.links.length + 1, witnesses: [...witnesses] };
    const other = this.linkOf.get(append);
    if (other !== undefined) return { kind: 'reapplied', link, other };
    chain.links.push(link);
    this.linkOf.set(append, link);
    return 'added';
  }
}
