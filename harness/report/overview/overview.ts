import { rankOf } from '../../diagnosis/failures/rank.ts';
import type { Doubt } from '../../store/doubts.ts';
import type { RaceHead } from '../../store/head.ts';
import type { VerdictKind } from '../../store/run-record.ts';
import { normalizeNemesis } from '../../support/format.ts';

/** The summary of a run, displayed as a dot in the overview. */
export interface RunDot {
  /** Its directory, relative to the store, with forward slashes. */
  readonly id: string;
  readonly system: string;
  readonly workload: string;
  readonly nemesis: string;
  readonly environment: string;
  readonly bugs: readonly string[];
  readonly seed: number;
  /** Only for the directory of a `faultline race`. */
  readonly races?: readonly RaceHead[];
  /** ISO 8601. */
  readonly startedAt: string;
  readonly verdict: VerdictKind | 'interrupted' | 'error';
  /** Only from the server: the verdict is `interrupted`, because it is still to come. See `stateOf`. */
  readonly isRunning?: true;
  /** See `Diagnosis`. Falls back to the verdict's reason. */
  readonly headline: string;
  /** The kind of failure, used for grouping; empty if the run did not fail. */
  readonly kind: string;
  readonly otherFailures?: OtherKind[];
  /** The fault that is significantly associated with the failure, if any. */
  readonly fault?: string;
  readonly operations: number;
  /** The commit of the user's project. */
  readonly commit?: string;
  /** The id of the campaign that ran it. */
  readonly campaign?: string;
  /** Only from the server: its entry in that campaign's record, unless the run simply passed. See `runsOfCampaign`. */
  readonly entry?: RunDot;
  /** The run that this one repeats, which an overload left undecided. */
  readonly firstAttempt?: { readonly id: string; readonly why: string; readonly overload: string };
  /** The run's directory was deleted or never existed, so only the campaign's record remains. */
  readonly missing?: true;
  /** The command that repeats it. */
  readonly command: readonly string[];
  /** In a campaign, for a violation: a few lines of its story. */
  readonly story?: string[];
  readonly shrunk?: ShrunkFinding;
  /** In a campaign: the names of the accepted findings that it showed. They do not count towards its verdict. */
  readonly accepted?: string[];
  /** In a campaign that has accepted findings: why the violation is none of them. */
  readonly whyNew?: string;
  /** The accepted finding that such a violation could be a new symptom of. */
  readonly mayBe?: string;
  /** It measured the system before a search. */
  readonly isTrial?: true;
  /** In a campaign, for an undecided run. */
  readonly doubts?: Doubt[];
  /** For a suspect that lasts: what replays with fewer faults have shown. */
  readonly investigation?: Investigation;
}

export const stateOf = ({ verdict, isRunning }: RunDot): RunDot['verdict'] | 'running' =>
  isRunning ? 'running' : verdict;

/** The runs as the campaign has judged them. For example, a run with only accepted findings has passed. */
export const runsOfCampaign = (runs: readonly RunDot[], id: string): RunDot[] =>
  runs.filter(({ campaign }) => campaign === id).map((run) => run.entry ?? run);

/** A stored command names the run `id` by the path that its store had at the time. */
export const withRunPath = (command: readonly string[], id: string, path: string): string[] =>
  command.map((word) => (id !== '' && `/${word}`.endsWith(`/${id}`) ? path : word));

export interface Investigation {
  readonly result: string;
  /** The kinds of fault of the replay in which it recurred, and that replay's directory and story. */
  readonly faults?: string[];
  readonly id?: string;
  readonly story?: string[];
}

/** The system and the kind of a suspect that the run has waited for in vain. Such runs form one group. */
export function lastingKindOf({ system, doubts: [first] = [] }: RunDot): string | undefined {
  return first?.boundSeconds === undefined ? undefined : `${system} ${first.kind}`;
}

/** See `Diagnosis.otherFailures`. */
export interface OtherKind {
  readonly kind: string;
  readonly headline: string;
  readonly story?: string[];
  readonly isRestatement?: true;
}

/** What `campaign --shrink` has made of a run. */
export interface ShrunkFinding {
  /** The directory of the result, relative to the store. Absent if the run was not shrunk. */
  readonly id?: string;
  readonly story: string[];
  /** Sentences about its size, its rate and its cause. */
  readonly results: string[];
  /** On real processes: the number of replays that confirm a fix. */
  readonly times?: number;
  /** A recipe repeats it, so only a kept finding can confirm a fix. */
  readonly isRecipe?: true;
}

/** A race has its own replay, and a run with `--at` has nothing to remove. */
export const isReplayable = ({ id, verdict, races, command, missing }: RunDot): boolean =>
  verdict === 'violation' && id !== '' && !missing && races === undefined && !command.includes('--at');

/** The command to run next on a replayable run: it shrinks the run, or tests a fix with the shrunk one. */
export function nextCommand(
  { id, shrunk, kind }: RunDot,
  pathOf: (id: string) => string,
  isSecondary = false,
): string[] {
  const replay = ['npx', 'faultline', 'replay', pathOf(shrunk?.id ?? id)];
  if (shrunk?.id === undefined) return [...replay, '--shrink', ...(isSecondary ? ['--kind', kind] : [])];
  if (shrunk.isRecipe) return ['npx', 'faultline', 'keep', pathOf(shrunk.id)];
  return shrunk.times === undefined ? replay : [...replay, '--times', String(shrunk.times)];
}

/** The runs of one system, workload and nemesis, oldest first. */
export interface Cell {
  readonly system: string;
  readonly workload: string;
  /** See `inOrder`. */
  readonly nemesis: string;
  readonly runs: readonly RunDot[];
}

/** Failures with the same system, kind and associated fault. */
export interface FailureGroup {
  readonly system: string;
  readonly kind: string;
  readonly fault: string | undefined;
  /** Oldest first. */
  readonly runs: readonly RunDot[];
  /** The run with the fewest operations. A trial only if there is no other, since it replays less reliably. */
  readonly smallest: RunDot;
  /** Each of these runs has another failure as its headline. */
  readonly isSecondary?: true;
}

export interface Overview {
  readonly cells: readonly Cell[];
  /** Most frequent first. The secondary ones follow, the most severe first. */
  readonly groups: readonly FailureGroup[];
  /** The kinds that have no group, because they only restate the failures of one. */
  readonly restated: readonly string[];
}

export function overviewOf(runs: readonly RunDot[]): Overview {
  const sorted = [...runs].sort((a, b) => (a.startedAt < b.startedAt ? -1 : a.startedAt > b.startedAt ? 1 : 0));
  const cells = grouped(sorted, ({ system, workload, nemesis }) => [system, workload, normalizeNemesis(nemesis)]).map(
    (own) => {
      const { system, workload, nemesis } = own[0]!;
      return { system, workload, nemesis: normalizeNemesis(nemesis), runs: own };
    },
  );
  const failures = sorted.filter(({ kind }) => kind !== '');
  const groups = failureGroups(failures);
  const hidden = failures
    .flatMap(({ fault: _, story: __, shrunk: ___, otherFailures = [], ...run }) =>
      otherFailures.map((other) => ({ ...run, ...other })),
    )
    .filter((run) => !groups.some(({ system, kind }) => system === run.system && kind === run.kind));
  const distinct = hidden.filter(({ isRestatement }) => !isRestatement);
  const secondary = failureGroups(distinct)
    .map((group): FailureGroup => ({ ...group, isSecondary: true }))
    .sort((a, b) => rankOf(a.kind) - rankOf(b.kind));
  const restated = [...new Set(hidden.map(({ kind }) => kind))].filter(
    (kind) => !distinct.some((run) => run.kind === kind),
  );
  return { cells, groups: [...groups, ...secondary], restated };
}

function failureGroups(failures: readonly RunDot[]): FailureGroup[] {
  const groups = grouped(failures, ({ system, kind, fault }) => [system, kind, fault]).map((own) => {
    const { system, kind, fault } = own[0]!;
    const ofSearch = own.filter(({ isTrial }) => !isTrial);
    const smallest = (ofSearch.length > 0 ? ofSearch : own).reduce((smallestSoFar, run) =>
      run.operations < smallestSoFar.operations ? run : smallestSoFar,
    );
    return { system, kind, fault, runs: own, smallest };
  });
  return groups.sort((a, b) => b.runs.length - a.runs.length);
}

/** Groups runs by key, in order of first occurrence. */
function grouped(runs: readonly RunDot[], nameOf: (run: RunDot) => unknown): RunDot[][] {
  return [...Map.groupBy(runs, (run) => JSON.stringify(nameOf(run))).values()];
}
