/**
 * A recipe repeats a finding by an ordinary run, which reacts to the system and tries many times in one cluster. A replay
 * repeats its times, once.
 */
import type { Action } from '../../nemesis/actions/action.ts';
import { basicFaultOf } from '../../nemesis/actions/basic-fault.ts';
import { faultNameIn } from '../../nemesis/fault-length.ts';
import { splitFaults, walkIn } from '../../nemesis/fault-list.ts';
import type { RecordedStep } from '../../nemesis/step.ts';
import { backToBack, slowDown, withFault } from '../../nemesis/walk/episodes.ts';
import { delayLinksStep, scenariosIn } from '../../nemesis/walk/recipe-rounds.ts';
import {
  formatSteps,
  healStep,
  operateStep,
  parseSteps,
  type RecipeStep,
  tokenOf,
} from '../../nemesis/walk/recipe-steps.ts';
import type { Schedule } from '../store/schedule/schedule.ts';
import { limitMs } from '../store/schedule/times.ts';
import { isValidRequest, plan, type RunRequest } from './plan.ts';

export interface Recipe {
  readonly request: RunRequest;
  /** Each run makes the same random choices. Otherwise each has a new seed. */
  readonly keepsSeed?: true;
}

/** What repeats a finding. */
export type Repeatable = Schedule | Recipe;

export const isSchedule = (subject: Repeatable): subject is Schedule => 'actions' in subject;

/** Empty unless the recipe repeats steps of a walk. */
export function stepsOf({ request }: Recipe): RecipeStep[] {
  const walk = splitFaults(request.nemesis).find((fault) => walkIn(fault) !== undefined);
  return parseSteps(walk?.trim().split(':').slice(1) ?? []) ?? [];
}

/** The entries of the list of faults, other than a walk. */
export const listedFaults = ({ request }: Recipe): string[] =>
  splitFaults(request.nemesis)
    .map((fault) => fault.trim())
    .filter((fault) => walkIn(fault) === undefined && fault !== 'none');

export const nemesisOf = (steps: readonly RecipeStep[], faults: readonly string[]): string =>
  [...(steps.length === 0 ? [] : [formatSteps(steps)]), ...faults].join(',') || 'none';

const maxSteps = 4;
const minRunMs = 60_000;
const maxRunMs = 300_000;
const failoversPerRun = 40;
/** A write that a fault loses comes before that fault. */
const afterWitnessMs = 2000;

/** The recipe for the last moment of a violation and, if other steps led to it, the one for the first. */
export function recipesOf(schedule: Schedule, momentsMs: readonly number[]): Recipe[] {
  const { request } = schedule;
  const { failoverMs = 0 } = plan(request);
  const runMs = Math.min(maxRunMs, Math.max(minRunMs, limitMs(schedule), failoversPerRun * failoverMs));
  const lastMs = momentsMs.length === 0 ? Infinity : Math.max(...momentsMs);
  const firstMs = Math.min(lastMs, Math.min(...momentsMs) + Math.max(afterWitnessMs, failoverMs));
  return [...new Set([lastMs, firstMs].map((ms) => nemesisUntil(ms, schedule)))]
    .map((nemesis) => ({ request: { ...request, nemesis, timeLimit: `${Math.ceil(runMs / 1000)}s` } }))
    .filter((recipe) => isValidRequest(recipe.request));
}

function nemesisUntil(ms: number, schedule: Schedule): string {
  if (walkIn(schedule.request.nemesis) === undefined) return schedule.request.nemesis;
  const steps = stepsUntil(ms, schedule);
  if (steps.length > 0) return nemesisOf(steps, listedFaults(schedule));
  const earlier = schedule.actions.filter(({ atMs }) => atMs <= ms).map(basicFaultOf);
  return nemesisOf(
    [],
    listedFaults(schedule).filter((fault) => earlier.includes(faultNameIn(fault))),
  );
}

/** The last steps that began by this time, after the conditions of their episodes. */
export function stepsUntil(ms: number, { actions }: Pick<Schedule, 'actions'>, count = maxSteps): RecipeStep[] {
  const begun = actions.flatMap(({ atMs, step }) => (atMs <= ms && step !== undefined ? step : []));
  const all = [...new Map(begun.map((step) => [step.number, step])).values()].sort((a, b) => a.number - b.number);
  const last = all.filter(({ name }) => name !== slowDown).slice(-count);
  const isCondition = ({ name, episode }: RecordedStep): boolean =>
    name === slowDown && episode !== undefined && last.some((step) => step.episode === episode);
  const chosen = all.filter((step) => last.includes(step) || isCondition(step));
  return [...Map.groupBy(chosen, ({ episode }) => episode).values()].flatMap((episode, at) => [
    ...(at === 0 ? [] : [{ name: healStep }]),
    ...stepsOfEpisode(episode, actions),
  ]);
}

const isOperation = ({ name }: RecordedStep): boolean => name === backToBack || name.endsWith(withFault(''));

function stepsOfEpisode(episode: readonly RecordedStep[], actions: readonly Action[]): RecipeStep[] {
  const hasOperations = episode.some(isOperation);
  const steps = episode.map(({ name, seed, group }) => ({
    name: name === slowDown && hasOperations ? delayLinksStep : tokenOf(name),
    seed,
    ...(group !== undefined && { group: tokenOf(group) }),
  }));
  // What the operator does in the background is recorded with the step that is under way.
  const hadOperator = actions.some(
    (action) =>
      ['admin', 'membership'].includes(basicFaultOf(action)) &&
      episode.some(({ number }) => number === action.step?.number),
  );
  return hadOperator && !hasOperations && scenariosIn(steps).length === 0 ? [{ name: operateStep }, ...steps] : steps;
}
