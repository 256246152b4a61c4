/**
 * An invariant of the core was violated. The node must stop, since continuing could break a guarantee already given.
 */
export class BrokenInvariant extends Error {
  override readonly name = 'BrokenInvariant';
}

/**
 * The message states the rule of the protocol, then the values that break it. It is built only on failure, since the
 * checks run on every event in production too.
 *
 * An assertion must also hold under every planted bug, or be phrased through a rule that the bug replaces. Otherwise
 * the node stops before a client sees the bug, and no checker is tested by it.
 */
export function assert(holds: boolean, message: () => string): asserts holds {
  if (!holds) throw new BrokenInvariant(message());
}
