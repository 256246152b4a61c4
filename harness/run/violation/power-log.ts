import type { Cluster, Power } from '../../../nemesis/cluster.ts';
import type { PowerLoss } from '../../store/violation-record.ts';
import type { Time } from '../../support/time.ts';

const maxDiscarded = 20;

/** Adds what each power loss discards to `losses`. The history does not suffice, because a replay measures nothing. */
export function loggingPowerLosses(cluster: Cluster, time: Pick<Time, 'nowNs'>, losses: PowerLoss[]): Cluster {
  const { power } = cluster;
  if (power === undefined) return cluster;
  const cut: Power['cut'] = (node) => {
    const atNs = Math.round(time.nowNs());
    const pending = power.cut(node);
    // The caller gets the original promise, because another one would reorder the events of a simulation.
    pending.then(
      (left) => {
        const all = 'discarded' in left ? left.discarded : undefined;
        const discarded = all?.slice(0, maxDiscarded).map(({ what }) => what);
        const omitted = Math.max(0, (all?.length ?? 0) - maxDiscarded);
        const weak = all?.find(({ weakerThanExt4 }) => weakerThanExt4 !== undefined);
        const ofWeak = weak && {
          weakerThanExt4: `${weak.what}, which needs another file system: ${weak.weakerThanExt4}`,
        };
        losses.push({ atNs, node, ...(discarded && { discarded }), omitted, ...ofWeak });
      },
      () => undefined,
    );
    return pending;
  };
  return { ...cluster, power: { cut } };
}
