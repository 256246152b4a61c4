import type { Fault } from '../fault.ts';
import type { FaultSettings } from './kind.ts';

const leaderTargets = ['leader', 'leader-alone', 'leader-minority'];

/** Marks a fault whose arguments name a leader that the system may never report. */
export function withNeedOfLeader(fault: Fault, args: readonly string[], { pluggedIn, roles }: FaultSettings): Fault {
  // A reference system has this role only if it elects a leader. Every plugged-in system has it.
  const isLeaderCertain = !pluggedIn && roles?.includes('leader');
  return leaderTargets.includes(args.join(':')) && !isLeaderCertain ? { ...fault, needsLeader: true } : fault;
}
