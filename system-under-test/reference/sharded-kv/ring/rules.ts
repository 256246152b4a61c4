/** Pure functions that place a member's tokens and map a key to a token. */
export interface RingRules {
  /** The string that is hashed for a member's token with this index. */
  readonly tokenName: (member: string, index: number) => string;
  readonly inOrder: (tokens: readonly Token[]) => readonly Token[];
  /** The index of the token that owns a point; undefined if there is none. */
  readonly tokenAt: (tokens: readonly Token[], point: bigint) => number | undefined;
  /** Returns true if a token clockwise of a key adds its member as another replica. */
  readonly countsAsReplica: (member: string, chosen: readonly string[]) => boolean;
}

/** A point on the ring: an unsigned 64-bit integer. */
export interface Token {
  readonly point: bigint;
  readonly member: string;
}

const byName = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

export const ringRules: RingRules = {
  /** Each token has its own position, so that many small ranges even out (Dynamo, SOSP 2007, 4.2). */
  tokenName: (member, index) => `${member}#${index}`,

  /** Numeric order. Equal tokens are ordered by member name, so that all nodes agree. */
  inOrder: (tokens) =>
    tokens.toSorted((a, b) => (a.point < b.point ? -1 : a.point > b.point ? 1 : byName(a.member, b.member))),

  /** The first token clockwise, wrapping around after the last (Karger et al., STOC 1997). */
  tokenAt(tokens, point) {
    let from = 0;
    let to = tokens.length;
    while (from < to) {
      const middle = (from + to) >>> 1;
      if (tokens[middle]!.point < point) from = middle + 1;
      else to = middle;
    }
    return from === tokens.length ? 0 : from;
  },

  /** Another token of an already chosen member adds no replica (Dynamo, 4.3). */
  countsAsReplica: (member, chosen) => !chosen.includes(member),
};
