import { count, counted, duration } from '../../../support/format.ts';
import { Availability } from '../../page/availability.tsx';
import { Command } from '../../page/command.tsx';
import { type RunDot, runsOfCampaign } from '../overview.ts';
import {
  describeConfiguration,
  formatMinute,
  isFailure,
  summarizeCampaign,
  summarizeFailureKinds,
} from '../summaries.ts';
import type { CampaignHead } from '../updates.ts';
import { Cells } from './cells.tsx';
import { Coverage } from './coverage.tsx';
import { CrashSearch } from './crash-search.tsx';
import { Failures } from './failures.tsx';
import { Kept } from './kept.tsx';
import { Live } from './live.tsx';
import { Notes } from './notes.tsx';
import { Promises } from './promises.tsx';
import { linkTo, navigate } from './route.ts';
import { RunLink } from './run-link.tsx';
import type { OverviewState } from './state.ts';

/** Shows the selected campaign, or else the latest. In a store without campaigns, it shows all runs. */
export function Campaign({ state, id }: { readonly state: OverviewState; readonly id: string | undefined }) {
  const { campaigns, live } = state;
  const campaign = id === undefined ? campaigns[0] : campaigns.find((known) => known.id === id);
  if (id !== undefined && campaign === undefined) return <UnknownCampaign state={state} id={id} />;
  const runs = campaign === undefined ? state.runs : runsOfCampaign(state.runs, campaign.id);
  const ended = runs.filter(({ isRunning }) => !isRunning);
  const coverage = campaign?.coverage ?? [];
  if (campaign?.crash !== undefined)
    return (
      <>
        <h1 class={campaign.crash.verdict === 'violation' ? 'violation' : ''}>
          {campaign.crash.verdict}: {campaign.crash.why}
        </h1>
        <CampaignFacts campaign={campaign} runs={ended} />
        {campaigns.length > 1 && <CampaignSelect campaigns={campaigns} id={campaign.id} />}
        <CrashSearch result={campaign.crash} runs={ended} />
        <Legend runs={ended} />
        <Command what="Repeat the search:" command={campaign.command} />
      </>
    );
  return (
    <>
      <h1 class={[...runs, ...(campaign?.kept ?? [])].some(isFailure) ? 'violation' : ''}>
        {summarizeCampaign(ended, campaign)}
      </h1>
      {runs.some(isFailure) && <p>{summarizeFailureKinds(ended)}</p>}
      {campaign && <CampaignFacts campaign={campaign} runs={ended} />}
      {campaigns.length > 1 && <CampaignSelect campaigns={campaigns} id={campaign?.id} />}
      {campaign && <OtherRuns runs={state.runs} />}
      <Live live={live} runs={state.runs} />
      {ended.some(isFailure) && (
        <section aria-labelledby="failures">
          <h2 id="failures">Findings</h2>
          <Failures runs={ended} campaign={campaign?.id} storePath={state.storePath} />
        </section>
      )}
      <Promises promises={campaign?.promises} />
      <Kept rows={campaign?.kept} runs={ended} />
      <Undecided runs={ended} campaign={campaign} />
      {ended.length > 0 && (
        <section aria-labelledby="cells">
          <h2 id="cells">Workloads and faults</h2>
          <Totals label="Faults" phrases={campaign?.faults} />
          {coverage.length > 0 && <Coverage tables={coverage} runs={ended} />}
          <details open={coverage.length === 0}>
            <summary>The runs by their requested faults</summary>
            <Cells runs={ended} campaign={campaign?.id} />
          </details>
          <Legend runs={ended} />
        </section>
      )}
      <Lines id="left-out" title="Left out" lines={campaign?.leftOut} />
      <Repeated runs={ended.filter(({ firstAttempt }) => firstAttempt !== undefined)} />
      <Availability table={campaign?.availability} />
      <Lines id="reached" title="What the runs reached" lines={campaign?.reached} />
      <Notes notes={campaign?.notes} />
      {campaign && (
        <section aria-label="Repeat the campaign">
          <Command what="Repeat the campaign:" command={campaign.command} />
        </section>
      )}
    </>
  );
}

function UnknownCampaign({ state, id }: { readonly state: OverviewState; readonly id: string }) {
  if (state.behind > 0) return <h1>Loading the campaign</h1>;
  return (
    <>
      <h1>No such campaign</h1>
      <p>
        This store has no campaign <code>{id}</code>. <a href={linkTo('')}>Show the latest results</a>.
      </p>
    </>
  );
}

/** The latest campaign may have passed although a later run has failed. */
function OtherRuns({ runs }: { readonly runs: readonly RunDot[] }) {
  const others = runs.filter(({ campaign, isRunning }) => campaign === undefined && !isRunning);
  if (others.length === 0) return null;
  return (
    <p class="other-runs muted">
      The store also has {counted(others.length, 'run')} that no campaign counts, of which{' '}
      {count(others.filter(isFailure).length)} failed. <a href={linkTo('runs')}>Show all runs</a>.
    </p>
  );
}

function Totals({ label, phrases = [] }: { readonly label: string; readonly phrases: readonly string[] | undefined }) {
  if (phrases.length === 0) return null;
  return (
    <p>
      <strong>{label}:</strong> {phrases.join(', ')}.
    </p>
  );
}

function CampaignFacts({ campaign, runs }: { readonly campaign: CampaignHead; readonly runs: readonly RunDot[] }) {
  const { startedAt, endedAt, planned, gaps = [] } = campaign;
  const tookNs = endedAt === undefined ? undefined : (Date.parse(endedAt) - Date.parse(startedAt)) * 1e6;
  const commits = [...new Set(runs.flatMap(({ commit }) => (commit === undefined ? [] : [commit])))];
  const facts = [
    `Campaign of ${formatMinute(startedAt)} UTC`,
    ...(tookNs === undefined ? [`${runs.length} of ${planned} runs finished`] : [duration(tookNs)]),
    ...commits.map((commit) => `commit ${commit}`),
  ];
  return (
    <>
      <p class="muted">{facts.join(' · ')}</p>
      {gaps.map((gap) => (
        <p key={gap} class="notice">
          {gap}
        </p>
      ))}
    </>
  );
}

function CampaignSelect({
  campaigns,
  id,
}: {
  readonly campaigns: readonly CampaignHead[];
  readonly id: string | undefined;
}) {
  return (
    <p>
      <label>
        Campaign{' '}
        <select value={id} onChange={({ currentTarget }) => navigate(linkTo('', { campaign: currentTarget.value }))}>
          {campaigns.map((campaign) => (
            <option key={campaign.id} value={campaign.id}>
              {formatMinute(campaign.startedAt)}
            </option>
          ))}
        </select>
      </label>
    </p>
  );
}

const verdicts = ['pass', 'violation', 'undecided', 'interrupted', 'error'];

export const Legend = ({ runs }: { readonly runs: readonly RunDot[] }) => (
  <ul class="legend">
    {(runs.some(({ isRunning }) => isRunning) ? [...verdicts, 'running'] : verdicts).map((verdict) => (
      <li key={verdict}>
        <span class={`run-dot ${verdict}`} /> {verdict}
      </li>
    ))}
  </ul>
);

/** Lists undecided and interrupted runs with their reasons. */
function Undecided({
  runs,
  campaign,
}: {
  readonly runs: readonly RunDot[];
  readonly campaign: CampaignHead | undefined;
}) {
  const undecided = runs.filter(({ verdict }) => verdict === 'undecided' || verdict === 'interrupted');
  if (undecided.length === 0) return null;
  return (
    <section aria-labelledby="undecided">
      <h2 id="undecided">Undecided</h2>
      {campaign?.tolerance?.map((line) => (
        <p key={line}>{line}</p>
      ))}
      <ul>
        {undecided.slice(0, 20).map((run) => (
          <li key={run.id}>
            <RunLink run={run}>{describeConfiguration(run)}</RunLink>:{' '}
            {run.headline || 'the run ended before it was checked'}
          </li>
        ))}
        {undecided.length > 20 && (
          <li>
            <a href={linkTo('runs', { verdict: 'undecided', campaign: campaign?.id })}>show all</a>
          </li>
        )}
      </ul>
    </section>
  );
}

/** Lists the runs whose first attempt an overload left undecided. */
function Repeated({ runs }: { readonly runs: readonly RunDot[] }) {
  if (runs.length === 0) return null;
  return (
    <section aria-labelledby="repeated">
      <h2 id="repeated">Repeated alone after an overload</h2>
      <ul>
        {runs.map(({ firstAttempt, ...run }) => (
          <li key={run.id}>
            <RunLink run={run}>{describeConfiguration(run)}</RunLink>: {run.verdict}.{' '}
            <RunLink run={{ ...run, id: firstAttempt?.id ?? '' }}>The first attempt</RunLink> was undecided:{' '}
            {firstAttempt?.why}; {firstAttempt?.overload}.
          </li>
        ))}
      </ul>
    </section>
  );
}

function Lines({
  id,
  title,
  lines,
}: {
  readonly id: string;
  readonly title: string;
  readonly lines: readonly string[] | undefined;
}) {
  if (lines === undefined) return null;
  return (
    <section aria-labelledby={id}>
      <h2 id={id}>{title}</h2>
      <ul>
        {lines.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </section>
  );
}
