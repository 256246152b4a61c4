import type { Health } from '../../contract/health.ts';
import type { System } from '../../contract/system.ts';
import { openSession, perform, status } from '../client/api-client.ts';
import { leaderRole, needlessElection, notCaughtUp, oneReplica, withoutLeader } from '../client/consensus-health.ts';
import { watchFeed } from '../client/feed-watch.ts';
import { operationNames } from '../client/operations.ts';
import { partsOf } from '../node/parts.ts';
import type { NodeProgram } from '../node/program.ts';
import { progressWithinMs } from './options.ts';
import { logName } from './storage.ts';

/** Health of a system with one leader and one log. */
export const consensusHealth = {
  status,
  unready: withoutLeader,
  unrecovered: notCaughtUp,
  replicas: oneReplica,
  roles: leaderRole,
  progress: { withinMs: progressWithinMs, disruption: needlessElection },
} satisfies Health;

const writesOfFeed = ['feed-put', 'feed-delete', 'feed-batch', 'feed-compact'];

/** The `System` capabilities shared by all systems that run the service, on any protocol. */
export const servicePartsOf = (program: NodeProgram) =>
  ({
    operations: {
      ...Object.fromEntries([...operationNames, ...writesOfFeed].map((name) => [name, perform])),
      'feed-watch': watchFeed,
    },
    health: consensusHealth,
    leases: { startsAt: 'grant', checksToken: true },
    // A process logs each milestone once.
    logPatterns: { events: { 'processes that installed a snapshot': 'milestone reached: .* installed a snapshot' } },
    ...partsOf(program, logName),
    openSession,
  }) satisfies Partial<System>;
