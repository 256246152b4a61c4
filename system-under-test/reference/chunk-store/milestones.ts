import { milestonesOfFixedMembers as ofConsensus } from '../../kit/consensus/vr/milestones.ts';
import { milestones as ofService } from '../../kit/service/milestones.ts';

const own = {
  'write-revoked': 'a write was revoked because it was not committed in time',
  'commit-refused': 'a client tried to commit a revoked write',
  overtaken: "a file changed between a client's read and its conditional write",
  'node-emptied': "an operator moved a node's chunks to other nodes",
  'damage-found': 'a chunk failed its checksum and was not served',
  'primary-replaced': 'a new primary took over a leased chunk after copying it to all holders',
  'change-unfinished': 'a change to a leased chunk did not reach all holders',
  'chunk-restored': 'a node restored a missing chunk from another node',
} as const satisfies Record<string, string>;

export type Milestone = keyof typeof own;
export type Reached = (milestone: Milestone) => void;

const { 'request-forwarded': forwarded, 'forward-refused': refused, 'read-waited-for-apply': waited } = ofService;

/** Hard-to-reach states of the metadata consensus and of the chunks. */
export const milestones = {
  ...ofConsensus,
  'request-forwarded': forwarded,
  'forward-refused': refused,
  'read-waited-for-apply': waited,
  ...own,
};
