import { milestones } from '../../../../../system-under-test/kit/consensus/vr/milestones.ts';
import { viewstamped } from '../../../../../system-under-test/kit/consensus/vr/protocol.ts';
import { rules } from '../../../../../system-under-test/kit/consensus/vr/rules.ts';
import { testConsensusContract } from '../suite.ts';
import { wrongRules } from './wrong-rules.ts';

testConsensusContract({
  protocol: (rulesInForce, options) => viewstamped(options, rulesInForce),
  rules,
  milestones,
  hasLeases: false,
  wrongRules,
  // `traps.test.ts` covers these.
  unseen: new Set([
    'primary-resumes-its-view',
    'entered-view-forgotten',
    'recovers-from-one-answer',
    'ended-lives-count',
    // No trial has exposed this one.
    'vouches-at-the-end-of-an-epoch',
    // This only delays progress, and every trial ends with a healthy period.
    'joins-before-catch-up',
  ]),
});
