/** The names of scenarios, options, phases and files in version 1, and the values that contain them. */
import { existsSync } from 'node:fs';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import { type Convert, each, fields, keys, object, renaming, text } from './convert.ts';

/** A config could not give these names to its own faults. */
export const scenarioName = renaming({
  abdication: 'partition-after-transfer',
  'cut-off-voter': 'partitioned-participant',
  'deaf-leader': 'unaware-leader',
  'double-reign': 'reelected-leader',
  'early-return': 'stale-participant-recovery',
  'forgetful-voter': 'restarted-voter',
  'half-informed': 'interrupted-view-change',
  'leader-on-leave': 'self-removing-leader',
  'lost-witness': 'lost-replica',
  'missed-entry': 'log-gap',
  'rival-orders': 'cross-term-config-changes',
  'same-entry': 'mixed-ballot-majority',
  'second-acks': 'read-index-retry',
  'short-reign': 'short-lived-leader',
  'sleeping-coordinator': 'paused-coordinator',
  'sleeping-leader': 'paused-leader',
  'two-orders': 'concurrent-config-changes',
});

export const optionName = renaming({
  'again-ms': 'retry-ms',
  'ahead-ms': 'reserve-ms',
  'answer-ms': 'backend-timeout-ms',
  'doubt-ms': 'in-doubt-timeout-ms',
  'patience-ms': 'timeout-ms',
  'sessions-max': 'max-sessions',
  'ttl-most-ms': 'max-ttl-ms',
  'upkeep-ms': 'repair-interval-ms',
  'write-lasts-ms': 'write-timeout-ms',
});

/** Only their options were renamed. */
const referenceSystems: readonly unknown[] = [
  'balancer',
  'chunk-store',
  'ledger',
  'map-reduce',
  'paxos',
  'paxos-kv',
  'pn-counter',
  'raft-kv',
  'redlock',
  'saga',
  'sharded-kv',
  'snapshot',
  'snowflake',
  'tcc',
  'three-phase-commit',
  'two-phase-commit',
  'vr-kv',
  'work-queue',
  'zookeeper-lock',
];

/** `system` is a value of `--system`, so a user's file is not mistaken for the system whose name it declares. */
export const isReferenceSystem = (system: unknown): boolean => referenceSystems.includes(system);

export const phaseName = renaming({ majority: 'progress' });

const systemPath = (path: string): string =>
  existsSync(path) ? path : path.replace(/(?<=^|\/)(system-under-test)\/(?=raft-kv\/raft-kv\.yaml$)/, '$1/reference/');

/** Variants and triggers stay, since they may name a user's actions, roles or log lines. */
export const nemesisText = (list: string): string =>
  splitFaults(list)
    .map((fault) => fault.replace(/(?<=^\s*)[\w-]+/, scenarioName))
    .join(',');

/** A value of `--nemesis`, or the name of one fault. */
export const nemesis: Convert = text(nemesisText);

export const namedFaults: Convert = each(fields({ name: nemesis }));

export const availability: Convert = fields({ faults: each(fields({ fault: nemesis })) });

export const reached: Convert = fields({ faults: keys(scenarioName) });

/** The subjects of the other kinds are checkers. */
const doubtsAboutFaults: readonly unknown[] = [
  'untested-fault',
  'missed-fault',
  'ineffective-fault',
  'few-operations',
  'overload',
  'outage',
];

export const doubts: Convert = each(
  object((doubt) => (doubtsAboutFaults.includes(doubt.kind) ? fields({ subject: nemesis })(doubt) : doubt)),
);

/** The name of a condition. */
export const conditionName = (name: string): string =>
  name.replace(/(?<=^operations during )\S+$|^\S+(?= (took hold|was triggered)$)/, nemesisText);

export const request: Convert = object((stored) =>
  fields({
    system: text(systemPath),
    nemesis,
    ...(isReferenceSystem(stored.system) && { options: keys(optionName) }),
  })(stored),
);

/** The value of `--system` in a command, or else `fallback`. */
export function systemIn(words: unknown, fallback: unknown): unknown {
  return Array.isArray(words) && words.includes('--system') ? words[words.indexOf('--system') + 1] : fallback;
}

/** The words of a command. `system` applies if it names none. */
export const command =
  (system: unknown): Convert =>
  (words) => {
    if (!Array.isArray(words)) return words;
    const byFlag = new Map<unknown, Convert>([
      ['--nemesis', nemesis],
      ['--system', text(systemPath)],
    ]);
    if (isReferenceSystem(systemIn(words, system)))
      byFlag.set(
        '--option',
        text((assignment) => assignment.replace(/^[^=]+/, optionName)),
      );
    return words.map((word, at) => byFlag.get(words[at - 1])?.(word) ?? word);
  };
