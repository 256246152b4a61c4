import { raft } from '../../../../../system-under-test/kit/consensus/raft/core.ts';
import { milestones } from '../../../../../system-under-test/kit/consensus/raft/milestones.ts';
import { rules } from '../../../../../system-under-test/kit/consensus/raft/rules.ts';
import { testConsensusContract } from '../suite.ts';
import { inspection } from './inspection.ts';
import { wrongRules } from './wrong-rules.ts';

testConsensusContract({
  // Leases fail in trials that focus on handovers.
  protocol: (rulesInForce, options, { seed, season }) =>
    raft(rulesInForce, { ...options, reads: season === 'handovers' || seed % 2 === 1 ? 'lease' : 'read-index' }),
  rules,
  milestones,
  hasLeases: true,
  inspection,
  wrongRules,
  shownIn(name) {
    if (name.includes('lease')) return { nodes: 5, founders: 5, season: 'handovers' };
    if (/config|removed/.test(name)) return { nodes: 5, founders: 3, season: 'members' };
    return name.startsWith('snapshot') ? { season: 'snapshots' } : {};
  },
  rare: new Set(['vote-not-persisted', 'commit-prior-term', 'leader-counts-unsynced-self']),
  // Not exposed in 4,000 runs; the scripts distinguish them from the correct rules.
  unseen: new Set([
    'lease-voter-amnesia',
    'config-before-noop',
    'old-rounds-count',
    // These only delay progress, and every trial ends with a healthy period.
    'voter-before-catch-up',
    'no-check-quorum',
    'prevote-bumps-term',
  ]),
});
