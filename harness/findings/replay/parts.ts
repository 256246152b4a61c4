/**
 * Names the parts of a failing run that shrinking on real processes can remove. A smaller run is a set of such names, so
 * what a replay has shown about one removal still holds after others.
 */
import type { Action } from '../../../nemesis/actions/action.ts';
import { asBasicFault } from '../../../nemesis/actions/basic-fault.ts';
import { withoutDurations } from '../../../nemesis/fault-length.ts';
import { isValidRequest, plan } from '../../run/plan.ts';
import { withActionLeaders } from '../../store/schedule/action-leaders.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { cutOut, limitMs, withoutProgressTest } from '../../store/schedule/times.ts';
import { fewerClients, fewerNodes } from './cluster-size.ts';

/**
 * `power` and `grace` turn power losses and graceful stops into plain kills. `nodes` names the first to be removed.
 * Only a recipe has a `step` or a `fault`.
 */
export type Part = `${'action' | 'slice' | 'client' | 'nodes' | 'step' | 'fault'} ${number}` | 'power' | 'grace';
export type Removed = ReadonlySet<Part>;

export const sliceMs = 250;
/** Smaller clusters tolerate no failure, so they may show the same kind of violation for another reason. */
export const minNodes = 3;

export interface KeptAction {
  readonly part: Part;
  readonly action: Action;
}

export class RunParts {
  readonly whole: Schedule;

  constructor(given: Schedule) {
    const schedule = withActionLeaders(given.progressTest ? withoutProgressTest(given) : given);
    // The durations of the faults need not fit into a shorter time limit, and `2n` would change with the nodes.
    const request = { ...schedule.request, nemesis: withoutDurations(schedule.request.nemesis) };
    this.whole = {
      ...schedule,
      actions: schedule.actions.map(asBasicFault),
      request: { ...request, concurrency: String(plan(request).concurrency) },
    };
  }

  /** With their times in the whole run. */
  actions(removed: Removed): KeptAction[] {
    return this.whole.actions
      .map((action, at): KeptAction => ({ part: `action ${at}`, action: weakened(action, removed) }))
      .filter(({ part }) => !removed.has(part));
  }

  /** The numbers of the remaining slices of time. */
  slices(removed: Removed): number[] {
    return remaining('slice', Math.ceil(limitMs(this.whole) / sliceMs), removed);
  }

  /** Clients are removed from the last one down. */
  clients(removed: Removed): number {
    return remaining('client', Number(this.whole.request.concurrency), removed).length;
  }

  /** The index of the first removed node, if the cluster is reduced to `minNodes`. */
  firstRemovedNode(removed: Removed): number | undefined {
    return Array.from({ length: minNodes + 1 }, (_, at) => at).find((at) => removed.has(`nodes ${at}`));
  }

  /** Translates a time of a smaller run into that of the whole. */
  wholeTimeOf(ms: number, removed: Removed): number {
    const slices = this.slices(removed);
    const at = Math.max(0, Math.min(slices.length - 1, Math.floor(ms / sliceMs)));
    return ms + ((slices[at] ?? 0) - at) * sliceMs;
  }

  /** Undefined if the smaller cluster, or the fewer clients, do not suit the system or the workload. */
  without(removed: Removed): Schedule | undefined {
    let schedule: Schedule | undefined = { ...this.whole, actions: this.actions(removed).map(({ action }) => action) };
    const kept = this.slices(removed);
    // From the end, so that the earlier times stay valid.
    for (let at = kept.length; at >= 0; at--) {
      const fromMs = ((kept[at - 1] ?? -1) + 1) * sliceMs;
      const untilMs = Math.min(limitMs(schedule), (kept[at] ?? Infinity) * sliceMs);
      if (untilMs > fromMs) schedule = cutOut(schedule, fromMs, untilMs);
    }
    const clients = this.clients(removed);
    const surplus = Number(schedule.request.concurrency) - clients;
    // In real time, a remaining client could not keep up with the operations of the others.
    const operations = schedule.operations.filter(({ client }) => client < clients);
    if (surplus > 0) schedule = fewerClients({ ...schedule, operations }, clients, surplus);
    const from = this.firstRemovedNode(removed);
    if (schedule !== undefined && from !== undefined)
      schedule = fewerNodes(schedule, from, schedule.request.nodes - minNodes);
    return schedule !== undefined && isValidRequest(schedule.request) ? schedule : undefined;
  }
}

const remaining = (kind: 'slice' | 'client', count: number, removed: Removed): number[] =>
  Array.from({ length: count }, (_, at) => at).filter((at) => !removed.has(`${kind} ${at}`));

export function weakened(action: Action, removed: Removed): Action {
  if (action.kind !== 'kill') return action;
  const { power, graceMs, ...kill } = action;
  return asBasicFault({
    ...kill,
    ...(power && !removed.has('power') && { power }),
    ...(graceMs !== undefined && !removed.has('grace') && { graceMs }),
  });
}
