/** A schedule with only some of its kinds of fault. A power loss and a graceful restart each include a kill. */

import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { weakened } from '../replay/parts.ts';

export const faultsIn = ({ actions }: Pick<Schedule, 'actions'>): string[] => [
  ...new Set(actions.flatMap((action) => [basicFaultOf(action), ...(action.kind === 'kill' ? ['kill'] : [])])),
];

export function withOnly(faults: readonly string[], schedule: Schedule): Schedule {
  const actions = schedule.actions.flatMap((action) => {
    if (faults.includes(basicFaultOf(action))) return [action];
    return action.kind === 'kill' && faults.includes('kill') ? [weakened(action, new Set(['power', 'grace']))] : [];
  });
  return { ...schedule, actions };
}

export function without(fault: string, schedule: Schedule): Schedule {
  if (fault === 'kill') return { ...schedule, actions: schedule.actions.filter(({ kind }) => kind !== 'kill') };
  const others = faultsIn(schedule).filter((other) => other !== fault);
  return withOnly(others, schedule);
}
