/** Judges a long search as a whole: a few undecided runs need not fail it, if passing runs have tested the same. */
import { faultNameIn } from '../../nemesis/fault-length.ts';
import { splitFaults } from '../../nemesis/fault-list.ts';
import type { ConditionKind } from '../store/conditions.ts';
import type { VerdictRecord } from '../store/run-record.ts';
import { UsageError } from '../support/errors.ts';
import { count, counted } from '../support/format.ts';
import type { CampaignRecord, CampaignRun } from './record.ts';
import { injects } from './skipped-faults.ts';

const signsOfAnOutage: readonly ConditionKind[] = ['recovered', 'progress', 'available'];

/** False if the run may be undecided because the system failed. */
export const isTolerable = ({ vacuity, findings }: VerdictRecord): boolean =>
  vacuity.every(({ ok, kind }) => ok || !signsOfAnOutage.includes(kind)) &&
  findings.every(({ needsNormalSpeed }) => !needsNormalSpeed);

/** Parses `5%` or `0.05`. @throws UsageError */
export function shareOf(text: string, option: string): number {
  const [, number, percent] = /^(\d*\.?\d+) ?(%?)$/.exec(text.trim()) ?? [];
  const share = Number(number) / (percent ? 100 : 1);
  if (share < 1) return share;
  throw new UsageError(`${option}: expected a share below 100%, such as 5% or 0.05, found '${text}'`);
}

export interface Tolerance {
  /** All undecided runs, or none if there are too many; without those that no passing run covers. */
  readonly tolerated: ReadonlySet<CampaignRun>;
  /** Why runs are tolerated or not. Empty without a tolerated share, and without undecided runs. */
  readonly lines: readonly string[];
}

export function toleranceOf({ runs, toleratedShare }: Pick<CampaignRecord, 'runs' | 'toleratedShare'>): Tolerance {
  const undecided = runs.filter(({ verdict }) => verdict === 'undecided');
  if (toleratedShare === undefined || undecided.length === 0) return { tolerated: new Set(), lines: [] };
  const share = `${Number((100 * toleratedShare).toPrecision(6))}%`;
  const ofAll = (some: number): string => `${count(some)} of ${counted(runs.length, 'run')}`;
  if (undecided.length / runs.length > toleratedShare)
    return { tolerated: new Set(), lines: [`not tolerated: ${ofAll(undecided.length)} undecided, more than ${share}`] };
  const passes = runs.filter(({ verdict }) => verdict === 'pass');
  const byObstacle = Map.groupBy(undecided, (run) => obstacleTo(run, passes));
  const tolerated = byObstacle.get(undefined) ?? [];
  byObstacle.delete(undefined);
  return {
    tolerated: new Set(tolerated),
    lines: [
      ...(tolerated.length === 0
        ? []
        : [`tolerated: ${ofAll(tolerated.length)} undecided, within ${share}; passing runs tested the same`]),
      ...[...byObstacle].map(([why, same]) => `not tolerated: ${counted(same.length, 'undecided run')}, since ${why}`),
    ],
  };
}

function obstacleTo(run: CampaignRun, passes: readonly CampaignRun[]): string | undefined {
  const { system, environment, workload, nemesis, skippedFaults = [] } = run;
  if (run.races !== undefined) return 'no other run tests the same race';
  if (!run.isTolerable) return 'the cluster may not have recovered, or may have failed in another way';
  const similar = passes.filter(
    (pass) => pass.system === system && pass.environment === environment && pass.workload === workload,
  );
  if (similar.length === 0) return `no run of ${workload} passed`;
  const untested = splitFaults(nemesis)
    .map(faultNameIn)
    .filter((fault) => fault !== 'none' && !skippedFaults.some(({ name }) => name === fault))
    .filter((fault) => !similar.some((pass) => injects(pass, fault)));
  return untested.length === 0 ? undefined : `no run of ${workload} with ${untested.join(' or ')} passed`;
}
