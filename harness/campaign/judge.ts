/** The third step of a campaign: combines its runs and kept findings into one verdict, and explains what it has tolerated. */
import { faultNameIn, withoutDurations } from '../../nemesis/fault-length.ts';
import { splitFaults, walkIn, walkName } from '../../nemesis/fault-list.ts';
import { classOf, combine, isCutShort, type JudgedRun, tallyOf } from '../run/jobs/combine.ts';
import { blamesOverload } from '../store/doubts.ts';
import { type ExitOutcome, mostSevere } from '../support/exit-codes.ts';
import { count, counted } from '../support/format.ts';
import type { PlannedRun } from './plan.ts';
import { missingRuns, omitsBlindFaults } from './record/gaps.ts';
import type { CampaignRecord, CampaignRun } from './record/record.ts';
import { judgedWorkloads } from './record/workloads.ts';

export interface Judgement {
  readonly verdict: ExitOutcome;
  /** The thin runs that passing runs make up for. */
  readonly tolerated: ReadonlySet<CampaignRun>;
  /** Why undecided runs are tolerated or not. Empty if that was not in question. */
  readonly lines: readonly string[];
}

export interface ExecutedCampaign {
  readonly record: CampaignRecord;
  /** Why the record could not be written. */
  readonly infrastructureError?: string;
  /** The jobs that should have a result, and whether all do. */
  readonly expected: readonly PlannedRun[];
  readonly isComplete: boolean;
  /** `--stop-on-violation` has ended it. */
  readonly hasStoppedEarly: boolean;
  /** See `Leftovers.doubt`. */
  readonly doubt: string | undefined;
}

/** `unproven` says why a campaign whose runs all passed is an error. */
export function judgeExecution(executed: ExecutedCampaign): { verdict: ExitOutcome; unproven: string | undefined } {
  const { record, isComplete, infrastructureError, doubt } = executed;
  const ofRuns = mostSevere([judgeCampaign(record).verdict, isComplete ? 'pass' : 'undecided']);
  // Any other verdict already shows that the campaign did not pass.
  const unproven = ofRuns === 'pass' ? doubt : undefined;
  return {
    verdict: mostSevere([ofRuns, (infrastructureError ?? unproven) === undefined ? 'pass' : 'error']),
    unproven,
  };
}

export const endedAs = (verdict: CampaignRun['verdict']): ExitOutcome =>
  verdict === 'interrupted' ? 'undecided' : verdict;

interface Requirement {
  readonly key: string;
  readonly name: string;
}

/** Each workload of a search must pass under these. Its other faults may pass with any workload. */
const basicFaults = ['partition', 'kill'];

function faultsOf({ nemesis, skippedFaults = [] }: CampaignRun): string[] {
  return splitFaults(withoutDurations(nemesis))
    .map((fault) => walkIn(fault) ?? fault)
    .filter((fault) => fault !== 'none' && !skippedFaults.some(({ name }) => name === faultNameIn(fault)));
}

/** Describes each thing that the run was to test. They are equal only for the same system, options and workload. */
function ofListedRun(run: CampaignRun): Requirement[] {
  const { system, environment, workload, setup = {} } = run;
  const settings = Object.entries(setup).sort();
  return [workload, ...faultsOf(run).map((fault) => `${workload} with ${fault}`)].map((name) => ({
    key: JSON.stringify([system, environment, settings, name]),
    name,
  }));
}

/** The search chose this combination, so it is enough if each of its parts has passed in some run. */
function ofDrawnRun(run: CampaignRun): Requirement[] {
  const { workload, nodes, setup = {}, isCompanion } = run;
  const faults = faultsOf(run).map((fault) => (faultNameIn(fault) === walkName ? walkName : fault));
  const ofFaults = faults.map((fault) => (basicFaults.includes(fault) ? `${workload} with ${fault}` : fault));
  const settings = Object.entries(setup).map(([name, value]) => `${name}=${value}`);
  const ofCluster = isCompanion ? [] : [...settings, ...(nodes === undefined ? [] : [counted(nodes, 'node')])];
  return [workload, ...ofFaults, ...ofCluster].map((name) => ({ key: name, name }));
}

/** A search does not rely on a run that its end has hurried, nor on a companion without faults or in a walk. */
const isOptional = ({ isHurried, isCompanion, nemesis }: CampaignRun): boolean =>
  isCompanion ? nemesis === 'none' || walkIn(nemesis) !== undefined : isHurried === true;

const outcomeOf = ({ verdict, doubts = [] }: CampaignRun): Omit<JudgedRun, 'shown'> => ({
  verdict: endedAs(verdict),
  doubts,
});

export function judgeCampaign(record: CampaignRecord): Judgement {
  const { kept = [], toleratedShare } = record;
  const runs = judgedWorkloads(record);
  const isSearch = record.scope !== undefined;
  const requirementsOf = isSearch ? ofDrawnRun : ofListedRun;
  const byClass = Map.groupBy(runs, (run) => classOf(outcomeOf(run)));
  // One passing run makes up for any number of the former. The latter each need their own, and must be a small share.
  const { spare = [], thin = [] } = Object.groupBy(byClass.get('thin') ?? [], (run) =>
    (isSearch && !blamesOverload(run.doubts)) || isCutShort(outcomeOf(run)) ? 'spare' : 'thin',
  );
  function judged(run: CampaignRun): JudgedRun {
    const isPass = run.verdict === 'pass' && !run.isTrial;
    const shown = isPass || thin.includes(run) ? requirementsOf(run).map(({ key }) => [key, isPass]) : [];
    return { ...outcomeOf(run), shown: Object.fromEntries(shown) };
  }
  const needed = spare.filter((run) => !isSearch || !isOptional(run));
  const maxThin = Math.floor((toleratedShare ?? 0) * runs.length + Number.EPSILON * runs.length);
  const { verdict, unmet } = combine(tallyOf(runs.map(judged)), {
    isComplete: missingRuns(record) <= 0 && !omitsBlindFaults(record),
    maxThin: maxThin + spare.filter((run) => !isCutShort(outcomeOf(run))).length,
    required: Object.fromEntries(needed.flatMap(requirementsOf).map(({ key }) => [key, 1])),
  });
  const candidates = [...needed, ...(thin.length <= maxThin ? thin : [])];
  const byGap = Map.groupBy(candidates, (run) => requirementsOf(run).find(({ key }) => unmet.includes(key))?.name);
  const optional = spare.filter((run) => !needed.includes(run));
  const tolerated = [...optional, ...(byGap.get(undefined) ?? [])].filter((run) => record.runs.includes(run));
  const share = `${Number((100 * (toleratedShare ?? 0)).toPrecision(6))}%`;
  const ofAll = ({ length }: readonly CampaignRun[]): string =>
    `${count(length)} of ${counted(record.runs.length, 'run')}`;
  const refuse = (some: readonly CampaignRun[] | undefined, why: string): string[] =>
    some?.length ? [`not tolerated: ${counted(some.length, 'undecided run')}, since ${why}`] : [];
  const whyUnmet = (gap: string): string =>
    isSearch
      ? `no run of ${gap} passed; let the campaign run longer`
      : `too few runs of ${gap} passed with the same options`;
  const whyTolerated = isSearch ? 'they count as not tested' : 'passing runs tested the same';
  const lines = [
    ...(tolerated.length > 0 ? [`tolerated: ${ofAll(tolerated)} undecided; ${whyTolerated}`] : []),
    ...(isSearch && toleratedShare === undefined ? refuse(thin, 'the machine was overloaded') : []),
    ...[...byGap].flatMap(([gap, same]) => (gap ? refuse(same, whyUnmet(gap)) : [])),
    ...(toleratedShare === undefined
      ? []
      : [
          ...(thin.length > maxThin ? [`not tolerated: ${ofAll(thin)} undecided, more than ${share}`] : []),
          ...refuse(byClass.get('suspect'), 'the system looked wrong'),
          ...refuse(byClass.get('blind'), 'a run is no evidence if a fault or a check missed the system'),
        ]),
  ];
  return {
    verdict: mostSevere([verdict, ...kept.map((result) => result.verdict)]),
    tolerated: new Set(tolerated),
    lines,
  };
}
