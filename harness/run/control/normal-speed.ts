/** The control runs for a finding that timing alone could cause. It counts only if one of them shows it at normal speed. */
import { readyTimeoutMs } from '../../environments/catalogue.ts';
import type { Diagnosis } from '../../store/diagnosis.ts';
import type { RunRecord } from '../../store/run-record.ts';
import { withActionLeaders } from '../../store/schedule/action-leaders.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { between, limitMs } from '../../store/schedule/times.ts';
import { withSpeed } from '../../store/schedule/with-speed.ts';
import { nsPerMs } from '../../support/time.ts';
import { outcomeOf, type RunOutcome, type UncheckedRun } from '../check-run.ts';
import { isValidRequest, type RunPlan, type RunRequest } from '../plan.ts';
import { recipesOf } from '../recipe.ts';
import { phaseOf } from '../verdict/recorded-run.ts';
import type { ControlRun } from './experiment.ts';

export interface Confirmation {
  readonly what: string;
  /** A replay and, if it had faults, its recipe. */
  readonly runs: readonly ControlRun[];
}

interface FastRun {
  readonly plan: RunPlan;
  readonly record: RunRecord;
  readonly schedule: Schedule;
  readonly diagnosis: Diagnosis | undefined;
}

/** In the time of the run's schedule. */
export const seenAtMs = (record: RunRecord, diagnosis: Diagnosis | undefined): number =>
  ((diagnosis?.story.at(-1)?.atNs ?? Infinity) - (phaseOf(record, 'load')?.fromNs ?? 0)) / nsPerMs;

/** The first election is slower too. */
const readyWithinOf = ({ system, environment }: RunPlan): string =>
  `${(system.speed ?? 1) * readyTimeoutMs(system, environment)}ms`;

/** A replay ends at its first violation, so only one that shows nothing lasts this long. */
const afterMs = 30_000;

/** The part around the violation, since the whole could take an hour. The margins are on the nodes' clocks. */
export function partAtNormalSpeed(
  { plan, record, schedule, diagnosis }: FastRun,
  beforeMs: number,
  slackMs = 0,
): Schedule {
  const { speed = 1 } = record;
  const whole = withSpeed(withActionLeaders(schedule), 1);
  const seenMs = Math.min(limitMs(whole), speed * seenAtMs(record, diagnosis));
  const extraMs = Math.max(slackMs, 3 * speed * (plan.failoverMs ?? 0));
  const part = between(whole, seenMs - beforeMs - extraMs, Math.max(0, seenMs) + afterMs + extraMs);
  return { ...part, request: { ...part.request, readyWithin: readyWithinOf(plan) } };
}

const leadMs = 90_000;

/** Undefined if the run has no such finding, or another one that counts. */
export function confirmationOf(unchecked: UncheckedRun, outcome: RunOutcome): Confirmation | undefined {
  const { record, verdict, schedule } = outcome;
  const isUnconfirmed = verdict.verdict === 'undecided' && verdict.findings.some(({ excuse }) => excuse === 'timing');
  if (!isUnconfirmed || schedule === undefined) return undefined;
  const guarantees = { ...unchecked.observations.guarantees, timeDependent: undefined };
  const { why, diagnosis } = outcomeOf({
    ...unchecked,
    observations: { ...unchecked.observations, guarantees },
  }).verdict;

  const { speed = 1 } = record;
  const { plan } = unchecked.state.options;
  const slackMs = 2 * speed * (guarantees.progress?.withinMs ?? 0);
  const part = partAtNormalSpeed({ plan, record, schedule, diagnosis }, leadMs, slackMs);
  const seenMs = speed * Math.min(limitMs(schedule), seenAtMs(record, diagnosis));
  const timeLimit = `${Math.ceil(2 * limitMs(part))}ms`;
  const recipes = (part.actions.length === 0 ? [] : recipesOf(withSpeed(schedule, 1), [seenMs]))
    .map(({ request }) => ({ request: { ...request, readyWithin: readyWithinOf(plan), timeLimit } }))
    .filter(({ request }) => isValidRequest(request));
  return {
    what: diagnosis?.headline ?? why,
    runs: [{ request: part.request, schedule: part }, ...recipes.slice(0, 1)],
  };
}

const maxStretchedMs = 300_000;

/** Replaces a run that did not start on fast clocks. It is longer, to have about as many failovers. */
export function requestAtNormalSpeed(plan: RunPlan): RunRequest {
  const { speed = 1, ...request } = plan.request;
  const timeLimitMs = Math.max(plan.timeLimitMs, Math.min(maxStretchedMs, speed * plan.timeLimitMs));
  return { ...request, readyWithin: readyWithinOf(plan), timeLimit: `${timeLimitMs}ms` };
}
