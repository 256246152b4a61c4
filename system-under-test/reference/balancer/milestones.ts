import { milestonesOfFixedMembers } from '../../kit/consensus/vr/milestones.ts';
import { milestones as ofService } from '../../kit/service/milestones.ts';

const own = {
  'call-repeated': 'a backend refused a call, and it was retried on another backend',
  'left-with-calls': 'a backend left service with calls in flight',
} as const satisfies Record<string, string>;

export type Reached = (milestone: keyof typeof own) => void;

const { 'request-forwarded': forwarded, 'forward-refused': refused } = ofService;
const { 'disk-recovered': _, ...ofConsensus } = milestonesOfFixedMembers;

/** Hard-to-reach states, by name. */
export const milestones: Readonly<Record<string, string>> = {
  ...own,
  ...ofConsensus,
  'request-forwarded': forwarded,
  'forward-refused': refused,
};
