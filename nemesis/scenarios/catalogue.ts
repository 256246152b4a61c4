import { compactedSuccessor } from './compacted-successor.ts';
import { concurrentConfigChanges } from './concurrent-config-changes.ts';
import { conflictingTail } from './conflicting-tail.ts';
import { crossTermConfigChanges } from './cross-term-config-changes.ts';
import { doubleVote } from './double-vote.ts';
import { figure8 } from './figure-8.ts';
import { interruptedTransfer } from './interrupted-transfer.ts';
import { interruptedViewChange } from './interrupted-view-change.ts';
import { laggingCandidate } from './lagging-candidate.ts';
import { lateSnapshot } from './late-snapshot.ts';
import { lingeringLeader } from './lingering-leader.ts';
import { logGap } from './log-gap.ts';
import { longerTail } from './longer-tail.ts';
import { lostReplica } from './lost-replica.ts';
import { mixedBallotMajority } from './mixed-ballot-majority.ts';
import { oldMembers } from './old-members.ts';
import { partitionAfterTransfer } from './partition-after-transfer.ts';
import { partitionedParticipant } from './partitioned-participant.ts';
import { pausedCoordinator } from './paused-coordinator.ts';
import { pausedLeader } from './paused-leader.ts';
import { readIndexRetry } from './read-index-retry.ts';
import { reelectedLeader } from './reelected-leader.ts';
import { restartedVoter } from './restarted-voter.ts';
import { returningLeader } from './returning-leader.ts';
import type { Scenario } from './scenario.ts';
import { selfRemovingLeader } from './self-removing-leader.ts';
import { shortLivedLeader } from './short-lived-leader.ts';
import { staleParticipantRecovery } from './stale-participant-recovery.ts';
import { strandedCandidate } from './stranded-candidate.ts';
import { twoCandidates } from './two-candidates.ts';
import { unawareLeader } from './unaware-leader.ts';
import { uninformedSuccessor } from './uninformed-successor.ts';
import { unsyncedLeader } from './unsynced-leader.ts';

/** Fixed sequences of faults that lead to states which random faults rarely reach. */
export const scenarios: readonly Scenario[] = [
  partitionAfterTransfer,
  selfRemovingLeader,
  oldMembers,
  crossTermConfigChanges,
  concurrentConfigChanges,
  figure8,
  doubleVote,
  reelectedLeader,
  laggingCandidate,
  unsyncedLeader,
  unawareLeader,
  pausedLeader,
  readIndexRetry,
  restartedVoter,
  uninformedSuccessor,
  lateSnapshot,
  conflictingTail,
  strandedCandidate,
  longerTail,
  interruptedViewChange,
  lostReplica,
  logGap,
  returningLeader,
  twoCandidates,
  mixedBallotMajority,
  shortLivedLeader,
  partitionedParticipant,
  pausedCoordinator,
  staleParticipantRecovery,
  interruptedTransfer,
  compactedSuccessor,
  lingeringLeader,
];
