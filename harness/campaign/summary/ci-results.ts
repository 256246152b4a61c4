import { join, relative } from 'node:path';
import { walkIn } from '../../../nemesis/fault-list.ts';
import { resultsOfKept } from '../../findings/kept/output.ts';
import type { CiCase, CiProblem, CiResults } from '../../report/ci/results.ts';
import { isReplayable, nextCommand, type Overview, type RunDot } from '../../report/overview/overview.ts';
import { seedOrRaces, summarizeAccepted, summarizeCell } from '../../report/overview/summaries.ts';
import type { PromiseResult } from '../../report/overview/updates.ts';
import { isSuspect } from '../../store/doubts.ts';
import { shellCommand } from '../../support/format.ts';
import { endedAs, judgeCampaign } from '../judge.ts';
import type { PlannedRun } from '../plan.ts';
import { commandOfJob, isRun } from '../planning/job-plan.ts';
import { gapsOf, missingRuns } from '../record/gaps.ts';
import type { CampaignRecord, CampaignRun } from '../record/record.ts';
import type { FinishedCampaign } from './finish.ts';
import { formatFailureGroup } from './format.ts';
import { promisesOf } from './promises.ts';

/**
 * Converts a campaign to CI results: each run is a case, each kind of failure a problem. Runs that were not executed
 * are undecided cases; `planned` supplies their names, which a stored record does not have.
 */
export function resultsOf(campaign: FinishedCampaign, planned?: readonly PlannedRun[]): CiResults {
  const { store, record, overview, conclusion } = campaign;
  if (conclusion !== undefined) return conclusion.ciResults();
  const { runs, command, startedAt } = record;
  const gaps = gapsOf(record);
  const pathOf = (id: string): string => relative('', join(store, id));
  const { verdict: judged, tolerated, lines } = judgeCampaign(record);
  const undecided = runs.filter((run) => endedAs(run.verdict) === 'undecided' && !tolerated.has(run));
  const { suspects = [], others = [] } = Object.groupBy(undecided, (run) =>
    run.doubts?.some(isSuspect) ? 'suspects' : 'others',
  );
  // A companion that lacks evidence has no case of its own.
  const isUnexplained = judged === 'undecided' && undecided.length + gaps.length === 0 && lines.length > 0;
  const unexplained = isUnexplained ? [lines.join('\n')] : [];
  const kept = resultsOfKept(record.kept ?? [], store, new Date(startedAt));
  const cases = runs.map((run) => ({ ...caseOf(run, pathOf), ...(tolerated.has(run) && { isTolerated: true }) }));
  return {
    title: 'faultline campaign',
    startedAt: new Date(startedAt),
    cases: [...kept.cases, ...cases, ...missingCases(record, planned), ...unexplained.map(caseOfEvidence)],
    promises: promisesOf(record).map(caseOfPromise),
    problems: [
      ...kept.problems,
      ...overview.groups.map((group): CiProblem => {
        const { smallest, isSecondary } = group;
        const { headline, command, verdict } = smallest;
        const next = isReplayable(smallest) ? nextCommand(smallest, pathOf, isSecondary) : undefined;
        const kind = verdict === 'error' ? 'error' : 'violation';
        const text = [headline, ...accountOf(smallest)].join('\n');
        // A new checkout lacks the stored run, unless CI has kept the store.
        const repeat = [command, ...(next === undefined ? [] : [next])].map(shellCommand).join('\n');
        return { verdict: kind, title: formatFailureGroup(group), text, repeat };
      }),
      ...suspects.map(problemOfUndecided),
      ...(gaps.length === 0 ? [] : [missing(gaps.join('\n'), command)]),
      ...unexplained.map((why) => missing(why, command)),
      ...others.map(problemOfUndecided),
    ],
    notes: [...(kept.notes ?? []), ...summarizeAccepted(runs).map((line) => `accepted: ${line}`), ...lines],
    table: tableOf(overview),
  };
}

function problemOfUndecided({ system, workload, nemesis, headline, command, doubts = [] }: CampaignRun): CiProblem {
  const title = `${doubts.some(isSuspect) ? 'suspect' : 'undecided'}: ${system} ${workload} ${nemesis}`;
  const text = [headline, ...(doubts[0]?.story ?? [])].join('\n');
  return { verdict: 'undecided', title, text, repeat: shellCommand(command) };
}

/** Only a violation that is not accepted fails its case. The runs' own cases decide whether the campaign is undecided. */
function caseOfPromise({ system, promise, state, why, accepted }: PromiseResult): CiCase {
  const common = { group: `${system}.promises`, name: promise, seconds: 0, headline: `${state}: ${why}`, details: [] };
  if (state === 'held') return { ...common, verdict: 'pass', explanation: [common.headline] };
  if (state === 'broken' && accepted === undefined) return { ...common, verdict: 'violation' };
  return { ...common, verdict: 'undecided', isTolerated: true };
}

const caseOfEvidence = (headline: string): CiCase => ({
  verdict: 'undecided',
  group: 'faultline.campaign',
  name: 'evidence',
  seconds: 0,
  headline,
  details: [],
});

const missing = (text: string, command: readonly string[]): CiProblem => ({
  verdict: 'undecided',
  title: 'the campaign is incomplete',
  text,
  repeat: shellCommand(command),
});

function missingCases(record: CampaignRecord, planned: readonly PlannedRun[] | undefined): CiCase[] {
  const notRun = { verdict: 'undecided', seconds: 0, headline: 'the run was not executed' } as const;
  if (planned === undefined) {
    const details = [`repeat ${shellCommand(record.command)}`];
    return Array.from({ length: missingRuns(record) }, (_, at) => ({
      ...notRun,
      group: 'faultline.campaign',
      name: `missing run ${at + 1}`,
      details,
    }));
  }
  const done = new Set(record.runs.map(({ place }) => place));
  return planned
    .filter(({ place }) => !done.has(place))
    .map(({ plan, repetition }) => ({
      ...notRun,
      group: `${plan.system.name}.${plan.workload.name}`,
      name: `${isRun(plan) ? '' : `${plan.label} `}${walkIn(plan.nemesis) ?? plan.nemesis} ${repetition}`,
      details: [`seed ${plan.seed}`, `repeat ${shellCommand(commandOfJob(plan))}`],
    }));
}

const accountOf = ({ story = [], shrunk, whyNew }: RunDot): string[] => [
  ...(whyNew === undefined ? [] : [`new: ${whyNew}`]),
  ...(shrunk?.id === undefined ? story : shrunk.story),
  ...(shrunk?.results ?? []),
];

function caseOf(run: CampaignRun, pathOf: (id: string) => string): CiCase {
  const { system, workload, nemesis, repetition = 1, verdict, wallMs = 0, headline, id, command } = run;
  const explanation = [...(run.explanation ?? []), ...(run.accepted ?? []).map((name) => `accepted: ${name}`)];
  return {
    group: `${system}.${workload}`,
    name: `${run.races ? `${seedOrRaces(run)} ` : ''}${run.isTrial ? 'trial' : (walkIn(nemesis) ?? nemesis)} ${repetition}`,
    verdict: endedAs(verdict),
    doubts: run.doubts ?? [],
    seconds: wallMs / 1000,
    headline,
    ...(explanation.length > 0 && { explanation }),
    details: [
      ...(run.explanation === undefined ? accountOf(run) : (run.shrunk?.results ?? [])),
      ...(run.otherFailures ?? []).map((other) => `also ${other.kind}: ${other.headline}`),
      seedOrRaces(run),
      ...(id === '' ? [] : [`run ${id}`]),
      `repeat ${shellCommand(command)}`,
      ...(isReplayable(run) ? [`replay ${shellCommand(nextCommand(run, pathOf))}`] : []),
    ],
  };
}

/** One row per system and workload, one column per nemesis. */
function tableOf({ cells }: Overview): string[][] {
  const nemeses = [...new Set(cells.map(({ nemesis }) => nemesis))];
  const rows = Map.groupBy(cells, ({ system, workload }) => `${system} ${workload}`);
  return [
    ['', ...nemeses],
    ...[...rows].map(([name, own]) => [
      name,
      ...nemeses.map((nemesis) => {
        const cell = own.find((one) => one.nemesis === nemesis);
        return cell === undefined ? '' : summarizeCell(cell.runs);
      }),
    ]),
  ];
}
