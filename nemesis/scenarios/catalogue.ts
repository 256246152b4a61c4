import { abdication } from './abdication.ts';
import { compactedSuccessor } from './compacted-successor.ts';
import { conflictingTail } from './conflicting-tail.ts';
import { cutOffVoter } from './cut-off-voter.ts';
import { deafLeader } from './deaf-leader.ts';
import { doubleReign } from './double-reign.ts';
import { doubleVote } from './double-vote.ts';
import { earlyReturn } from './early-return.ts';
import { figure8 } from './figure-8.ts';
import { forgetfulVoter } from './forgetful-voter.ts';
import { halfInformed } from './half-informed.ts';
import { interruptedTransfer } from './interrupted-transfer.ts';
import { laggingCandidate } from './lagging-candidate.ts';
import { lateSnapshot } from './late-snapshot.ts';
import { leaderOnLeave } from './leader-on-leave.ts';
import { lingeringLeader } from './lingering-leader.ts';
import { longerTail } from './longer-tail.ts';
import { lostWitness } from './lost-witness.ts';
import { missedEntry } from './missed-entry.ts';
import { oldMembers } from './old-members.ts';
import { returningLeader } from './returning-leader.ts';
import { rivalOrders } from './rival-orders.ts';
import { sameEntry } from './same-entry.ts';
import type { Scenario } from './scenario.ts';
import { secondAcks } from './second-acks.ts';
import { shortReign } from './short-reign.ts';
import { sleepingCoordinator } from './sleeping-coordinator.ts';
import { sleepingLeader } from './sleeping-leader.ts';
import { strandedCandidate } from './stranded-candidate.ts';
import { twoCandidates } from './two-candidates.ts';
import { twoOrders } from './two-orders.ts';
import { uninformedSuccessor } from './uninformed-successor.ts';
import { unsyncedLeader } from './unsynced-leader.ts';

/** Fixed sequences of faults that lead to states which random faults rarely reach. */
export const scenarios: readonly Scenario[] = [
  abdication,
  leaderOnLeave,
  oldMembers,
  rivalOrders,
  twoOrders,
  figure8,
  doubleVote,
  doubleReign,
  laggingCandidate,
  unsyncedLeader,
  deafLeader,
  sleepingLeader,
  secondAcks,
  forgetfulVoter,
  uninformedSuccessor,
  lateSnapshot,
  conflictingTail,
  strandedCandidate,
  longerTail,
  halfInformed,
  lostWitness,
  missedEntry,
  returningLeader,
  twoCandidates,
  sameEntry,
  shortReign,
  cutOffVoter,
  sleepingCoordinator,
  earlyReturn,
  interruptedTransfer,
  compactedSuccessor,
  lingeringLeader,
];
