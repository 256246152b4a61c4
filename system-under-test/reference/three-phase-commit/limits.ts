import type { KnownLimit } from '../../contract/known-limit.ts';

/** What the classic protocol does not guarantee. */
export const knownLimits: readonly KnownLimit[] = [
  {
    why: 'A silent node is assumed to have crashed. If the network is partitioned or slow, or a node is paused, each side decides the transaction, and their decisions may differ.',
    source:
      'Dale Skeen, "Nonblocking Commit Protocols" (1981), and Skeen and Stonebraker, "A Formal Model of Crash Recovery in a Distributed System" (1983)',
    faults: ['partition', 'pause', 'link', 'partitioned-participant', 'paused-coordinator'],
    options: { mode: 'classic' },
  },
];
