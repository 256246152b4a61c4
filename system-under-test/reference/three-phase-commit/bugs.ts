import type { PlantedBug } from '../../contract/planted-bug.ts';
import { plant as plantIn } from '../../kit/node/plant.ts';
import { majorityOf, rules, type ThreePhaseRules } from './rules.ts';

/**
 * A planted bug: replaces one rule of three-phase commit with a wrong one. Limitations of the protocol itself replace
 * none.
 */
interface Bug {
  readonly description: PlantedBug;
  readonly wrong: Partial<ThreePhaseRules>;
}

const partitionSplitsDecision: Bug = {
  description: {
    name: 'partition-splits-decision',
    isDocumented: true,
    defect: 'the network is partitioned during the precommit phase, and each side decides the transaction on its own',
    inspiredBy:
      'Skeen, Stonebraker, "A Formal Model of Crash Recovery in a Distributed System" (1983): no protocol lets both sides of a partition make progress',
    story:
      'One participant has received the precommit and the other has not. A partition separates them. The first commits because it is precommitted; the second aborts because it knows of no precommit.',
    replaces: 'nothing: the protocol is implemented as its author describes it',
    options: { mode: 'classic' },
    shownBy: 'history',
    caughtBy: { workload: 'bank', nemesis: 'partitioned-participant', checker: 'bank', nodes: 3 },
  },
  wrong: {},
};

const pauseSplitsDecision: Bug = {
  description: {
    name: 'pause-splits-decision',
    isDocumented: true,
    defect: 'a coordinator is paused, its participants abort without it, and it commits when it resumes',
    inspiredBy: 'Skeen, "Nonblocking Commit Protocols" (1981): a site that times out is assumed to have failed',
    story:
      'All participants have voted, and the coordinator is paused. They time out, find that none of them is precommitted, and abort. The coordinator resumes, finds all the votes, treats the silence that follows as failures, and reports a commit to its client.',
    replaces: 'nothing: the protocol is implemented as its author describes it',
    options: { mode: 'classic' },
    shownBy: 'history',
    caughtBy: {
      workload: 'append',
      nemesis: 'paused-coordinator',
      checker: 'list-append',
      nodes: 3,
      options: { 'in-doubt-timeout-ms': '500' },
    },
  },
  wrong: {},
};

const skipPrecommitAck: Bug = {
  description: {
    name: 'skip-precommit-ack',

    defect: 'a coordinator commits before enough participants have acknowledged the precommit',
    inspiredBy: 'Skeen, "A Quorum-Based Commit Protocol" (1982): a quorum must be precommitted first',
    story:
      'The coordinator and one participant are partitioned from the others, which have not received the precommit. The coordinator commits anyway. The others are a quorum and abort.',
    replaces: 'rule mayCommit',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'bank', nemesis: 'partitioned-participant', checker: 'bank', nodes: 3 },
  },
  wrong: { mayCommit: () => true },
};

const recoverDecidesAlone: Bug = {
  description: {
    name: 'recover-decides-alone',

    defect: 'a restarted participant decides a transaction based on whichever nodes happen to respond',
    inspiredBy:
      'Skeen, "Nonblocking Commit Protocols" (1981): a recovering site queries the others and never decides alone',
    story:
      'A transaction commits while one of its participants is down. Then the others crash. The first restarts before them, finds no node that knows of the commit, and aborts.',
    replaces: 'rule mayTerminate',
    options: { mode: 'classic' },
    shownBy: 'history',
    caughtBy: { workload: 'bank', nemesis: 'stale-participant-recovery', checker: 'bank', nodes: 3 },
  },
  wrong: { mayTerminate: () => true },
};

const precommitNotDurable: Bug = {
  description: {
    name: 'precommit-not-durable',

    defect: 'a participant keeps the precommit only in memory',
    inspiredBy: 'Skeen, "A Quorum-Based Commit Protocol" (1982): a precommitted participant never becomes preaborted',
    story:
      'All participants acknowledge the precommit, the coordinator commits, and all nodes crash. The participants that had not applied the commit restart, remember only their vote, and abort.',
    replaces: 'rule isNoted',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'bank', nemesis: 'stale-participant-recovery', checker: 'bank', nodes: 3 },
  },
  wrong: { isNoted: (state) => state !== 'precommitted' },
};

const terminationWithoutQuorum: Bug = {
  description: {
    name: 'termination-without-quorum',

    defect: 'a majority of the responding participants may decide a transaction',
    inspiredBy:
      'Skeen, "A Quorum-Based Commit Protocol" (1982): quorums count all participants, including unreachable ones',
    story:
      'The network is partitioned, and participants on both sides time out on the coordinator. On each side a majority of the responding participants agrees: one side commits and the other aborts.',
    replaces: 'rule quorums',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'bank', nemesis: 'partitioned-participant', checker: 'bank', nodes: 3 },
  },
  wrong: { quorums: (_, { answered }) => ({ commit: majorityOf(answered), abort: majorityOf(answered) }) },
};

/** The planted bugs of three-phase commit, and the known failures of the classic protocol. */
export const bugs: readonly Bug[] = [
  partitionSplitsDecision,
  pauseSplitsDecision,
  skipPrecommitAck,
  recoverDecidesAlone,
  precommitNotDurable,
  terminationWithoutQuorum,
];

export const plant = (names: readonly string[]): ThreePhaseRules => plantIn(names, { rules, bugs });
