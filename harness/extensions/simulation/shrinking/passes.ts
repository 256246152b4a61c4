/**
 * Shrinking passes, from coarse to fine. Each pass views a schedule as a sequence of items, any range of which can be
 * removed. Only a run can show whether the result still fails.
 */

import type { Action } from '../../../../nemesis/actions/action.ts';
import { fewerClients, fewerNodes } from '../../../findings/replay/cluster-size.ts';
import { companionsIn, withCompanions } from '../../../run/companions/plans.ts';
import type { Schedule, ScheduledOperation } from '../../../store/schedule/schedule.ts';
import {
  cutOut,
  evenPauses,
  limitMs,
  rounded,
  shorterPauses,
  timesOf,
  withoutProgressTest,
} from '../../../store/schedule/times.ts';
import { workloadNamed } from '../../../workloads/catalogue.ts';
import { workloadsIn } from '../../../workloads/sharing.ts';

export interface ShrinkPass {
  readonly name: string;
  /** The items are mutually exclusive: try them one at a time and take the first that works. */
  readonly alternatives?: true;
  /** The number of removable items. */
  readonly size: (schedule: Schedule) => number;
  /** Removes `count` items starting at `from`. Undefined if the result is invalid or unchanged. */
  readonly without: (schedule: Schedule, from: number, count: number) => Schedule | undefined;
}

const sliceMs = 250;

const progressTest: ShrinkPass = {
  name: 'demand',
  size: ({ progressTest }) => (progressTest ? 1 : 0),
  without: withoutProgressTest,
};

const companions: ShrinkPass = {
  name: 'companions',
  size: ({ request }) => companionsIn(request).length,
  without: (schedule, from, count) => withCompanions(schedule, companionsIn(schedule.request).toSpliced(from, count)),
};

const final: ShrinkPass = {
  name: 'final operations',
  size: ({ final, request }) => (final && workloadNamed(workloadsIn(request.workload)[0]).finalIsLoad ? 1 : 0),
  without: (schedule) => ({ ...schedule, final: false }),
};

/** Drops the last half, quarter, eighth, ... of the time, because events after the failure are irrelevant. */
const end: ShrinkPass = {
  name: 'end',
  alternatives: true,
  size: (schedule) => Math.ceil(Math.log2(limitMs(schedule) / sliceMs)),
  without(schedule, from) {
    const allMs = limitMs(schedule);
    return cutOut(schedule, allMs - allMs / 2 ** (from + 1), allMs);
  },
};

/** Keeps only the last 0.5, 1, 2, ... seconds. Earlier events rarely matter, except for the choice of leader. */
const beginning: ShrinkPass = {
  name: 'beginning',
  alternatives: true,
  size: (schedule) => Math.ceil(Math.log2(limitMs(schedule) / 500)),
  without: (schedule, from) => cutOut(schedule, 0, limitMs(schedule) - 500 * 2 ** from),
};

const slices = (lengthMs: number): ShrinkPass => ({
  name: 'time',
  size: (schedule) => Math.ceil(limitMs(schedule) / lengthMs),
  without: (schedule, from, count) => cutOut(schedule, from * lengthMs, (from + count) * lengthMs),
});

const actions: ShrinkPass = {
  name: 'actions',
  size: ({ actions }) => actions.length,
  without: (schedule, from, count) => ({ ...schedule, actions: schedule.actions.toSpliced(from, count) }),
};

const operations: ShrinkPass = {
  name: 'operations',
  size: ({ operations }) => operations.length,
  without: (schedule, from, count) => ({ ...schedule, operations: schedule.operations.toSpliced(from, count) }),
};

export const withoutReads = (schedule: Schedule): Schedule => ({
  ...schedule,
  operations: schedule.operations.filter(({ f }) => f !== 'read'),
});

/** Removes all operations on some keys. Most failures need only one key. */
const keys: ShrinkPass = {
  name: 'keys',
  size: (schedule) => keysIn(schedule).length,
  without(schedule, from, count) {
    const kept = new Set(keysIn(schedule).toSpliced(from, count));
    const operations = schedule.operations.filter((operation) => kept.has(keyOf(operation)));
    return kept.size === 0 ? undefined : { ...schedule, operations };
  },
};
const keyOf = ({ key = null }: ScheduledOperation): string => JSON.stringify(key);
const keysIn = ({ operations }: Schedule): string[] => [...new Set(operations.map(keyOf))];

const links: ShrinkPass = {
  name: 'links',
  size: ({ actions }) => actions.reduce((sum, action) => sum + linksIn(action), 0),
  without(schedule, from, count) {
    if (count === links.size(schedule)) return undefined; // the pass `actions` has tried that
    let passed = 0;
    const actions = schedule.actions.map((action) => {
      if (!('links' in action)) return action;
      // Both directions of a link are adjacent, so that they can be removed together.
      const pairs = Map.groupBy(action.links, (ends) => ends.toSorted().join());
      const kept = [...pairs.values()].flat().filter((_, at) => passed + at < from || passed + at >= from + count);
      passed += action.links.length;
      return { ...action, links: kept };
    });
    return { ...schedule, actions: actions.filter((action) => !('links' in action) || action.links.length > 0) };
  },
};
const linksIn = (action: Action): number => ('links' in action ? action.links.length : 0);

const nodes: ShrinkPass = { name: 'nodes', size: ({ request }) => request.nodes, without: fewerNodes };
const clients: ShrinkPass = {
  name: 'clients',
  size: ({ request }) => Number(request.concurrency),
  without: fewerClients,
};

const allClientsButOne: ShrinkPass = {
  name: 'all clients but one',
  size: (schedule) => Number(clients.size(schedule) > 1),
  without: (schedule) => fewerClients(schedule, 1, clients.size(schedule) - 1),
};

const pauses = (name: string, without: ShrinkPass['without']): ShrinkPass => ({
  name,
  size: (schedule) => timesOf(schedule).length,
  without,
});

const longPauses = pauses('long pauses', shorterPauses);

/** Passes that remove events after the failure; `prefixPasses` remove those before it. */
export const suffixPasses: readonly ShrinkPass[] = [progressTest, final, end];
export const prefixPasses: readonly ShrinkPass[] = [beginning];

export const removals: readonly ShrinkPass[] = [
  companions,
  beginning,
  slices(sliceMs),
  actions,
  operations,
  nodes,
  clients,
  links,
];

/** The passes that remove most per run. */
export const coarseRemovals: readonly ShrinkPass[] = [companions, progressTest, final, keys, slices(3000)];
export const eventRemovals: readonly ShrinkPass[] = [operations, actions];
export const clusterRemovals: readonly ShrinkPass[] = [longPauses, nodes, allClientsButOne, clients, links];

export const roundings: readonly ShrinkPass[] = [
  pauses('uneven pauses', evenPauses),
  pauses('odd times', (schedule, from, count) => rounded(schedule, from, count, 10)),
  pauses('fractions', (schedule, from, count) => rounded(schedule, from, count, 1)),
];

/** Passes that simplify times without removing anything. */
export const simplifications: readonly ShrinkPass[] = [longPauses, ...roundings];
