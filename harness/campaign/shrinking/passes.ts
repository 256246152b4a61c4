/**
 * Shrinking passes, from coarse to fine. Each pass views a schedule as a sequence of items, any range of which can be
 * removed. Only a run can show whether the result still fails.
 */
import type { Action } from '../../../nemesis/actions/action.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { fewerClients, fewerNodes } from './cluster-size.ts';
import { cutOut, evenPauses, limitMs, rounded, shorterPauses, timesOf } from './times.ts';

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

/** Drops the liveness test, and treats its actions and operations as part of the ordinary load. */
const livenessTest: ShrinkPass = {
  name: 'demand',
  size: ({ majority }) => (majority ? 1 : 0),
  without(schedule) {
    const endMs = Math.floor(timesOf(schedule).at(-1)!) + 1;
    return { ...schedule, majority: false, endedMs: endMs, request: { ...schedule.request, timeLimit: `${endMs}ms` } };
  },
};

const final: ShrinkPass = {
  name: 'final operations',
  size: ({ final, request }) => (final && workloadNamed(request.workload).finalIsLoad ? 1 : 0),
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

const slices: ShrinkPass = {
  name: 'time',
  size: (schedule) => Math.ceil(limitMs(schedule) / sliceMs),
  without: (schedule, from, count) => cutOut(schedule, from * sliceMs, (from + count) * sliceMs),
};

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

const links: ShrinkPass = {
  name: 'links',
  size: ({ actions }) => actions.reduce((sum, action) => sum + linksIn(action), 0),
  without(schedule, from, count) {
    let passed = 0;
    const actions = schedule.actions.map((action) => {
      if (!('links' in action)) return action;
      const links = action.links.filter((_, at) => passed + at < from || passed + at >= from + count);
      passed += action.links.length;
      return { ...action, links };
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

const pauses = (name: string, without: ShrinkPass['without']): ShrinkPass => ({
  name,
  size: (schedule) => timesOf(schedule).length,
  without,
});

/** Passes that remove events after the failure; `prefixPasses` remove those before it. */
export const suffixPasses: readonly ShrinkPass[] = [livenessTest, final, end];
export const prefixPasses: readonly ShrinkPass[] = [beginning];

export const removals: readonly ShrinkPass[] = [beginning, slices, actions, operations, nodes, clients, links];

/** Passes that simplify times without removing anything. */
export const simplifications: readonly ShrinkPass[] = [
  pauses('long pauses', shorterPauses),
  pauses('uneven pauses', evenPauses),
  pauses('odd times', (schedule, from, count) => rounded(schedule, from, count, 10)),
  pauses('fractions', (schedule, from, count) => rounded(schedule, from, count, 1)),
];
