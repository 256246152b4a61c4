import type { Progress, Statuses } from '../../contract/health.ts';
import type { System } from '../../contract/system.ts';
import { leaderIn, needlessElection } from '../../kit/client/consensus-health.ts';
import { epochOf } from '../../kit/consensus/vr/epochs.ts';
import { members } from '../../kit/service/members.ts';
import { optionDeclarations } from '../../kit/service/options.ts';
import { servicePartsOf } from '../../kit/service/parts.ts';
import { bugs } from './bugs.ts';
import { program } from './program.ts';

const parts = servicePartsOf(program);

const latestEpoch = (statuses: Statuses): number => epochOf(leaderIn(statuses)?.term ?? 0);

/** Every membership change starts a new view, so that election is not needless. */
const disruption: Progress['disruption'] = (before, now) =>
  latestEpoch(before) === latestEpoch(now) ? needlessElection(before, now) : undefined;

/** The service of raft-kv on Viewstamped Replication, whose replicas can recover from the loss of a disk. */
export const vrKv: System = {
  name: 'vr-kv',
  summary:
    'a key-value store with locks on Viewstamped Replication; the service of raft-kv, with recovery from disk loss',
  options: optionDeclarations,
  bugs: bugs.map(({ description }) => description),
  ...parts,
  health: {
    ...parts.health,
    progress: { ...parts.health.progress, disruption },
    hasRecovered: ({ role }) => role !== 'recovering',
  },
  members,
};
