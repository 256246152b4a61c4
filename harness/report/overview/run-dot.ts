import type { RunHead } from '../../store/head.ts';
import type { RunSummary } from '../../store/run-summary.ts';
import { totalOf } from '../../store/stored-runs.ts';
import type { RunDot } from './overview.ts';

type VerdictSummary = Pick<RunSummary, 'verdict' | 'why' | 'diagnosis'>;

/** A stored run as a dot; `id` is its directory, relative to the store. */
export function dotOf(id: string, run: RunHead, verdict: VerdictSummary | undefined): RunDot {
  const { system, workload, nemesis, environment, bugs, seed, startedAt, campaign, commit, command } = run;
  const { ok, failed, unknown } = totalOf(run);
  const failedRace = run.races?.find((race) => race.verdict === 'violation');
  return {
    id,
    system,
    workload,
    nemesis,
    environment,
    bugs,
    seed,
    startedAt,
    command,
    ...outcomeOf(verdict),
    ...(run.races && { races: run.races }),
    ...(failedRace && { kind: kindOf(failedRace) }),
    operations: ok + failed + unknown,
    ...(commit === undefined ? {} : { commit }),
    ...(campaign === undefined ? {} : { campaign }),
  };
}

/** The verdict is `interrupted` if the run has none. */
export function outcomeOf(
  verdict: VerdictSummary | undefined,
): Pick<RunDot, 'verdict' | 'headline' | 'kind' | 'fault' | 'otherFailures'> {
  const fault = verdict?.diagnosis?.association?.fault;
  const otherFailures = verdict?.diagnosis?.otherFailures?.map(({ kind, headline, isRestatement }) => ({
    kind,
    headline,
    ...(isRestatement && { isRestatement }),
  }));
  return {
    verdict: verdict?.verdict ?? 'interrupted',
    headline: verdict?.diagnosis?.headline ?? verdict?.why ?? '',
    kind: kindOf(verdict),
    ...(otherFailures && { otherFailures }),
    ...(fault === undefined ? {} : { fault }),
  };
}

function kindOf(verdict: VerdictSummary | undefined): string {
  if (verdict?.verdict !== 'violation') return '';
  return verdict.diagnosis?.kind ?? normalizeReason(verdict.why);
}

/** Derives a kind for a verdict without a diagnosis by masking the details that vary between runs. */
const normalizeReason = (why: string): string =>
  (/^not linearizable: no order explains \S+/.exec(why)?.[0] ?? why)
    .replaceAll(/ \(and \d+ more[^)]*\)/g, '')
    .replaceAll(/"(?:[^"\\]|\\.)*"|\b[a-z]?\d[\d.]*\b/g, '…');
