import { milestonesOfFixedMembers } from '../../kit/consensus/vr/milestones.ts';
import { milestones as ofService } from '../../kit/service/milestones.ts';

const own = {
  'task-begun-again': 'a task was reassigned because its worker timed out or lost its output',
  'late-commit': 'a worker completed a task that had been reassigned',
  'output-lost': "a map task's output was unreachable, so the task was re-executed",
  'payment-repeated': 'a payment was repeated and counted only once',
} as const satisfies Record<string, string>;

export type Reached = (milestone: keyof typeof own) => void;

const { 'request-forwarded': forwarded, 'forward-refused': refused, 'read-waited-for-apply': waited } = ofService;

/** Hard-to-reach states, by name. */
export const milestones: Readonly<Record<string, string>> = {
  ...own,
  ...milestonesOfFixedMembers,
  'request-forwarded': forwarded,
  'forward-refused': refused,
  'read-waited-for-apply': waited,
};
