const seedModulus = 2 ** 31;

/** Each incarnation of a node gets its own seed. Reusing one would repeat the same election timeouts. */
export const nodeSeed = (runSeed: number, index: number, incarnation: number): number =>
  ((runSeed % seedModulus) + 7919 * index + 104_729 * incarnation) % seedModulus;
