/** One result for each promise of a campaign's systems. The terminal, the page, `--json` and JUnit all show these. */
import type { PromiseResult } from '../../report/overview/updates.ts';
import { clusterPromises } from '../../run/verdict/promises.ts';
import type { Checked } from '../../store/run-record.ts';
import { counted } from '../../support/format.ts';
import { isPart } from '../record/gaps.ts';
import type { CampaignRecord, CampaignRun, KeptInRecord, Promised } from '../record/record.ts';
import { judgedWorkloads } from '../record/workloads.ts';
import { faultsOf } from './coverage.ts';

/** What a run, or the test of a kept finding, shows about promises. */
interface Source {
  readonly system: string;
  /** Absent for a kept finding. */
  readonly run?: CampaignRun;
  /** How the evidence names a kept finding. */
  readonly kept?: string;
  /** Not empty if all that it shows is accepted as known. */
  readonly accepted: readonly string[];
  /** Their checks passed. That is evidence only if the run passed. */
  readonly passed: readonly string[];
  readonly broken: readonly string[];
  readonly doubted: readonly string[];
  /** An earlier version recorded that one of them may be broken, but not which. */
  readonly unclear: readonly string[];
}

const stateOrder: readonly PromiseResult['state'][] = ['broken', 'held', 'not tested'];

export function promisesOf(record: CampaignRecord): PromiseResult[] {
  const { promised = [], kept = [] } = record;
  const sources = [...judgedWorkloads(record).map(sourceOfRun), ...kept.map(sourceOfKept)];
  const seen = sources.flatMap(({ system, run, passed, broken, doubted, unclear }) =>
    [...passed, ...broken, ...doubted, ...unclear].map((promise) => ({
      system,
      promise,
      ...(run && { workload: run.workload }),
    })),
  );
  return [...Map.groupBy([...promised, ...seen], ({ system }) => system)].flatMap(([system, all]) => {
    const own = sources.filter((source) => source.system === system);
    return [...workloadsByPromise(all)]
      .map(([promise, workloads]) => ({ system, promise, ...resultOf(promise, workloads, own, record) }))
      .sort((a, b) => stateOrder.indexOf(a.state) - stateOrder.indexOf(b.state));
  });
}

/** The list for one system before any run. `searched` names the workloads of its default campaign. */
export const promisesBeforeSearch = (promised: readonly Promised[], searched: readonly string[]): PromiseResult[] =>
  [...workloadsByPromise(promised)].map(([promise, workloads]) => {
    const drawn = workloads.filter((workload) => searched.includes(workload));
    const how = workloads.length === 0 ? 'checked in every run' : `by the workload ${drawn[0]}`;
    const why = workloads.length > 0 && drawn.length === 0 ? byName(workloads) : how;
    return { system: promised[0]?.system ?? '', promise, state: 'not tested', why };
  });

/** No workloads for a promise that every run checks. */
const workloadsByPromise = (all: readonly Promised[]): Map<string, string[]> =>
  new Map(
    Array.from(
      Map.groupBy(all, ({ promise }) => promise),
      ([promise, same]) => [promise, [...new Set(same.flatMap(({ workload }) => workload ?? []))]],
    ),
  );

const byName = ([workload]: readonly string[]): string => `use --workload ${workload}`;

type Result = Omit<PromiseResult, 'system' | 'promise'>;

function resultOf(
  promise: string,
  workloads: readonly string[],
  sources: readonly Source[],
  record: CampaignRecord,
): Result {
  const having = (field: 'passed' | 'broken' | 'doubted' | 'unclear'): Source[] =>
    sources.filter((source) => source[field].includes(promise));
  const notTested = (why: string): Result => ({ state: 'not tested', why });
  if (having('broken').length > 0) return { state: 'broken', ...describeSources(having('broken')) };
  if (having('doubted').length > 0) {
    const { why, accepted } = describeSources(having('doubted'));
    return accepted ? { ...notTested(`suspect, ${why}`), accepted } : notTested(`suspect ${why}`);
  }
  if (having('unclear').length > 0) return notTested('may be broken; repeat the campaign');
  const passes = runsOf(having('passed')).filter(({ verdict, isTrial }) => verdict === 'pass' && !isTrial);
  const evidence = passes.filter((run) => run.races !== undefined || hasFaults(run));
  if (evidence.length > 0) return { state: 'held', why: describeEvidence(evidence) };
  const tried = runsOf(sources).filter(({ workload }) => workloads.length === 0 || workloads.includes(workload));
  return notTested(remedyOf({ workloads, passes, tried }, record));
}

interface Attempts {
  readonly workloads: readonly string[];
  /** The runs that passed its check, all without faults. */
  readonly passes: readonly CampaignRun[];
  /** All runs of its workloads. */
  readonly tried: readonly CampaignRun[];
}

function remedyOf({ workloads, passes, tried }: Attempts, record: CampaignRecord): string {
  const { scope, runs } = record;
  const violations = new Set(
    runs.filter(({ verdict, accepted }) => verdict === 'violation' || accepted).map(clusterOf),
  );
  if (tried.some((run) => violations.has(clusterOf(run)))) return 'first fix what is broken';
  if (tried.some(({ verdict }) => verdict !== 'pass')) return 'its runs proved too little';
  if (tried.some(hasFaults)) return 'its runs gave it no data';
  if (isPart(record)) return 'merge the other shards';
  const isSearched = workloads.length === 0 || workloads.some((workload) => scope?.allowed[workload] !== undefined);
  if (scope !== undefined && isSearched)
    return passes.length > 0 ? 'no faults yet; use --for 1h' : 'search longer: --for 1h';
  if (tried.length > 0) return 'no faults; use --nemesis all';
  return workloads.length === 0 || runs.length < record.planned ? 'no run of it finished' : byName(workloads);
}

const runsOf = (sources: readonly Source[]): CampaignRun[] => sources.flatMap(({ run }) => run ?? []);

/** The workloads that shared a cluster have the same place. */
const clusterOf = (run: CampaignRun): unknown => run.place ?? run;

const clustersIn = (runs: readonly CampaignRun[]): CampaignRun[] =>
  // Only some of a cluster's entries have the counts of its faults.
  [...Map.groupBy(runs, clusterOf).values()].flatMap((same) => same.find(({ reached }) => reached) ?? same.slice(0, 1));

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, one) => sum + one, 0);

const injectionsOf = ({ reached }: CampaignRun): number | undefined =>
  reached?.faults && sumOf(Object.values(reached.faults));

/** A run without counts passes only if the faults that it did not skip took effect. */
const hasFaults = (run: CampaignRun): boolean =>
  (injectionsOf(run) ?? faultsOf(run).filter((fault) => fault !== 'none').length) > 0;

function describeEvidence(runs: readonly CampaignRun[]): string {
  if (runs.every(({ races }) => races !== undefined)) return counted(runs.length, 'race');
  const operations = counted(sumOf(runs.map(({ checked }) => checked?.operations ?? 0)), 'operation');
  const clusters = clustersIn(runs);
  const faults = sumOf(clusters.map((run) => injectionsOf(run) ?? 0));
  return `${operations}, ${faults > 0 ? counted(faults, 'fault') : counted(clusters.length, 'run')}`;
}

function describeSources(sources: readonly Source[]): Pick<Result, 'why' | 'accepted'> {
  const open = sources.filter(({ accepted }) => accepted.length === 0);
  if (open.length === 0) {
    const accepted = [...new Set(sources.flatMap((source) => source.accepted))];
    return { why: `accepted as known: ${accepted.join(', ')}`, accepted };
  }
  const { length } = clustersIn(runsOf(open));
  const kept = open.flatMap((source) => (source.kept === undefined ? [] : `kept finding ${source.kept}`));
  return { why: `in ${[...(length === 0 ? [] : [counted(length, 'run')]), ...kept].join(', ')}` };
}

const racePromise = 'requests do not race';
const knownBugPromise = 'no known bug recurs';

/** For a violation whose record names no promise. */
function promiseAgainst(kind: string): string {
  if (kind === 'node crashed') return clusterPromises.crash;
  if (kind === 'no progress' || kind === 'no recovery') return clusterPromises.progress;
  return kind === '' ? knownBugPromise : `no ${kind}`;
}

function sourceOfRun(run: CampaignRun): Source {
  const { system, verdict, races, kind, checked } = run;
  const isViolation = verdict === 'violation';
  const accepted = isViolation ? [] : (run.accepted ?? []);
  const source = { system, run, accepted };
  if (races !== undefined)
    return { ...source, passed: [racePromise], broken: isViolation ? [racePromise] : [], doubted: [], unclear: [] };
  return { ...source, ...shownBy(checked, isViolation || accepted.length > 0, promiseAgainst(kind), isViolation) };
}

function sourceOfKept({ system, name, verdict, state, checked }: KeptInRecord): Source {
  const isViolation = verdict === 'violation';
  const accepted = state === 'accepted' ? [name] : [];
  const shown = shownBy(checked, isViolation || accepted.length > 0, knownBugPromise, isViolation);
  return { system, kept: name, accepted, ...shown, passed: [] };
}

/** `hasFailed`: it has a violation or an accepted finding. If `checked` does not say of what, that breaks `fallback`. */
function shownBy(
  checked: Checked | undefined,
  hasFailed: boolean,
  fallback: string,
  isViolation: boolean,
): Pick<Source, 'passed' | 'broken' | 'doubted' | 'unclear'> {
  const { guarantees = [], broken, doubted = [] } = checked ?? {};
  // A companion also sees the crash that another workload of its cluster reports.
  if (!hasFailed) return { passed: guarantees, broken: [], doubted, unclear: [] };
  if (broken === undefined) return { passed: [], broken: [fallback], doubted, unclear: guarantees };
  const isExplained = broken.length > 0 || (!isViolation && doubted.length > 0);
  return { passed: guarantees, broken: isExplained ? broken : [fallback], doubted, unclear: [] };
}
