import { join } from 'node:path';
import { withoutSecrets } from '../../config/secret-options.ts';
import { shortStory } from '../../diagnosis/short-story.ts';
import { notesOf } from '../../report/data/warnings.ts';
import type { OtherKind } from '../../report/overview/overview.ts';
import { dotOf, outcomeOf as outcomeOfDot } from '../../report/overview/run-dot.ts';
import { invariantDetails } from '../../report/story-text.ts';
import { summaryIn } from '../../run/jobs/run-unit.ts';
import { checkedIn } from '../../run/verdict/promises.ts';
import { situationNotes } from '../../run/verdict/situations.ts';
import type { OtherFailure } from '../../store/diagnosis.ts';
import { readRunRecord, readVerdictRecord } from '../../store/layout.ts';
import { prunePass } from '../../store/prune-pass.ts';
import { idIn } from '../../store/run-id.ts';
import { endOf } from '../../store/run-summary.ts';
import { storedRuns, totalOf } from '../../store/stored-runs.ts';
import { defined } from '../../support/defined.ts';
import { type FinishedRun, outcomeOf } from '../execution/finished-run.ts';
import { commandOfJob, isRun } from '../planning/job-plan.ts';
import type { CampaignRun } from './record.ts';

/** The entries for the problems of a run's companions. */
export const companionEntries = (store: string, campaign: string, run: FinishedRun): Promise<CampaignRun[]> =>
  Promise.all(
    (run.companionRuns ?? []).map(async (own) => {
      const { reached: _, availability: __, ...entry } = await campaignRun(store, campaign, own);
      return { ...entry, isCompanion: true as const };
    }),
  );

/** Builds the campaign record's entry for a finished run. */
export async function campaignRun(store: string, campaign: string, run: FinishedRun): Promise<CampaignRun> {
  const judged = withDoubts(withTriage(store, await entryOf(store, campaign, run), run), run);
  const entry = { ...withCompanions(judged, run), setup: setupOf(run) };
  if (run.firstAttempt === undefined) return entry;
  const { dir, why, overload } = run.firstAttempt;
  return { ...entry, firstAttempt: { id: idIn(store, dir), why, overload } };
}

function withCompanions(entry: CampaignRun, run: FinishedRun): CampaignRun {
  const all = summaryIn(run)?.companions;
  if (all === undefined) return entry;
  const ownEntries = (run.companionRuns ?? []).map((own) => summaryIn(own)?.workload);
  const companions = all.filter(({ workload }) => !ownEntries.includes(workload));
  if (entry.reached === undefined) return { ...entry, companions };
  const situations = { ...entry.reached.situations };
  for (const [name, count] of all.flatMap((one) => Object.entries(one.situations)))
    situations[name] = (situations[name] ?? 0) + count;
  return { ...entry, companions, reached: { ...entry.reached, situations } };
}

function setupOf({ plan }: FinishedRun): Record<string, string> {
  const { system, options } = plan.request;
  const { isolation, progressWithin } = isRun(plan) ? plan.request : {};
  return {
    system,
    ...Object.fromEntries(plan.bugs.map((name) => [`bug ${name}`, 'planted'])),
    ...(isolation !== undefined && { isolation }),
    ...(progressWithin !== undefined && { 'progress-within': progressWithin }),
    ...Object.fromEntries(Object.entries(withoutSecrets(options)).map(([name, value]) => [`option ${name}`, value])),
  };
}

function withDoubts(entry: CampaignRun, run: FinishedRun): CampaignRun {
  const { doubts } = outcomeOf(run);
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
    const { verdict, infrastructureError: error } = outcomeOf(run);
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

/** A run that shows an accepted finding keeps its files. */
export async function prunedIfPass(store: string, run: CampaignRun): Promise<CampaignRun> {
  if (run.verdict !== 'pass' || run.accepted !== undefined) return run;
  await prunePass(join(store, run.id));
  return { ...run, missing: true };
}

async function entryOf(store: string, campaign: string, run: FinishedRun): Promise<CampaignRun> {
  const { wallMs } = run;
  const summary = summaryIn(run);
  if (summary === undefined) return { ...(await entryWithoutSummary(store, run)), campaign, wallMs };
  const id = idIn(store, summary.dir);
  const record = await readRunRecord(summary.dir);
  // Take the verdict from the run's summary: it may not have been stored if the disk was full.
  const checked = record.ok
    ? dotOf(id, record.record, summary)
    : { ...withoutDirectory(run), ...outcomeOfDot(summary), id };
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
    ...(verdict.ok && { checked: checkedIn(verdict.record, totalOf(summary).ok) }),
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

/** For a run that did not finish, and for a job of an extension. */
async function entryWithoutSummary(store: string, run: FinishedRun): Promise<CampaignRun> {
  const { plan, result } = run;
  const { verdict, headline, directory = isRun(plan) ? await findCrashedRun(store, run) : undefined } = outcomeOf(run);
  return {
    ...withoutDirectory(run),
    ...(verdict === 'error' ? error(headline) : outcomeOfDot(undefined)),
    ...(!isRun(plan) && plan.entryOf(result)),
    id: directory === undefined ? '' : idIn(store, directory),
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
  };
}
