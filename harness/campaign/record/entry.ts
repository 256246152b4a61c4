import { join, relative, resolve, sep } from 'node:path';
import { withoutSecrets } from '../../config/secret-options.ts';
import { commandOfJob } from '../../extensions/web-apps/jobs/jobs.ts';
import { detailLines } from '../../extensions/web-apps/report/text.ts';
import { notesOf } from '../../report/data/warnings.ts';
import type { OtherKind } from '../../report/overview/overview.ts';
import { dotOf, outcomeOf } from '../../report/overview/run-dot.ts';
import { invariantDetails } from '../../report/story-text.ts';
import { situationNotes } from '../../run/verdict/situations.ts';
import type { OtherFailure } from '../../store/diagnosis.ts';
import { readRunRecord, readVerdictRecord } from '../../store/layout.ts';
import { prunePass } from '../../store/prune-pass.ts';
import { endOf } from '../../store/run-summary.ts';
import { storedRuns, totalOf } from '../../store/stored-runs.ts';
import { defined } from '../../support/defined.ts';
import type { FinishedRun } from '../execution/dispatch.ts';
import { guaranteesIn } from './guarantees.ts';
import { doubtsOfFinished, verdictOf } from '../execution/progress.ts';
import type { CampaignRun } from './record.ts';
import { shortStory } from '../../diagnosis/short-story.ts';

/** Builds the campaign record's entry for a finished run. */
export async function campaignRun(store: string, campaign: string, run: FinishedRun): Promise<CampaignRun> {
  const judged = withDoubts(withTriage(store, await entryOf(store, campaign, run), run), run);
  const entry = { ...judged, setup: setupOf(run) };
  if (run.firstAttempt === undefined) return entry;
  const { dir, why, overload } = run.firstAttempt;
  return { ...entry, firstAttempt: { id: idIn(store, dir), why, overload } };
}

function setupOf({ plan }: FinishedRun): Record<string, string> {
  const { system, options } = plan.request;
  const { isolation, progressWithin } = 'races' in plan ? {} : plan.request;
  return {
    system,
    ...Object.fromEntries(plan.bugs.map((name) => [`bug ${name}`, 'planted'])),
    ...(isolation !== undefined && { isolation }),
    ...(progressWithin !== undefined && { 'progress-within': progressWithin }),
    ...Object.fromEntries(Object.entries(withoutSecrets(options)).map(([name, value]) => [`option ${name}`, value])),
  };
}

function withDoubts(entry: CampaignRun, run: FinishedRun): CampaignRun {
  const doubts = doubtsOfFinished(run);
  if (entry.verdict !== 'undecided' || doubts.length === 0) return entry;
  return { ...entry, doubts: [...doubts] };
}

/** A run whose violations are all accepted passes. Otherwise, its entry is about those that are new. */
function withTriage(store: string, entry: CampaignRun, run: FinishedRun): CampaignRun {
  if (run.triage === undefined) return entry;
  const { accepted, newFinding, doubts } = run.triage;
  const { otherFailures: _, story: __, explanation, fault, ...rest } = entry;
  const head = { ...rest, ...(accepted.length > 0 && { accepted: [...accepted] }) };
  if (newFinding === undefined) {
    const verdict = verdictOf(run);
    const error = run.result.kind === 'summary' ? run.result.summary.infrastructureError : undefined;
    return { ...head, verdict, kind: verdict === 'error' ? 'error' : '', headline: error ?? doubts[0]?.what ?? '' };
  }
  const [first, ...others] = newFinding.failures.map(briefFailure);
  const { isRestatement: ___, ...failure } = defined(first, 'a new finding has a failure');
  const id = idIn(store, newFinding.directory);
  const isSame = id === entry.id && failure.kind === entry.kind;
  return {
    ...head,
    ...failure,
    id,
    whyNew: newFinding.why,
    ...(newFinding.mayBe !== undefined && { mayBe: newFinding.mayBe }),
    ...(isSame && explanation && { explanation }),
    ...(isSame && fault !== undefined && { fault }),
    ...(others.length > 0 && { otherFailures: others }),
  };
}

const briefFailure = ({ kind, headline, story = [], isRestatement }: OtherFailure): OtherKind => ({
  kind,
  headline,
  ...(story.length > 0 && { story: shortStory(story) }),
  ...(isRestatement && { isRestatement }),
});

/** A run that shows an accepted finding keeps its files, and so does a race. */
export async function prunedIfPass(store: string, run: CampaignRun): Promise<CampaignRun> {
  if (run.verdict !== 'pass' || run.accepted !== undefined || run.races !== undefined) return run;
  await prunePass(join(store, run.id));
  return { ...run, missing: true };
}

export const idIn = (store: string, directory: string): string =>
  relative(resolve(store), directory).split(sep).join('/');

async function entryOf(store: string, campaign: string, run: FinishedRun): Promise<CampaignRun> {
  const { result, wallMs } = run;
  const idOf = (directory: string): string => idIn(store, directory);
  if (result.kind === 'races') {
    const own = defined(result.record.results[0], 'a race of a campaign has one result');
    const races = [{ race: own.race, verdict: own.verdict, why: own.why, findings: own.findings.length }];
    const explanation = [...detailLines(own), ...result.record.notes];
    return {
      ...withoutDirectory(run),
      ...outcomeOf(own),
      id: idOf(defined(result.dir, 'a race of a campaign is stored')),
      races,
      explanation,
      campaign,
      wallMs,
    };
  }
  if (result.kind !== 'summary') {
    const left = 'races' in run.plan ? undefined : await findCrashedRun(store, run);
    const outcome = result.kind === 'error' ? error(result.why) : outcomeOf(undefined);
    return { ...withoutDirectory(run), ...outcome, id: left === undefined ? '' : idOf(left), campaign, wallMs };
  }
  const { summary } = result;
  const id = idOf(summary.dir);
  const record = await readRunRecord(summary.dir);
  // Take the verdict from the run's summary: it may not have been stored if the disk was full.
  const checked = record.ok
    ? dotOf(id, record.record, summary)
    : { ...withoutDirectory(run), ...outcomeOf(summary), id };
  const verdict = await readVerdictRecord(summary.dir);
  // A campaign lists the situations that none of its runs reached.
  const ofSituations = verdict.ok ? situationNotes(verdict.record.coverage) : [];
  const notes = (verdict.ok ? notesOf(verdict.record) : (summary.notes ?? [])).filter(
    (note) => !ofSituations.includes(note),
  );
  const broken =
    endOf(summary) === 'error'
      ? error(defined(summary.infrastructureError, 'a run that ends in an error names it'))
      : {};
  const { diagnosis, invariants = [] } = summary;
  const ofCrash = diagnosis?.crashTrace === undefined ? [] : [diagnosis.sentence, ...diagnosis.crashTrace];
  const explanation = [...ofCrash, ...invariantDetails(invariants, diagnosis)];
  return {
    ...checked,
    ...broken,
    ...(explanation.length > 0 && { explanation }),
    ...(diagnosis !== undefined && diagnosis.story.length > 0 && { story: shortStory(diagnosis.story) }),
    ...(diagnosis?.otherFailures && { otherFailures: diagnosis.otherFailures.map(briefFailure) }),
    ...(summary.trial && { isTrial: true }),
    ...(notes.length > 0 && { notes }),
    ...(summary.verdict === 'pass' && summary.declared && { declared: [...summary.declared] }),
    ...(verdict.ok && {
      checked: { guarantees: guaranteesIn(verdict.record.findings), operations: totalOf(summary).ok },
    }),
    ...(summary.availability && { availability: summary.availability }),
    ...(verdict.ok && verdict.record.reached && { reached: verdict.record.reached }),
    ...(summary.skippedFaults && { skippedFaults: summary.skippedFaults }),
    ...(record.ok && { nodes: record.record.nodes.length }),
    bugs: [...checked.bugs],
    command: [...checked.command],
    campaign,
    wallMs,
  };
}

/** Finds the directory of a run that crashed, which holds its nodes' logs. */
async function findCrashedRun(store: string, { plan, startedAt }: FinishedRun): Promise<string | undefined> {
  const { system, workload, nemesis, seed } = plan;
  const filter = { system: system.name, workload: workload.name, nemesis };
  const runs = await storedRuns(store, filter, maxRecentRuns);
  return runs.find((run) => run.seed === seed && run.startedAt >= startedAt.toISOString())?.directory;
}

/** More runs than any host could have started since this one. */
const maxRecentRuns = 100;

const error = (why: string) => ({ verdict: 'error', kind: 'error', headline: why }) as const;

function withoutDirectory({ plan, startedAt }: FinishedRun): Omit<CampaignRun, 'verdict' | 'headline' | 'kind'> {
  const { system, workload, nemesis, environment, bugs, seed } = plan;
  return {
    id: '',
    system: system.name,
    workload: workload.name,
    nemesis,
    environment,
    seed,
    bugs: [...bugs],
    startedAt: startedAt.toISOString(),
    operations: 0,
    command: commandOfJob(plan),
    ...('races' in plan && {
      races: [
        {
          race: defined(plan.request.race, 'a job of races names its race'),
          verdict: 'undecided',
          why: '',
          findings: 0,
        },
      ],
    }),
  };
}
