import { equalJson, type Json } from '../../contract/json.ts';
import type { PlantedBug } from '../../contract/planted-bug.ts';
import { plant as plantIn } from '../../kit/node/plant.ts';
import { initialAcceptorState } from './acceptor.ts';
import { majorityOf, type PaxosRules, rules } from './rules.ts';

/** A planted bug: replaces one rule of Paxos with a wrong one. */
interface Bug {
  readonly description: PlantedBug;
  readonly wrong: Partial<PaxosRules>;
}

const ballotCollision: Bug = {
  description: {
    name: 'ballot-collision',
    defect: 'ballots are plain numbers, so two nodes can use the same one',
    inspiredBy: 'Paxos Made Simple 2.5: proposers choose their numbers from disjoint sets',
    story:
      'Two proposers start ballot 1 at the same time. Every acceptor treats the second prepare as a retry of the first and promises both. It then accepts both values, and each proposer counts a majority for its own.',
    replaces: 'rule nextBallot',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'write-once', nemesis: 'none', checker: 'linearizable', timeLimit: '8s' },
  },
  wrong: { nextBallot: (latestKnown) => ({ round: (latestKnown?.round ?? 0) + 1, node: '' }) },
};

const promiseToEarlierBallot: Bug = {
  description: {
    name: 'promise-to-earlier-ballot',
    defect: 'an acceptor promises every ballot, even one lower than its current promise',
    inspiredBy: 'Paxos Made Simple 2.2, phase 1: only a prepare request with a higher number gets a promise',
    story:
      "Ballot 2 has its promises, which report nothing accepted. Ballot 1 arrives late, is also promised, and gets its value chosen. Then ballot 2's value arrives and is chosen too.",
    replaces: 'rule mayPromise',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'write-once', nemesis: 'link', checker: 'linearizable' },
  },
  wrong: { mayPromise: () => true },
};

const acceptBelowPromise: Bug = {
  description: {
    name: 'accept-below-promise',
    defect: 'an acceptor accepts values from ballots lower than its promise',
    inspiredBy: 'Paxos Made Simple 2.2, P1a: a promise applies to accept requests, not only to later prepare requests',
    story:
      "Two proposers race. The higher ballot finds nothing accepted and gets its value chosen. The lower ballot's value, in flight all this time, then arrives and is chosen too.",
    replaces: 'rule mayAccept',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'write-once', nemesis: 'none', checker: 'linearizable', timeLimit: '8s' },
  },
  wrong: { mayAccept: () => true },
};

const ignoreAcceptedValue: Bug = {
  description: {
    name: 'ignore-accepted-value',
    defect: 'a proposer with a majority of promises proposes its own value, ignoring the values that they report',
    inspiredBy:
      'Paxos Made Simple 2.2, P2c: the most common misreading treats phase 1 as an election whose winner may propose anything',
    story:
      'A value is chosen and returned to a client. Some acceptors never received it, so the next proposer cannot see that it is chosen. Its promises report the value, but it proposes its own, which is chosen too.',
    replaces: 'rule valueToPropose',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'write-once', nemesis: 'none', checker: 'linearizable', timeLimit: '8s' },
  },
  wrong: { valueToPropose: (accepted, own) => own ?? rules.valueToPropose(accepted, own) },
};

const majorityOfResponders: Bug = {
  description: {
    name: 'majority-of-responders',
    defect: 'after a timeout, a proposer settles for a majority of the acceptors that responded',
    inspiredBy: 'Paxos Made Simple 2.2: two majorities intersect only if they are majorities of all acceptors',
    story:
      'The network is partitioned. Each side gets no responses from the other and soon has a majority of those that did respond. Each side chooses its own value.',
    replaces: 'rule isMajority',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'write-once', nemesis: 'partition', checker: 'linearizable' },
  },
  wrong: { isMajority: (count, { all, silent }) => count >= majorityOf(all - silent) },
};

export const learnByValue: Bug = {
  description: {
    name: 'learn-by-value',
    defect: 'a value counts as chosen once a majority holds it, even under different ballots',
    inspiredBy:
      'Paxos Made Simple 2.3: a value is chosen when a majority has accepted the same proposal, which is a value and a ballot',
    story:
      "n1 has accepted v in ballot 1, n3 w in ballot 2, and n2 v in ballot 3; all three proposers were preempted. A client reads from n1 and n2 and gets v. The next proposer's promises come from n1 and n3, where w has the higher ballot, so w is chosen.",
    replaces: 'rule chosenAmong',
    options: {},
    shownBy: 'history',
    // With short timeouts, proposers preempt each other more often and leave more accepted values behind.
    caughtBy: {
      workload: 'write-once',
      nemesis: 'link',
      checker: 'linearizable',
      nodes: 3,
      options: { 'timeout-ms': '50', 'backoff-ms': '1' },
    },
  },
  wrong: {
    chosenAmong(accepted, acceptors) {
      const holding = (value: Json) => accepted.filter((other) => equalJson(other.value, value)).length;
      return accepted.find(({ value }) => holding(value) >= majorityOf(acceptors))?.value;
    },
  },
};

const readWithoutWriteBack: Bug = {
  description: {
    name: 'read-without-write-back',
    defect: 'a get returns the latest value that any acceptor has accepted, even if it is not chosen',
    inspiredBy:
      'Attiya, Bar-Noy, Dolev, Sharing Memory Robustly (JACM 1995): a read writes back what it returns; CASSANDRA-12126',
    story:
      "A proposer gets its value accepted by n1 and crashes. A get finds that value on n1 and returns it. The next proposer's promises come from n2 and n3, which have accepted nothing, so a different value is chosen.",
    replaces: 'rule getMustPropose',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'write-once', nemesis: 'none', checker: 'linearizable', timeLimit: '8s' },
  },
  wrong: { getMustPropose: () => false },
};

const acceptorAmnesia: Bug = {
  description: {
    name: 'acceptor-amnesia',
    defect: 'an acceptor loses its promises and accepted values on restart',
    inspiredBy:
      'Chandra, Griesemer, Redstone, Paxos Made Live (PODC 2007), 5.1: a replica that lost its disk must not vote',
    story:
      "n1 and n2 accept a value, so it is chosen and returned to a client. n2 restarts. A later proposer's promises come only from n2 and n3, which report nothing accepted, so its own value is chosen.",
    replaces: 'rule restored',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'write-once', nemesis: 'kill', checker: 'linearizable' },
  },
  wrong: { restored: () => initialAcceptorState },
};

/** The planted bugs of paxos, one per rule. */
export const bugs: readonly Bug[] = [
  ballotCollision,
  promiseToEarlierBallot,
  acceptBelowPromise,
  ignoreAcceptedValue,
  majorityOfResponders,
  learnByValue,
  readWithoutWriteBack,
  acceptorAmnesia,
];

export const plant = (names: readonly string[], rules: PaxosRules): PaxosRules => plantIn(names, { rules, bugs });
