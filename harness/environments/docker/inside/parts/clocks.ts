/** The clocks of one host. The tracer shifts them if the node is traced, and otherwise libfaketime does. */
import type { TracedClock } from '../../../../tracer/traced-clock.ts';
import type { ClockCalls, NodeAssignment } from '../../host.ts';
import type { FakedClock } from '../faked-clock.ts';

export function clockCalls(faked: FakedClock, traced: TracedClock | undefined): ClockCalls {
  const clock = traced ?? faked;
  return {
    wallMs: async () => Date.now(),
    async jumpClock(byMs) {
      await clock.jump(byMs);
    },
    async setClockRate(rate) {
      await clock.setRate(rate);
    },
    async resetClock() {
      await clock.reset();
    },
    readClock: () => traced!.read(),
    wasClockRead: () => traced!.wasRead(),
    clockDistortion: async () => traced!.distortion,
  };
}

export function usesFakedClock(role: Pick<NodeAssignment, 'mayShiftClock' | 'program' | 'tracing'>): boolean {
  return role.mayShiftClock && role.program?.supportsFakedClock !== false && role.tracing === undefined;
}
