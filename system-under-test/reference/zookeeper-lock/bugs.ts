import type { PlantedBug } from '../../contract/planted-bug.ts';
import type { LockRules } from './rules.ts';

/** A planted bug: replaces one rule of the lock with a wrong one. */
interface Bug {
  readonly description: PlantedBug;
  readonly wrong: Partial<LockRules>;
}

export const createRetryOrphan: Bug = {
  description: {
    name: 'create-retry-orphan',
    defect: 'a client that gets no response to a create creates a second znode',
    inspiredBy: "the ZooKeeper recipes: a GUID in the znode's name lets the client find it again",
    story:
      'A client joins the queue, and its server crashes before responding. The client retries on another server and now has two znodes. It waits behind the first, as does every other client while its session lasts. The servers detect the second znode and stop.',
    replaces: 'rule ownNode',
    options: {},
    shownBy: 'state',
    caughtBy: { workload: 'lock', nemesis: 'kill', checker: 'nodes stayed up' },
  },
  wrong: { ownNode: () => undefined },
};

const sortByFullName: Bug = {
  description: {
    name: 'sort-by-full-name',
    defect: 'a client sorts the queue by full names, which start with the session ID',
    inspiredBy: 'the ZooKeeper recipes: the sequence number at the end of the name determines the order',
    story:
      'A client holds the lock. Another client, whose session ID sorts lower, joins the queue. It finds itself at the head and takes the lock too.',
    replaces: 'rule inOrder',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'lock', nemesis: 'none', checker: 'definite-hold' },
  },
  wrong: { inOrder: (nodes) => nodes.toSorted((a, b) => (a.name < b.name ? -1 : 1)) },
};

const predecessorGoneMeansMine: Bug = {
  description: {
    name: 'predecessor-gone-means-mine',
    defect: 'a client takes the lock as soon as the preceding znode is deleted',
    inspiredBy: 'the ZooKeeper recipes: after the watch fires, the client reads the queue again',
    story:
      'One client holds the lock, a second waits for it, and a third waits for the second. The second gives up, and the third concludes that it holds the lock.',
    replaces: 'rule readsQueueAgain',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'lock', nemesis: 'none', checker: 'definite-hold' },
  },
  wrong: { readsQueueAgain: () => false },
};

const watchAfterCheck: Bug = {
  description: {
    name: 'watch-after-check',
    defect: 'a watch is set even if its znode has already been deleted',
    inspiredBy: 'Hunt et al., ZooKeeper (USENIX ATC 2010), 2.1: a watch is set atomically with its read',
    story:
      'A client reads the queue, and the preceding znode is deleted. The client then sets its watch, which can never fire, so it never learns that it holds the lock. The servers detect such a watch and stop.',
    replaces: 'rule mayWatch',
    options: {},
    shownBy: 'state',
    caughtBy: { workload: 'lock', nemesis: 'none', checker: 'nodes stayed up' },
  },
  wrong: { mayWatch: () => true },
};

const ephemeralSurvives: Bug = {
  description: {
    name: 'ephemeral-survives',
    defect: "a session's ephemeral znodes stay in their queues when it expires",
    inspiredBy:
      'Hunt et al., ZooKeeper (USENIX ATC 2010), 2.1: ephemeral nodes are removed when their session terminates',
    story:
      'A client crashes with its znode in a queue. Its session expires, and nothing ever deletes the znode. All later clients wait behind it.',
    replaces: 'rule endWithSession',
    options: {},
    shownBy: 'progress',
    caughtBy: { workload: 'fenced-lock', nemesis: 'kill:leader', checker: 'makes progress' },
  },
  wrong: { endWithSession: () => false },
};

const followerExpiresSession: Bug = {
  description: {
    name: 'follower-expires-session',
    defect: 'each server decides by its own clock which sessions have expired when it lists a queue',
    inspiredBy: 'Hunt et al., ZooKeeper (USENIX ATC 2010), 4: the leader expires sessions, for all servers at once',
    story:
      "A follower's clock jumps forward, so it considers every session expired. A client lists the queue there, sees no znode before its own, and takes a lock that another client holds.",
    replaces: 'rule isShown',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'lock', nemesis: 'clock:jump', checker: 'definite-hold' },
  },
  wrong: { isShown: ({ lastActivityMs, nowMs, timeoutMs }) => nowMs - lastActivityMs < timeoutMs },
};

const sessionRevived: Bug = {
  description: {
    name: 'session-revived',
    defect: 'a client that returns after its session has expired resumes it',
    inspiredBy: 'Hunt et al., ZooKeeper (USENIX ATC 2010), 2.1: an expired session is never resumed',
    story:
      'A lock holder is silent for too long. Its session expires, and the next client gets the lock. The first client returns, is accepted, and believes that it still holds the lock.',
    replaces: 'rule mayRevive',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'lock', nemesis: 'none', checker: 'definite-hold' },
  },
  wrong: { mayRevive: () => true },
};

const seqCounterReset: Bug = {
  description: {
    name: 'seq-counter-reset',
    defect: "a new leader resets a queue's sequence counter to the number of its znodes",
    inspiredBy: 'the ZooKeeper documentation: the sequence number is a monotonic counter of the parent znode',
    story:
      'Znodes 17 and 18 are in a queue when the leader crashes. The next client gets number 2, is at the head of the queue, and takes the lock that number 17 holds.',
    replaces: 'rule counterOfNewLeader',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'lock', nemesis: 'kill:leader', checker: 'definite-hold' },
  },
  wrong: { counterOfNewLeader: (_, nodes) => nodes },
};

/** The planted bugs of zookeeper-lock, one per rule. */
export const bugs: readonly Bug[] = [
  createRetryOrphan,
  sortByFullName,
  predecessorGoneMeansMine,
  watchAfterCheck,
  ephemeralSurvives,
  followerExpiresSession,
  sessionRevived,
  seqCounterReset,
];
