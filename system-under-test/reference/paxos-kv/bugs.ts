import { emptyAcceptorRecord } from '../../kit/consensus/multi-paxos/journal.ts';
import type { MultiPaxosRules } from '../../kit/consensus/multi-paxos/rules.ts';
import * as service from '../../kit/service/bug.ts';

type Bug = service.Bug<MultiPaxosRules>;

/**
 * Plants wrong rules in Multi-Paxos and disables its assertions, as many release builds do. Otherwise the first node to
 * see a violated invariant would stop, and no client would see a wrong result.
 */
const wrongRules = (wrong: Partial<MultiPaxosRules>): Bug['plant'] =>
  service.wrongCoreRules({ mayLead: () => true, mayProposeOther: () => true, ...wrong });

const ballotCollision: Bug = {
  description: {
    name: 'ballot-collision',
    defect: 'ballots are plain numbers, so two nodes can use the same one',
    inspiredBy: 'Paxos Made Simple 2.5: proposers choose their numbers from disjoint sets',
    story:
      'Two nodes time out on their leader at once and start the same next ballot. Every acceptor treats the second prepare as a retry of the first and promises both. Both lead, and get different entries chosen for the same slots.',
    replaces: 'paxos rule nextBallot',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'two-candidates', checker: 'set-full', nodes: 3, timeLimit: '40s' },
  },
  plant: wrongRules({ nextBallot: (latestKnown) => latestKnown + 1 }),
};

const promiseAfterTrim: Bug = {
  description: {
    name: 'promise-after-trim',
    defect: 'an acceptor promises even if some of the requested slots are compacted into a snapshot',
    inspiredBy:
      'Chandra, Griesemer, Redstone, Paxos Made Live (PODC 2007), 5: a truncated log no longer shows what was chosen',
    story:
      'A node is down while entries are chosen and compacted into snapshots. It returns, collects promises that report no entries for those slots, and fills them with no-ops. Acknowledged writes are missing from its state.',
    replaces: 'paxos rule canReport',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'register',
      nemesis: 'lagging-candidate',
      checker: 'linearizable',
      options: { 'snapshot-entries': '10' },
    },
  },
  plant: wrongRules({ canReport: () => true }),
};

const ignoreAcceptedValue: Bug = {
  description: {
    name: 'ignore-accepted-value',
    defect: 'a new leader fills all unknown slots with no-ops, ignoring the entries reported in the promises',
    inspiredBy:
      'Paxos Made Simple 2.2, P2c: the most common misreading treats phase 1 as an election whose winner may propose anything',
    story:
      'A leader gets an entry chosen, responds to the client, and crashes before the other nodes learn that it was chosen. Their promises report the entry, but the next leader proposes a no-op for that slot, and the write is lost.',
    replaces: 'paxos rule entryToPropose',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'lagging-candidate', checker: 'set-full' },
  },
  plant: wrongRules({ entryToPropose: () => undefined }),
};

const acceptBelowPromise: Bug = {
  description: {
    name: 'accept-below-promise',
    defect: 'an acceptor accepts entries from ballots lower than its promise',
    inspiredBy: 'Paxos Made Simple 2.2, P1a: a promise applies to accept requests, not only to later prepare requests',
    story:
      'A leader is partitioned, and another one is elected. When the first returns, the acceptors accept its entries too, so both leaders count majorities for the same slots.',
    replaces: 'paxos rule mayAccept',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'register', nemesis: 'unaware-leader', checker: 'linearizable', nodes: 3 },
  },
  plant: wrongRules({ mayAccept: () => true }),
};

const majorityOfResponders: Bug = {
  description: {
    name: 'majority-of-responders',
    defect: 'after a timeout, a node settles for a majority of the nodes that responded',
    inspiredBy: 'Paxos Made Simple 2.2: two majorities intersect only if they are majorities of all acceptors',
    story:
      'The network is partitioned. The minority side gets no other responses and soon has a majority of those that did respond. Each side has a leader and acknowledges writes that the other side never sees.',
    replaces: 'paxos rule quorum',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'register', nemesis: 'partition', checker: 'linearizable' },
  },
  plant: wrongRules({ quorum: (_members, responding) => Math.floor(responding / 2) + 1 }),
};

export const learnByValue: Bug = {
  description: {
    name: 'learn-by-value',
    defect: 'acceptances of an entry in earlier ballots count towards the current ballot',
    inspiredBy:
      'Paxos Made Simple 2.3: an entry is chosen when a majority has accepted the same proposal, which is an entry and a ballot',
    story:
      "Only n1 and n2 have accepted an entry. n1 is re-elected by n2 and n3 and resends the entry. n3 writes it first; with the two earlier acceptances n1 counts three of five and applies it. n2 and n3 crash. n5 has a different entry for that slot, from an intermediate ballot. It is elected by n2 and n4 and gets that entry chosen, so n1's state diverges from that of all other nodes.",
    replaces: 'paxos rule countsFor',
    options: {},
    // Few entries ever conflict, and their writes are indeterminate, so the history does not show the bug.
    shownBy: 'state',
    caughtBy: { workload: 'set', nemesis: 'mixed-ballot-majority', checker: 'replicas agree' },
  },
  plant: wrongRules({ countsFor: ({ entry }, proposed) => entry.term === proposed.entry.term }),
};

const learnFromEarlierBallot: Bug = {
  description: {
    name: 'learn-from-earlier-ballot',
    defect: 'a follower that learns that a slot is decided applies its local entry, even one from an earlier ballot',
    inspiredBy:
      'Paxos Made Simple 2.3: a learner must find out what a majority has accepted; one acceptor does not know',
    story:
      'A leader is partitioned with an entry that only it has accepted. Its successor gets a different entry chosen for that slot. The old leader returns, learns that the slot is decided, and applies its own entry.',
    replaces: 'paxos rule mayLearn',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'returning-leader', checker: 'set-full', nodes: 3 },
  },
  plant: wrongRules({ mayLearn: () => true }),
};

const gapSkipApply: Bug = {
  description: {
    name: 'gap-skip-apply',
    defect: 'entries are applied as soon as they are chosen, even if an earlier slot is undecided',
    inspiredBy:
      'Paxos Made Simple 3: a leader may have a later command chosen while an earlier one is not, but it cannot be executed yet',
    story:
      'The followers are down when the leader proposes a write. They return and accept the next write, which is thereby chosen. The leader applies both and responds to both clients. It is then partitioned before the followers have stored the first write; its successor finds that slot empty and fills it.',
    replaces: 'paxos rule chosenUpTo',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'set',
      nemesis: 'log-gap',
      checker: 'set-full',
      nodes: 3,
      options: { 'heartbeat-ms': '100' },
    },
  },
  plant: wrongRules({ chosenUpTo: ({ lastChosen }) => lastChosen }),
};

const readWithoutWriteBack: Bug = {
  description: {
    name: 'read-without-write-back',
    defect: 'a new leader treats the entries in the promises as chosen and serves them without proposing them again',
    inspiredBy:
      'Attiya, Bar-Noy, Dolev, Sharing Memory Robustly (JACM 1995): a read writes back what it returns; CASSANDRA-12126',
    story:
      'An entry has reached one node when its leader is partitioned. That node is elected, applies the entry, and is partitioned in turn. The other nodes never received the entry and choose a different one for its slot.',
    replaces: 'paxos rule mustProposeAgain',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'short-lived-leader', checker: 'set-full', nodes: 3 },
  },
  plant: wrongRules({ mustProposeAgain: () => false }),
};

const acceptorAmnesia: Bug = {
  description: {
    name: 'acceptor-amnesia',
    defect: 'an acceptor loses its promises and accepted entries on restart',
    inspiredBy:
      'Chandra, Griesemer, Redstone, Paxos Made Live (PODC 2007), 5.1: a replica that lost its disk must not vote',
    story:
      "n1 and n2 accept an entry, so it is chosen and acknowledged. n2 restarts. The next leader's promises come only from n2 and n3, which report nothing accepted, so it fills the slot with its own entry.",
    replaces: 'paxos rule restored',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'kill', checker: 'set-full' },
  },
  plant: wrongRules({ restored: () => emptyAcceptorRecord }),
};

/** The planted bugs of paxos-kv, one per rule. */
export const bugs: readonly Bug[] = [
  ballotCollision,
  promiseAfterTrim,
  ignoreAcceptedValue,
  acceptBelowPromise,
  majorityOfResponders,
  learnByValue,
  learnFromEarlierBallot,
  gapSkipApply,
  readWithoutWriteBack,
  acceptorAmnesia,
];
