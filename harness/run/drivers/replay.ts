import { peersOf } from '../../store/schedule/peers.ts';
import { asRecorded, playActions, playbackGenerator } from '../../store/schedule/playback.ts';
import { RoleTracker } from '../../store/schedule/role-tracker.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { withLeader } from '../../store/schedule/swap-leader.ts';
import type { Driver } from '../driver.ts';
import type { RunState } from '../run-state.ts';
import { faultTime, stageOf } from './inject-faults.ts';
import { applyLoad } from './load.ts';

/** Repeats the operations and the actions of a schedule. */
export function replayDriver(schedule: Schedule): Driver {
  let roles: RoleTracker | undefined;
  return {
    replayed: schedule,
    ending: schedule,
    load(state) {
      const { plan, environment } = state.options;
      // A simulated replay repeats the recorded elections, so it swaps only the first leader.
      roles = state.isVirtualTime ? undefined : roleTrackerOf(state, schedule);
      const played = roles === undefined ? withLeader(schedule, state.activeRecording.leader) : schedule;
      const { operations } = played;
      const adapt = plan.workload.adapt ?? asRecorded;
      return applyLoad(state, {
        limitMs: plan.timeLimitMs,
        operations: (endNs) =>
          playbackGenerator({ operations, adapt, beganNs: environment.time.nowNs(), endNs, roles }),
        faults: ({ stop }) => playActions(played, stageOf(state, stop), roles),
        delayMs: () => roles?.clock.delayMs ?? 0,
      });
    },
    report({ observations, tested }) {
      observations.report('missed-roles', roles?.notes[0]);
      for (const { name, digest } of tested)
        if (schedule.servers?.some((one) => one.name === name && one.digest !== digest))
          observations.note([`${name} is another build than in the recorded run, so this replay may differ`]);
    },
  };
}

function roleTrackerOf(
  { options: { plan, environment }, activeRecording: steps }: RunState,
  schedule: Schedule,
): RoleTracker {
  const { cluster, leader } = steps;
  const time = faultTime(environment.time);
  return new RoleTracker({
    schedule,
    cluster,
    leader,
    peersOf: peersOf(plan),
    steps,
    failoverMs: plan.failoverMs,
    time,
  });
}
