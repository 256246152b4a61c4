/** Chooses the crashes that test a point. */
import { createHash } from 'node:crypto';
import type { ObservedPoint } from '../../../store/crash-record.ts';
import { withPlainStars } from '../file-names.ts';
import type { CrashFault, CrashPlan, CrashTarget, Effect } from '../point-syntax.ts';
import { steadyOf } from '../run/points.ts';

export interface TestSettings {
  readonly faults: readonly CrashFault[];
  readonly isCluster: boolean;
  /** The cluster should serve without a minority of its nodes. */
  readonly toleratesMinority?: boolean;
  /** Also tests this many of the first occurrences of each point. */
  readonly occurrences: number;
}

function effectsAt(point: ObservedPoint, faults: readonly CrashFault[]): Effect[] {
  const { phase, moment } = point;
  // It tests the checksums of a log, which are the same in every phase.
  const losses = point.losses.filter((loss) => loss !== 'zero-tail' || phase === 'load');
  return faults.flatMap((fault): readonly Effect[] => {
    if (fault === 'kill') return ['kill'];
    if (fault === 'disk:error') return moment === 'before' ? ['error'] : [];
    // A power loss that discards nothing is a kill.
    return losses.length > 0 || faults.includes('kill') ? losses : ['lose-all'];
  });
}

/**
 * A program whose writes are all synchronous has nothing to lose under steady load. It still needs a power loss there,
 * because only such a test cuts the power again after the recovery.
 */
export function withSteadyPowerLoss(points: readonly ObservedPoint[]): ObservedPoint[] {
  const steady = steadyOf(points.filter(({ phase }) => phase === 'load'));
  const losesAll = ({ losses }: ObservedPoint): boolean => losses.includes('lose-all');
  const added = [...Map.groupBy(steady, ({ on }) => on).values()].flatMap((own) =>
    own.some(losesAll) ? [] : own.slice(-1),
  );
  return points.map((point) => (added.includes(point) ? { ...point, losses: ['lose-all', ...point.losses] } : point));
}

/** `earlier` has the crash that leads to a point of recovery. */
export function testsOf(
  point: ObservedPoint,
  settings: TestSettings,
  earlier: readonly CrashTarget[] = [],
): CrashPlan[] {
  const { count, losses: _, ...target } = point;
  const first = Array.from({ length: Math.min(count, settings.occurrences) }, (_, index) => index + 1);
  return [...new Set([point.occurrence, ...first])].flatMap((occurrence) =>
    effectsAt(point, settings.faults).flatMap((effect) => {
      const targets = [...earlier, { ...target, occurrence, effect }];
      const scopes = settings.isCluster && effect !== 'error' ? [false, true] : [false];
      return scopes.map((hitsAll) => ({ targets, hitsAll }));
    }),
  );
}

/**
 * For a point of the steady load. A write that is acknowledged while the leader's sync is held may be on the disks of only
 * a minority. If all nodes restart together, that minority usually restores it.
 */
export function lateMinorityTests(point: ObservedPoint, { faults, toleratesMinority }: TestSettings): CrashPlan[] {
  const { count: _, losses, ...target } = point;
  const holdsSync = point.moment === 'before' && losses.includes('lose-all') && point.on !== 'follower';
  if (!holdsSync || !toleratesMinority || !faults.includes('power')) return [];
  return [{ targets: [{ ...target, effect: 'lose-all' }], hitsAll: true, hasLateMinority: true }];
}

/** Depends only on the name, because the shards may observe different points. Counts from 1. */
export const shardOf = (point: string, shards: number): number =>
  (createHash('sha256').update(withPlainStars(point)).digest().readUInt32BE() % shards) + 1;
