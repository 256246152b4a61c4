import { milestones } from '../../../../../system-under-test/kit/consensus/multi-paxos/milestones.ts';
import { multiPaxos } from '../../../../../system-under-test/kit/consensus/multi-paxos/multi-paxos.ts';
import { rules } from '../../../../../system-under-test/kit/consensus/multi-paxos/rules.ts';
import { bugs } from '../../../../../system-under-test/reference/paxos-kv/bugs.ts';
import { testConsensusContract } from '../suite.ts';
import { wrongRulesOf } from '../wrong-rules.ts';

const { mayLead, mayProposeOther } = rules;
const others = { 'promise-to-earlier-ballot': { mayPromise: () => true } };

testConsensusContract({
  protocol: multiPaxos,
  rules,
  milestones,
  hasLeases: false,
  wrongRules: wrongRulesOf(rules, bugs, others, { mayLead, mayProposeOther }),
  rare: new Set(['learn-by-value', 'promise-to-earlier-ballot']),
});
