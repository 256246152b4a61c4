import type { ClockCalls, NodeAssignment } from '../../host.ts';
import type { FakedClock } from '../faked-clock.ts';

export function clockCalls(clock: FakedClock | undefined): ClockCalls {
  return {
    wallMs: async () => Date.now(),
    async jumpClock(byMs) {
      clock?.jump(byMs);
    },
    async setClockRate(rate) {
      clock?.setRate(rate);
    },
    async resetClock() {
      clock?.reset();
    },
  };
}

export function usesFakedClock(role: Pick<NodeAssignment, 'mayShiftClock' | 'program' | 'tracing'>): boolean {
  return role.mayShiftClock && role.program?.supportsFakedClock !== false && role.tracing === undefined;
}
