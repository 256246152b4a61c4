import type { PlantedBug } from '../../contract/planted-bug.ts';
import { type IdRules, rules } from './rules.ts';

/** A planted bug: replaces one rule of the generator with a wrong one. */
interface Bug {
  readonly description: PlantedBug;
  readonly wrong: Partial<IdRules>;
}

const clockBackwardDuplicates: Bug = {
  description: {
    name: 'clock-backward-duplicates',
    defect: 'IDs are generated from the current clock reading, even if the clock went backwards',
    inspiredBy: 'bwmarrin/snowflake, issue 20',
    story:
      'n1 issues ID 0 of a millisecond. Its clock is set back by a second, and a second later n1 issues the same ID.',
    replaces: 'rule next',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'unique-ids', nemesis: 'clock:jump', checker: 'unique-ids' },
  },
  wrong: {
    next(range, nowMs) {
      const sequence = nowMs === range.lastMs ? range.sequence + 1 : 0;
      return { range: { ...range, lastMs: nowMs, sequence }, isNew: true };
    },
  },
};

const sequenceResetBeforeCheck: Bug = {
  description: {
    name: 'sequence-reset-before-check',
    defect: 'the sequence is reset before the check for a clock that went backwards',
    inspiredBy: 'twitter-archive/snowflake, issue 6',
    story:
      'n1 issues IDs 0 to 3 of a millisecond. Its clock goes back slightly, so a request is refused, but the sequence has been reset to 0. When the clock reaches that millisecond again, n1 issues ID 1 a second time.',
    replaces: 'rule next',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'unique-ids',
      nemesis: 'clock:strobe',
      checker: 'unique-ids',
      options: { 'ids-per-ms': '4096' },
    },
  },
  wrong: {
    next(range, nowMs, maxSequence) {
      const reset = nowMs === range.lastMs ? range : { ...range, sequence: 0 };
      return nowMs < range.lastMs ? { range: reset, isNew: false } : rules.next(reset, nowMs, maxSequence);
    },
  },
};

const sequenceOverflowWraps: Bug = {
  description: {
    name: 'sequence-overflow-wraps',
    defect: "the sequence wraps around when a millisecond's IDs are exhausted",
    inspiredBy: 'masking the sequence without waiting, the usual mistake in ports of Snowflake',
    story:
      'A worker has one ID per millisecond. A second client requests one in the same millisecond and gets the same ID.',
    replaces: 'rule next',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'unique-ids', nemesis: 'none', checker: 'unique-ids', options: { 'ids-per-ms': '1' } },
  },
  wrong: {
    next(range, nowMs, maxSequence) {
      const isUsedUp = nowMs === range.lastMs && range.sequence === maxSequence;
      return isUsedUp ? { range: { ...range, sequence: 0 }, isNew: true } : rules.next(range, nowMs, maxSequence);
    },
  },
};

const restartForgetsLast: Bug = {
  description: {
    name: 'restart-forgets-last',
    defect: 'a node has a fixed worker ID and resumes from its current clock reading after a restart',
    inspiredBy: 'hazelcast/hazelcast, issue 17975',
    story:
      'n1 issues IDs and is killed. Its clock is set back. It restarts as the same worker and issues the same IDs.',
    replaces: 'rule workerFor',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'unique-ids', nemesis: 'kill,clock:rewind', checker: 'unique-ids' },
  },
  wrong: { workerFor: (_marks, node) => Number(node.slice(1)) },
};

const workerIdCollision: Bug = {
  description: {
    name: 'worker-id-collision',
    defect: 'every node is worker 1',
    inspiredBy: 'zheng-ji/goSnowFlake, issue 11',
    story: 'n1 and n2 get requests in the same millisecond, and both issue the first ID of worker 1.',
    replaces: 'rule workerFor',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'unique-ids', nemesis: 'none', checker: 'unique-ids' },
  },
  wrong: { workerFor: () => 1 },
};

const leaseLostStillIssuing: Bug = {
  description: {
    name: 'lease-lost-still-issuing',
    defect: 'a node keeps using a worker ID after its lease has expired',
    inspiredBy: 'Jepsen, Hazelcast 3.8.3 (2017): duplicate IDs',
    story:
      'n1 is partitioned, so its lease on worker 3 expires. n2 is granted worker 3 for the following period. Both issue its IDs.',
    replaces: 'rule reaches',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'unique-ids',
      nemesis: 'partition,clock:jump',
      checker: 'unique-ids',
      options: { workers: '6', 'reserve-ms': '500' },
    },
  },
  wrong: { reaches: () => true },
};

const idAsJsonNumber: Bug = {
  description: {
    name: 'id-as-json-number',
    defect: 'an ID is serialized as a JSON number',
    inspiredBy: 'vipermind/flake-idgen, issue 8',
    story:
      'n1 issues IDs 0 and 1 of a millisecond. A double holds only 53 of their 63 bits, so clients read the same number twice.',
    replaces: 'rule written',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'unique-ids', nemesis: 'none', checker: 'unique-ids' },
  },
  wrong: { written: Number },
};

const awaitBetweenReadAndBump: Bug = {
  description: {
    name: 'await-between-read-and-bump',
    defect: 'a request reads the last ID, yields briefly, and only then records its own',
    inspiredBy: 'the usual race in an event loop: check, await, then act',
    story: 'Two clients send requests to n1 at the same time. Both requests see ID 0 as the next one, and both get it.',
    replaces: 'rule take',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'unique-ids', nemesis: 'none', checker: 'unique-ids' },
  },
  wrong: { take: (step, clock) => void clock.after(1, step) },
};

/** The planted bugs of snowflake. */
export const bugs: readonly Bug[] = [
  clockBackwardDuplicates,
  sequenceResetBeforeCheck,
  sequenceOverflowWraps,
  restartForgetsLast,
  workerIdCollision,
  leaseLostStillIssuing,
  idAsJsonNumber,
  awaitBetweenReadAndBump,
];
