import type { InvariantSummary } from '../../checkers/properties/applications/invariants.ts';
import type { ExitOutcome } from '../support/exit-codes.ts';
import { oneLine } from '../support/terminal.ts';
import { type Doubt, doubtRules, isSuspect } from './doubts.ts';
import { invariantsIn } from './invariants.ts';
import type { FaultRecord, RunRecord, VerdictRecord } from './run-record.ts';
import type { TrialResult } from './trial-result.ts';

/** The output of `run --json`, and of `campaign --json` for each run. */
export interface RunSummary {
  readonly dir: string;
  readonly report: string;
  readonly verdict: VerdictRecord['verdict'];
  readonly why: string;
  /** Present for a violation. */
  readonly diagnosis?: VerdictRecord['diagnosis'];
  /** For transactional workloads: the isolation level that was checked, and the strongest levels that held. */
  readonly isolation?: { readonly checked: string; readonly strongest: readonly string[] };
  /** For the workload `requests`: the result of each invariant, and how often it was checked. */
  readonly invariants?: readonly InvariantSummary[];
  /** The reasons not to pass, other than a violation; the most serious first. */
  readonly doubts?: readonly Doubt[];
  /** Remarks on what the run tested, such as keys that were not read back. */
  readonly notes?: readonly string[];
  /** What would have been doubts, had the system not declared it in `allowDoubts`. */
  readonly declared?: readonly string[];
  /** How the machine was overloaded. Only for an undecided run, and only if that can explain all that it lacks. */
  readonly overload?: string;
  /** Only from a campaign, for a trial that measured the system and found something. */
  readonly trial?: TrialResult;
  /** Only from a campaign, for a run that it repeated. */
  readonly firstAttempt?: FirstAttempt;
  readonly system: string;
  readonly workload: string;
  /** The workloads that shared the cluster, and the runs of those with a problem of their own. */
  readonly companions?: RunRecord['companions'];
  readonly companionRuns?: readonly RunSummary[];
  readonly nemesis: string;
  readonly seed: number;
  readonly operations: RunRecord['operations'];
  readonly faults: readonly FaultRecord[];
  /** The faults that the verdict does not cover, each with the reason and the remedy. */
  readonly skippedFaults?: RunRecord['skippedFaults'];
  /** With `--at`: the crashes, and the crash points that were observed. */
  readonly crash?: RunRecord['crash'];
  readonly opsPerSecond: number;
  /** By operation name, for the load phase. */
  readonly latencies?: VerdictRecord['latencies'];
  /** The longest outages and the changes of leader, by fault. */
  readonly availability?: VerdictRecord['availability'];
  /**
   * An infrastructure error in the environment, store or host. The run then counts as an error, unless it is a
   * violation.
   */
  readonly infrastructureError?: string;
}

/** A run that an overload left undecided. */
export interface FirstAttempt {
  readonly dir: string;
  readonly why: string;
  readonly overload: string;
}

interface SummaryInput {
  readonly directory: string;
  /** Undefined if no report was written. */
  readonly reportPath: string | undefined;
  readonly record: RunRecord;
  readonly verdict: VerdictRecord;
  readonly infrastructureError?: string;
  readonly companionRuns?: readonly SummaryInput[];
}

export function declaredIn({ coverage }: VerdictRecord): Pick<RunSummary, 'declared'> {
  const declared = coverage.filter((check) => check.declared).map(({ what }) => what);
  return declared.length === 0 ? {} : { declared };
}

/** A repetition that passes must not replace a suspect. */
export function overloadIn(record: VerdictRecord): Pick<RunSummary, 'overload'> {
  const overload = record.coverage.find(({ cause }) => cause === 'overload');
  const explainsAll = record.doubts.every((one) => one.class === 'thin' || doubtRules[one.kind].followsOverload);
  return overload !== undefined && record.verdict === 'undecided' && explainsAll ? { overload: overload.what } : {};
}

export const summarise = ({
  directory,
  reportPath,
  record: run,
  verdict,
  infrastructureError,
  companionRuns = [],
}: SummaryInput): RunSummary => ({
  dir: directory,
  report: reportPath ?? '',
  verdict: verdict.verdict,
  why: verdict.why,
  ...(verdict.diagnosis && { diagnosis: verdict.diagnosis }),
  ...isolationIn(verdict),
  ...(invariantsIn(verdict.findings).length > 0 && { invariants: invariantsIn(verdict.findings) }),
  ...(verdict.doubts.length > 0 && { doubts: verdict.doubts }),
  ...(verdict.notes && { notes: verdict.notes }),
  ...declaredIn(verdict),
  ...(infrastructureError === undefined && overloadIn(verdict)),
  system: run.system,
  workload: run.workload,
  ...(run.companions && { companions: run.companions }),
  ...(companionRuns.length > 0 && { companionRuns: companionRuns.map(summarise) }),
  nemesis: run.nemesis,
  seed: run.seed,
  operations: run.operations,
  faults: run.faults,
  ...(run.skippedFaults && { skippedFaults: run.skippedFaults }),
  ...(run.crash && { crash: run.crash }),
  opsPerSecond: run.opsPerSecond,
  ...(verdict.latencies && { latencies: verdict.latencies }),
  ...(verdict.availability && { availability: verdict.availability }),
  ...(infrastructureError !== undefined && { infrastructureError }),
});

function isolationIn({ findings }: VerdictRecord): Pick<RunSummary, 'isolation'> {
  for (const { details } of findings) {
    const { isolation, strongest } = (details ?? {}) as Readonly<Record<string, unknown>>;
    if (typeof isolation === 'string' && Array.isArray(strongest))
      return { isolation: { checked: isolation, strongest } };
  }
  return {};
}

/** A violation takes precedence over an infrastructure error. */
export const endOf = ({
  verdict,
  infrastructureError,
}: Pick<RunSummary, 'verdict' | 'infrastructureError'>): ExitOutcome =>
  infrastructureError === undefined || verdict === 'violation' ? verdict : 'error';

/** Of the stored runs of a cluster, the first with the most serious result. */
export function decisiveRun(main: RunSummary): RunSummary {
  const all = [main, ...(main.companionRuns ?? [])];
  return (
    all.find((run) => endOf(run) === 'violation') ??
    all.find((run) => endOf(run) === 'error') ??
    all.find(({ doubts }) => doubts?.some(isSuspect)) ??
    all.findLast(({ verdict }) => verdict !== 'pass') ??
    main
  );
}

/** The result of all workloads of a cluster. It is a pass only if each of them passed. */
export function overallResult(main: RunSummary): RunSummary {
  const { companions = [], companionRuns } = main;
  const decisive = decisiveRun(main);
  if (decisive !== main) return { ...decisive, companions, ...(companionRuns && { companionRuns }) };
  const open = companions.find(({ verdict }) => verdict !== 'pass');
  if (open === undefined || main.verdict !== 'pass') return main;
  return { ...main, verdict: open.verdict, why: `${open.workload}: ${open.why}`, doubts: open.doubts };
}

/** The verdict and its headline in one line: `violation: 184 acknowledged writes were lost`. */
export function verdictLine(verdict: VerdictRecord | undefined): string {
  if (verdict === undefined) return 'interrupted: the run ended before it was checked';
  const why = verdict.diagnosis?.headline ?? verdict.why;
  return why === '' ? verdict.verdict : `${verdict.verdict}: ${oneLine(why)}`;
}
