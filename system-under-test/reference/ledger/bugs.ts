import type { PlantedBug } from '../../contract/planted-bug.ts';
import { rules as consensusRules, type VrRules } from '../../kit/consensus/vr/rules.ts';
import type { LedgerRules } from './rules.ts';

/** A planted bug: replaces one rule of the ledger with a wrong one. */
interface Bug {
  readonly description: PlantedBug;
  readonly wrong: Partial<LedgerRules>;
}

/**
 * Wrong consensus rules with the assertions disabled. Otherwise a node would stop before any client saw a wrong result.
 */
const withoutAssertions = (wrong: Partial<VrRules>): VrRules => ({
  ...consensusRules,
  mayLead: () => true,
  mayGiveWay: () => true,
  mayContinue: () => true,
  ...wrong,
});

const hashOmitsField: Bug = {
  description: {
    name: 'hash-omits-field',
    defect: 'the block hash does not cover the Merkle root of the transactions',
    inspiredBy: 'RFC 6962, 2.1: a signed tree head covers the root',
    story:
      "An attacker changes an amount and the Merkle root on n2's disk. The block hash is unchanged, so its votes remain valid, and n2 serves the forged amount.",
    replaces: 'rule hashedFields',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'ledger', nemesis: 'disk:forge', checker: 'one-chain', timeLimit: '10s' },
  },
  wrong: {
    hashedFields: ({ height, previous, proposer, timestampMs }) => [height, previous, proposer, timestampMs],
  },
};

const noVerifyOnLoad: Bug = {
  description: {
    name: 'no-verify-on-load',
    defect: 'a node does not verify the blocks that it loads from disk',
    inspiredBy:
      'Tendermint 0.10.2, whose write-ahead log was only partly read back (jepsen.io/analyses/tendermint-0-10-2)',
    story: "A bit flips in a block on n2's disk. n2 restarts and serves a different amount than the other nodes.",
    replaces: 'rule isSound',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'ledger', nemesis: 'disk:rot', checker: 'one-chain', timeLimit: '10s' },
  },
  wrong: {
    isSound: () => true,
  },
};

const noCertificateCheck: Bug = {
  description: {
    name: 'no-certificate-check',
    defect: 'a node accepts any chain with consistent hashes, without checking the votes',
    inspiredBy: 'a hash chain reveals tampering only to a reader that knows its latest hash',
    story:
      "An attacker changes an amount on n2's disk and recomputes the hashes of that block and all later ones. The links are consistent again, and n2 serves a different history.",
    replaces: 'rule isSound',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'ledger', nemesis: 'disk:forge', checker: 'one-chain', timeLimit: '20s' },
  },
  wrong: {
    isSound: ({ rootMatches, hashMatches, linkMatches }) => rootMatches && hashMatches && linkMatches,
    mayContradict: () => true,
  },
};

const oddLeafDuplication: Bug = {
  description: {
    name: 'odd-leaf-duplication',
    defect: 'an unpaired hash in the Merkle tree is paired with itself',
    inspiredBy:
      'Bitcoin, CVE-2012-2459: a block and the same block with its last transactions duplicated have the same hash',
    story:
      "An attacker duplicates the last transaction of a block on n2's disk. The root is unchanged, so the votes remain valid, and n2 serves the transaction twice.",
    replaces: 'rule withoutPartner',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'ledger', nemesis: 'disk:forge', checker: 'one-chain', timeLimit: '10s' },
  },
  wrong: {
    withoutPartner: (hash) => [hash, hash],
  },
};

const forkOnPartition: Bug = {
  description: {
    name: 'fork-on-partition',
    defect: 'any set of reachable nodes counts as a quorum, for consensus and for certifying blocks',
    inspiredBy: 'the fork of Bitcoin in March 2013 (BIP 50); a longest chain is final only after some time',
    story:
      'The network is partitioned. Both sides create blocks at the same heights and acknowledge their transactions. When the partition heals, the blocks of one side are discarded.',
    replaces: 'rule isMajority, and vr rules mayChangeView and committed',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'ledger', nemesis: 'partition', checker: 'one-chain', timeLimit: '10s' },
  },
  wrong: {
    isMajority: () => true,
    mayContradict: () => true,
    consensus: withoutAssertions({ mayChangeView: () => true, committed: (positions) => positions[0]! }),
  },
};

const nondeterministicValidation: Bug = {
  description: {
    name: 'nondeterministic-validation',
    defect: "a node rejects a block's transactions if its timestamp disagrees with the local clock",
    inspiredBy: "BIP 50: a block's validity depended on a limit in each node's database",
    story:
      "n2's clock is behind. A block appears to come from the future, so n2 skips its transactions. From then on n2's balances differ from those of the other nodes.",
    replaces: 'rule isValid',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'ledger', nemesis: 'clock:jump', checker: 'one-chain', timeLimit: '10s' },
  },
  wrong: {
    isValid: ({ amount }, balance, { blockMs, ownMs }) => amount <= balance && Math.abs(blockMs - ownMs) < 1000,
    mayContradict: () => true,
  },
};

const doubleVoteAfterRestart: Bug = {
  description: {
    name: 'double-vote-after-restart',
    defect: 'nodes lose their view numbers in a crash',
    inspiredBy: 'Viewstamped Replication Revisited (2012), 4.2; every consensus protocol needs durable votes',
    story:
      "All nodes restart and count views from zero. An old primary's unacknowledged log tail wins over blocks that were already in the chain.",
    replaces: 'vr rule restoredPosition',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'ledger',
      nemesis: 'longer-tail',
      checker: 'one-chain',
      nodes: 3,
      options: { 'block-ms': '3' },
    },
  },
  wrong: {
    mayContradict: () => true,
    consensus: withoutAssertions({ restoredPosition: (onDisk) => ({ ...onDisk, view: 0, normalView: 0 }) }),
  },
};

const duplicateTxAccepted: Bug = {
  description: {
    name: 'duplicate-tx-accepted',
    defect: 'a resubmitted transaction is executed again',
    inspiredBy: 'transaction replay, which ledgers prevent with an index of transaction IDs',
    story:
      'A client gets no response to its payment of 5 and resubmits it. Both copies are in the chain, and 10 is debited.',
    replaces: 'rule isRepeated',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'ledger', nemesis: 'none', checker: 'one-chain', timeLimit: '5s' },
  },
  wrong: {
    isRepeated: () => false,
  },
};

const readerAheadOfCommit: Bug = {
  description: {
    name: 'reader-ahead-of-commit',
    defect: 'a leader exposes the block that it is still proposing',
    inspiredBy:
      'Radix DLT, whose archive showed transactions that were never committed (jepsen.io/analyses/radix-dlt-1.0-beta.35.1)',
    story:
      'n1 proposes block 7, serves it to clients, and is partitioned before the other nodes receive it. The next leader creates a different block 7.',
    replaces: 'rule visible',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'ledger', nemesis: 'partition:leader-alone', checker: 'one-chain', timeLimit: '10s' },
  },
  wrong: {
    visible: (certified, proposed) =>
      proposed !== undefined && certified.at(-1)?.height === proposed.height - 1 ? [...certified, proposed] : certified,
  },
};

/** The planted bugs of the ledger. */
export const bugs: readonly Bug[] = [
  hashOmitsField,
  noVerifyOnLoad,
  noCertificateCheck,
  oddLeafDuplication,
  forkOnPartition,
  nondeterministicValidation,
  doubleVoteAfterRestart,
  duplicateTxAccepted,
  readerAheadOfCommit,
];
