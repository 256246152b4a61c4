/** Adds the outcome of a seed to the record of a soak. */
import { commandOf, plan, type RunRequest } from '../../../run/plan.ts';
import { primaryChecker } from '../seeds/catches.ts';
import { formatDivergence } from '../seeds/divergence.ts';
import type { SeedReport } from '../seeds/one-run.ts';
import { isShrinkable, isViolation } from '../seeds/seeds.ts';
import { isSuspectSeed } from '../seeds/summary.ts';
import { addReport, isUndecided } from '../seeds/totals.ts';
import type { ListedSeed, SoakExample, SoakGroup, SoakRecord } from './record.ts';

export const maxListed = 20;
const maxFirstSeeds = 5;
/** A user's checker may put a key or a count into its kind. */
const maxGroups = 100;
const overflow = { workload: 'any workload', checker: 'any checker', kind: 'other failures' };

/** Returns the group that the report has created, if any. */
export function tallyReport(record: SoakRecord, report: SeedReport, request: RunRequest): SoakGroup | undefined {
  const { seed, why, divergence } = report;
  addReport(record.totals, report);
  if (isUndecided(report)) {
    // Suspects come first, so that blind seeds do not crowd them out of the list.
    const all = [...record.undecided, { seed, why, doubts: [...(report.doubts ?? [])], ...replayOf(report, request) }];
    record.undecided = all.sort((a, b) => Number(isSuspectSeed(b)) - Number(isSuspectSeed(a))).slice(0, maxListed);
  }
  if (divergence) list(record.nondeterministic, () => ({ seed, why: formatDivergence(divergence).join('\n') }));
  for (const [name, ok] of Object.entries(report.shown))
    if (!ok) record.firstMisses[name] ??= { seed, why, ...replayOf(report, request) };
  return isViolation(report) ? tallyFailure(record.groups, report, request) : undefined;
}

export function tallyError({ errors }: SoakRecord, error: unknown, request: RunRequest): void {
  const { seed } = request;
  const why = (error instanceof Error ? error.message : String(error)).replace(`seed ${seed}: `, '');
  errors.count++;
  list(errors.first, () => ({ seed, why, command: commandOf(plan(request)) }));
}

function list(seeds: ListedSeed[], entry: () => ListedSeed): void {
  if (seeds.length < maxListed) seeds.push(entry());
}

const replayOf = ({ divergence }: SeedReport, request: RunRequest): { command?: string[] } =>
  divergence === undefined ? { command: commandOf(plan(request)) } : {};

function tallyFailure(groups: SoakGroup[], report: SeedReport, request: RunRequest): SoakGroup | undefined {
  const { seed, events, explanation, why } = report;
  const checker = primaryChecker(report.catches) ?? 'unknown';
  const own = { workload: request.workload, checker, kind: report.failureKind ?? checker };
  const find = (key: typeof own): SoakGroup | undefined =>
    groups.find((one) => one.workload === key.workload && one.checker === key.checker && one.kind === key.kind);
  const key = groups.length < maxGroups || find(own) !== undefined ? own : overflow;
  const example = (): SoakExample => ({
    seed,
    headline: why,
    sentence: '',
    ...explanation,
    ...replayOf(report, request),
  });
  const known = find(key);
  const group = known ?? { ...key, count: 0, firstSeeds: [], example: example(), shrinkAttempts: 0 };
  if (known === undefined) groups.push(group);
  group.count++;
  group.firstSeeds = [...group.firstSeeds, seed].sort((a, b) => a - b).slice(0, maxFirstSeeds);
  if (group.example.command === undefined && report.divergence === undefined) group.example = example();
  const { candidate, shrinkAttempts } = group;
  if (isShrinkable(report) && (candidate === undefined || (shrinkAttempts > 0 && events < candidate.events)))
    group.candidate = { seed, events };
  return known === undefined ? group : undefined;
}
