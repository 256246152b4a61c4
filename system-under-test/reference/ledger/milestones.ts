import { milestonesOfFixedMembers } from '../../kit/consensus/vr/milestones.ts';
import { milestones as ofService } from '../../kit/service/milestones.ts';

/** Hard-to-reach states of the chain itself. */
export const milestones = {
  'transaction-repeated': 'a transaction was resubmitted after it was already in the chain',
  'damage-found': 'a node found a corrupt block on its disk',
  'block-restored': 'a node fetched a block from another node',
  'certificate-late': 'a block was not certified promptly, so the votes were resent',
} as const satisfies Record<string, string>;

export type Milestone = keyof typeof milestones;
export type Reached = (milestone: Milestone) => void;

const { 'request-forwarded': forwarded, 'forward-refused': refused, 'read-waited-for-apply': waited } = ofService;
const { 'disk-recovered': _, ...ofConsensus } = milestonesOfFixedMembers;

/** Includes the consensus milestones that ledger nodes can reach. */
export const allMilestones: Readonly<Record<string, string>> = {
  ...ofConsensus,
  'request-forwarded': forwarded,
  'forward-refused': refused,
  'read-waited-for-apply': waited,
  ...milestones,
};
