import type { PlantedBug } from '../../contract/planted-bug.ts';
import type { BalancerRules } from './rules.ts';

/** A planted bug: replaces one rule of the balancer with a wrong one. */
interface Bug {
  readonly description: PlantedBug;
  readonly wrong: Partial<BalancerRules>;
}

const stalePlanOverwrite: Bug = {
  description: {
    name: 'stale-plan-overwrite',
    defect: 'a plan that arrives late replaces a newer one',
    inspiredBy: 'outages in which a delayed process applied an old plan over the current one',
    story:
      'n3 is paused and removed from the plan (the list of backends in service). It resumes without knowing the new plan and broadcasts the old one. The other nodes adopt it.',
    replaces: 'rule isNewer',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'calls', nemesis: 'pause', checker: 'calls', timeLimit: '10s' },
  },
  wrong: { isNewer: (plan, current) => plan.epoch !== current.epoch },
};

const retryPostOnTimeout: Bug = {
  description: {
    name: 'retry-post-on-timeout',
    defect: 'a call that timed out is retried on another backend',
    inspiredBy: 'HTTP clients and proxies that retry a POST after a timeout',
    story:
      'n2 is paused when it receives a call. The balancer times out and retries on n4, which executes the call. n2 resumes and executes it too.',
    replaces: 'rule mayRepeat',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'calls', nemesis: 'pause', checker: 'calls', timeLimit: '10s' },
  },
  wrong: { mayRepeat: () => true },
};

const replyCrosstalk: Bug = {
  description: {
    name: 'reply-crosstalk',
    defect: 'any response on a connection is treated as the response to its latest call',
    inspiredBy: 'connection pools that reuse a connection after a timeout, while a response is still in flight',
    story:
      'n2 is paused when it receives a call. The balancer times out and sends the next call over the same connection. n2 resumes and responds to the first call; the second client gets that response.',
    replaces: 'rule isAnswerTo',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'calls', nemesis: 'pause', checker: 'calls', timeLimit: '10s' },
  },
  wrong: { isAnswerTo: () => true },
};

const drainDropsInflight: Bug = {
  description: {
    name: 'drain-drops-inflight',
    defect: 'a backend that is taken out of service refuses its in-flight calls',
    inspiredBy: 'servers that drop their connections when they are drained',
    story:
      'An operator drains n2 while it is executing a call. n2 refuses the call, so the balancer retries on n3. But n2 could no longer cancel the call, so it runs twice.',
    replaces: 'rule cutOff',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'calls',
      nemesis: 'admin',
      checker: 'calls',
      timeLimit: '10s',
      options: { 'work-ms': '100' },
    },
  },
  wrong: { cutOff: (inFlight) => inFlight },
};

const ejectEverything: Bug = {
  description: {
    name: 'eject-everything',
    defect: 'there is no limit on how many unresponsive backends are ejected',
    inspiredBy: 'load balancers without a panic threshold, which sends calls to all backends when too few seem healthy',
    story:
      'An operator has drained n2, the leader. All links between nodes are cut briefly. When they heal, n2 considers the other nodes dead and ejects them. No backend is left.',
    replaces: 'rule mayEject',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'calls', nemesis: 'link,admin', checker: 'calls', timeLimit: '20s' },
  },
  wrong: { mayEject: () => true },
};

const retryStorm: Bug = {
  description: {
    name: 'retry-storm',
    defect: 'a refused call is retried on every backend, without a retry budget',
    inspiredBy: 'outages in which retries kept a system overloaded long after the original cause was gone',
    story:
      'n3 crashes, which overloads n1 and n2. Each call that one of them refuses is retried on the other, which is just as busy: the more they refuse, the more requests they receive.',
    replaces: 'rule mayAfford',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'calls',
      nemesis: 'kill',
      checker: 'calls',
      nodes: 3,
      timeLimit: '10s',
      options: { capacity: '1', 'work-ms': '100' },
    },
  },
  wrong: { mayAfford: () => true },
};

const neverReadmit: Bug = {
  description: {
    name: 'never-readmit',
    defect: 'after a timeout, a backend gets one probe call and no further calls until it responds to the probe',
    inspiredBy: 'circuit breakers that stay half-open indefinitely when their probe is lost',
    story:
      'The link from n1 to n3 is cut. n1 probes n3 with one more call, which is also lost. The link heals, but n1 still waits for the response and never sends n3 another call.',
    replaces: 'rule getsTurn',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'calls', nemesis: 'link', checker: 'calls', nodes: 3, timeLimit: '20s' },
  },
  wrong: { getsTurn: (passedOver, unansweredCalls) => passedOver >= 2 && unansweredCalls < 2 },
};

const negativeWeight: Bug = {
  description: {
    name: 'negative-weight',
    defect: 'latencies are measured on the wall clock, and can be negative',
    inspiredBy: 'an outage at a leap second, when servers were selected by negative latencies',
    story:
      "n1's clock is set back while n2 executes a call for it, so the measured latency is negative. Relative to n2, every other backend now has a negative cost, so n1 sends all calls to the same backend.",
    replaces: 'rule nowMs',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'calls',
      nemesis: 'clock',
      checker: 'calls',
      nodes: 3,
      timeLimit: '20s',
      options: { 'work-ms': '100' },
    },
  },
  wrong: { nowMs: (clock) => clock.wallMs() },
};

const healthCheckLies: Bug = {
  description: {
    name: 'health-check-lies',
    defect: 'a backend reports itself healthy whenever it is running, even if it is unreachable',
    inspiredBy: 'health endpoints that only show that the process is running',
    story:
      'n3 can no longer receive messages but keeps reporting that it is healthy. It stays in the plan, and calls sent to it never get a response.',
    replaces: 'rule isAble',
    options: {},
    shownBy: 'progress',
    caughtBy: { workload: 'calls', nemesis: 'none', checker: 'makes progress', timeLimit: '5s' },
  },
  wrong: { isAble: () => true },
};

/** The planted bugs of the balancer, one per rule. */
export const bugs: readonly Bug[] = [
  stalePlanOverwrite,
  retryPostOnTimeout,
  replyCrosstalk,
  drainDropsInflight,
  ejectEverything,
  retryStorm,
  neverReadmit,
  negativeWeight,
  healthCheckLies,
];
