/** Decides whether a run is traced. */

import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { clockKind } from '../../../nemesis/faults/clock.ts';
import { slowestDrawnRate, type TracedCalls, tracedCallsFor } from '../../config/traced-calls.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { defined } from '../../support/defined.ts';
import { setting } from '../../support/settings.ts';
import { excludedFrom } from '../drivers/select-faults.ts';
import type { RunOptions, RunState } from '../run-state.ts';

interface TracedRun extends Pick<RunOptions, 'plan' | 'tracedCalls'> {
  readonly schedule?: Schedule | undefined;
}

export function tracedCallsOf(options: TracedRun & { readonly startedAt?: Date }): TracedCalls {
  const { speed } = options.plan.system;
  if (speed === undefined) return callsOfFaults(options);
  const originMs = defined(options.startedAt, 'fast clocks count from the start of the run').getTime();
  return { ...callsOfFaults(options), clock: true, fast: { speed, originMs }, isOptional: false };
}

export function callsOfFaults({ plan, schedule, tracedCalls }: TracedRun): TracedCalls {
  if (tracedCalls !== undefined) return tracedCalls;
  const calls = { ...tracedCallsFor(plan.nemesis, plan.system, plan.nodes) };
  if (plan.request.hasDrawnFaults) calls.isOptional = true;
  if (schedule === undefined) {
    const skipsClocks = calls.isOptional && excludedFrom(plan, clockKind.name) !== undefined;
    return { ...calls, clock: calls.clock && !skipsClocks };
  }
  const clock = calls.clock && schedule.actions.some(({ kind }) => clockKind.actions.includes(kind));
  const rates = schedule.actions.flatMap((action) => (action.kind === 'bend-clocks' ? [action.rate] : []));
  const slowestRate = rates.length > 0 ? Math.min(slowestDrawnRate, ...rates) : undefined;
  return { ...calls, clock, slowestRate, isOptional: calls.isOptional && !clock };
}

/** For a violation, since the user has not asked for clock faults by name. */
export function clockSkewNotes({ options: { plan, environment }, nemesis }: RunState): string[] {
  const isImplied = faultNameIn(plan.nemesis) === 'all' && plan.system.clocks?.hooks === undefined;
  const wasSkewed = nemesis?.faults.some(({ name, evidence }) => name === 'clock' && evidence.length > 0);
  return isImplied && wasSkewed && !environment.isVirtualTime
    ? [
        `'all' also skewed the nodes' clocks; if the system assumes correct clocks, name the other faults in ${setting('nemesis')}`,
      ]
    : [];
}
