import { fileURLToPath } from 'node:url';
import { raft } from '../../kit/consensus/raft/core.ts';
import { rules as raftRules } from '../../kit/consensus/raft/rules.ts';
import { raftOptions } from '../../kit/service/raft-options.ts';
import { replicatedProgram } from '../../kit/service/replicated.ts';
import { bugs } from './bugs.ts';
import { LoanTimers } from './loan-timers.ts';
import { allMilestones } from './milestones.ts';
import { leaseMsIn, optionDeclarations } from './options.ts';
import { type QueueOperation, Queues } from './queues.ts';
import { type QueueRules, rules } from './rules.ts';

/** Allows for a leader election and for committing a log entry. */
const slackMs = 2000;

/** A work-queue node: queues on Raft. */
export const program = replicatedProgram<QueueRules, QueueOperation, string>({
  main: fileURLToPath(new URL('./main.ts', import.meta.url)),
  options: optionDeclarations,
  milestones: allMilestones,
  rules,
  bugs,
  protocol: (core, given) => raft(raftRules, raftOptions(core, given)),
  application(rulesInForce, { clock, propose, answered, reached }, given) {
    const leaseMs = leaseMsIn(given);
    const queues: Queues = new Queues({
      rules: rulesInForce,
      answered,
      reached,
      returnsWithinMs: leaseMs + slackMs,
      changed: (receipt) => timers.changed(receipt),
    });
    const timers = new LoanTimers({ clock, propose }, leaseMs, () => queues);
    return { machine: queues, overseer: timers };
  },
  requests: {
    enqueue: (fields) => ({
      kind: 'update',
      operation: { op: 'enqueue', queue: fields.name('queue'), element: fields.json('element') },
    }),
    dequeue: (fields) => ({ kind: 'update', operation: { op: 'dequeue', queue: fields.name('queue') } }),
    acknowledge: (fields) => ({
      kind: 'update',
      operation: { op: 'acknowledge', receipt: fields.integer('receipt', 1) },
    }),
  },
});
