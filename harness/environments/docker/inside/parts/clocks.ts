/** The clocks of one host. The tracer shifts them if the node is traced, and otherwise libfaketime does. */
import { defined } from '../../../../support/defined.ts';
import type { TracedClock } from '../../../../tracer/traced-clock.ts';
import type { ClockCalls, NodeAssignment } from '../../host.ts';
import type { FakedClock } from '../faked-clock.ts';

export function clockCalls(faked: FakedClock, traced: TracedClock | undefined): ClockCalls {
  const clock = traced ?? faked;
  const tracedClock = (): TracedClock => defined(traced, 'the harness reads only traced clocks through the host');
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
    readClock: () => tracedClock().read(),
    wasClockRead: () => tracedClock().wasRead(),
    clockDistortion: async () => tracedClock().distortion,
  };
}

export function usesFakedClock(role: Pick<NodeAssignment, 'mayShiftClock' | 'program' | 'tracing'>): boolean {
  return role.mayShiftClock && role.program?.supportsFakedClock !== false && role.tracing === undefined;
}
