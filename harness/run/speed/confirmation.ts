import { readyTimeoutMs } from '../../environments/catalogue.ts';
import { withActionLeaders } from '../../schedule/action-leaders.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { between, limitMs } from '../../schedule/times.ts';
import { withSpeed } from '../../schedule/with-speed.ts';
import { nsPerMs } from '../../support/time.ts';
import { isValidRequest } from '../plan.ts';
import { type Recipe, recipesOf } from '../recipe.ts';
import { outcomeOf, type RunOutcome, type UncheckedRun } from '../run.ts';
import { phaseOf } from '../verdict/recorded-run.ts';

/** The replay at normal speed that decides whether a finding on fast clocks counts. */
export interface Confirmation {
  readonly what: string;
  readonly schedule: Schedule;
  /** Follows a replay that shows nothing. Absent without faults, where it would add nothing. */
  readonly recipe?: Recipe;
}

/** The part of the run that is replayed, on the nodes' clocks. The whole could take an hour. */
const beforeMs = 90_000;
const afterMs = 30_000;

/** Undefined if the run has no such finding, or another one that counts. */
export function confirmationOf(unchecked: UncheckedRun, outcome: RunOutcome): Confirmation | undefined {
  const { record, verdict, schedule } = outcome;
  const isUnconfirmed = verdict.verdict === 'undecided' && verdict.findings.some(({ excuse }) => excuse === 'timing');
  if (!isUnconfirmed || schedule === undefined) return undefined;
  const guarantees = { ...unchecked.observations.guarantees, timeDependent: undefined };
  const incidents = unchecked.observations.incidents.filter(({ kind }) => kind !== 'distortion');
  const { why, diagnosis } = outcomeOf({
    ...unchecked,
    observations: { ...unchecked.observations, guarantees, incidents },
  }).verdict;

  const { speed = 1 } = record;
  const { failoverMs = 0, system } = unchecked.state.options.plan;
  const whole = withSpeed(withActionLeaders(schedule), 1);
  const loadNs = phaseOf(record, 'load')?.fromNs ?? 0;
  const seenMs = Math.min(limitMs(whole), (((diagnosis?.story.at(-1)?.atNs ?? Infinity) - loadNs) / nsPerMs) * speed);
  const slackMs = speed * Math.max(3 * failoverMs, 2 * (guarantees.progress?.withinMs ?? 0));
  const part = between(whole, seenMs - beforeMs - slackMs, Math.max(0, seenMs) + afterMs + slackMs);
  // The first election is slower too.
  const readyWithin = `${speed * readyTimeoutMs(system, record.environment)}ms`;
  const [recipe] = part.actions.length === 0 ? [] : recipesOf(whole, [seenMs]);
  const timeLimit = `${Math.ceil(2 * limitMs(part))}ms`;
  const request = recipe && { ...recipe.request, readyWithin, timeLimit };
  return {
    what: diagnosis?.headline ?? why,
    schedule: { ...part, request: { ...part.request, readyWithin } },
    ...(request && isValidRequest(request) && { recipe: { request } }),
  };
}
