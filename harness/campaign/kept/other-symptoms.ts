/**
 * One bug shows as other kinds of violation under other workloads. Such a kind belongs to a finding if that finding still
 * recurs, and its own faults, under the other workload, cause that kind.
 */
import { violatesSafety } from '../../diagnosis/failures/rank.ts';
import { isValidRequest, plan } from '../../run/plan.ts';
import type { Repeatable } from '../../run/recipe.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { between, limitMs, mapTimes } from '../../schedule/times.ts';
import type { OtherFailure } from '../../store/diagnosis.ts';
import type { Replayer } from '../replay/attempts.ts';
import { RunParts } from '../replay/parts.ts';
import type { Sought } from '../replay/same-violation.ts';
import { Sampler } from '../replay/sampler.ts';
import { isKnownByMessage } from './accepted.ts';
import { extended } from './keep.ts';
import type { KeptFinding } from './kept-file.ts';

interface Replays {
  readonly replayer: Replayer;
  readonly signal: AbortSignal;
}

/** The load before the first fault, in each attempt, and after the last. */
const leadsMs = [1000, 1370, 1740, 610, 2110, 2480];
const tailMs = 2000;
const runsOfRecipe = 2;

/** A finding without faults has no steps that could distinguish it from another bug. */
export const mayShowAs = ({ kind, messages }: OtherFailure, finding: KeptFinding): boolean =>
  messages === undefined &&
  finding.needs.length > 0 &&
  !isKnownByMessage(finding) &&
  violatesSafety(kind) === violatesSafety(finding.kinds[0]);

/** The finding with the kinds that its faults cause under the workload of `run`, or undefined if `kind` is not one. */
export async function withSymptomsIn(
  run: Schedule,
  kind: string,
  finding: KeptFinding,
  replays: Replays,
): Promise<KeptFinding | undefined> {
  const kept = finding.replay?.schedule ?? finding.recipe;
  if (kept === undefined) return undefined;
  const { system, bugs, environment, options } = run.request;
  const required = (finding.replay ?? finding.recipe)?.requiredOptions ?? [];
  const given = Object.fromEntries(Object.entries(options).filter(([name]) => required.includes(name)));
  const request = { ...kept.request, system, bugs, environment, options: { ...kept.request.options, ...given } };
  const { replay } = finding;
  const own = replay === undefined ? [{ request }] : [{ ...replay.schedule, request }];
  const tries = replay === undefined ? runsOfRecipe : leadsMs.length;
  const isOwn: Sought = { kind: finding.kinds[0], ignores: (other) => !finding.kinds.includes(other.kind) };
  if ((await firstFailure(own, tries, isOwn, replays)) === undefined) return undefined;

  const { nemesis, nodes, timeLimit } = kept.request;
  const moved =
    replay === undefined
      ? [{ request: { ...run.request, nemesis, nodes, timeLimit } }]
      : leadsMs.flatMap((leadMs) => underLoadOf(run, replay.schedule, leadMs) ?? []);
  const shown = await firstFailure(moved, tries, { kind, ignores: (other) => other.kind !== kind }, replays);
  const symptoms = shown?.seen.filter((other) => mayShowAs({ headline: '', ...other }, finding));
  return symptoms && { ...finding, ...extended(finding, symptoms) };
}

/** Divides the tries among the subjects. */
async function firstFailure(
  subjects: readonly Repeatable[],
  tries: number,
  sought: Sought,
  { replayer, signal }: Replays,
): Promise<Sampler | undefined> {
  for (const subject of subjects.filter(({ request }) => isValidRequest(request))) {
    const sampler = new Sampler(subject, { replayer, sought });
    await sampler.until(({ failed, replays }) => failed > 0 || replays >= tries / subjects.length, signal);
    if (sampler.failed > 0) return sampler;
  }
  return undefined;
}

/** The cluster and the faults of `kept`, with the first operations of `run`. */
function underLoadOf(run: Schedule, kept: Schedule, leadMs: number): Schedule | undefined {
  const load = between(new RunParts(run).whole, 0, leadMs + limitMs(kept) + tailMs);
  const faults = mapTimes(kept, (ms) => ms + leadMs);
  const { nemesis, nodes } = kept.request;
  const timeLimit = `${Math.max(limitMs(load), limitMs(faults))}ms`;
  const request = { ...load.request, nemesis, nodes, timeLimit };
  if (!isValidRequest(request)) return undefined;
  const before = plan(load.request).nodes;
  const names = plan(request).nodes;
  const operations = load.operations.map(({ node, ...operation }) => ({
    ...operation,
    node: names.includes(node) ? node : (names[before.indexOf(node) % names.length] ?? node),
  }));
  const { stopsAtCrash: _, ...rest } = faults;
  return { ...rest, request, operations, progressTest: false, final: true };
}
