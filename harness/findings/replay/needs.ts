/** What a bug needs: replays a shrunk run without each of its kinds of fault, to see whether it still fails. */
import { type Action, nodesIn, swapNodes } from '../../../nemesis/actions/action.ts';
import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import { plan } from '../../run/plan.ts';
import type { Need } from '../../store/reproduction.ts';
import { peersOf } from '../../store/schedule/peers.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { luckOf, type Rate } from './luck.ts';
import { weakened } from './parts.ts';

/** A variant of the shrunk run that lacks one thing. */
export interface Probe extends Pick<Need, 'fault' | 'change'> {
  readonly schedule: Schedule;
}

/** A fault counts as needed below this probability that its absence passed by luck. */
const maxLuck = 0.05;

export function probesOf(schedule: Schedule): Probe[] {
  const { actions } = schedule;
  const peers = peersOf(plan(schedule.request));
  return [...Map.groupBy(actions, basicFaultOf)].flatMap(([fault, own]): Probe[] => {
    const changing = (change: Probe['change'], replace: (action: Action) => Action[]): Probe => ({
      fault,
      change,
      schedule: {
        ...schedule,
        actions: actions.flatMap((action) => (own.includes(action) ? replace(action) : action)),
      },
    });
    const without =
      fault === 'power' || fault === 'graceful-restart'
        ? changing('plain kill', (action) => [weakened(action, new Set(['power', 'grace']))])
        : changing('removed', () => []);
    const [{ leader } = {}] = own;
    if (leader === undefined || !own.every((action) => targetsOnly(action, leader))) return [without];
    const others = peers(leader).filter((node) => node !== leader);
    const follower = others.find((node) => !actions.some((action) => targetsOnly(action, node)));
    if (follower === undefined || others.length < 2) return [without];
    return [without, changing('on a follower', (action) => [{ ...swapNodes(action, leader, follower), leader }])];
  });
}

const targetsOnly = (action: Action, node: string): boolean =>
  'links' in action ? action.links.every((link) => link.includes(node)) : nodesIn(action).includes(node);

/** The number of replays without a failure that would show a probe's fault to be needed. */
export const replaysPerProbe = (rate: number): number =>
  Math.max(3, Math.ceil(Math.log(maxLuck / 2) / Math.log(1 - rate)));

/** Whether the replays without a fault show that it is needed, given the rate with it. */
export const showsNeed = (without: Rate, rate: Rate): boolean =>
  without.failed === 0 && luckOf(rate, without.replays) < maxLuck;

/** `rate` is that of the shrunk run. */
export function needOf({ fault, change }: Probe, tally: Rate, rate: Rate | undefined): Need {
  const isNeeded = rate !== undefined && showsNeed(tally, rate);
  const result = tally.failed > 0 ? 'not needed' : isNeeded ? 'needed' : 'unknown';
  return { fault, change, ...tally, result };
}

const demandingFaults = ['power', 'disk', 'data-loss', 'stuck-disk', 'clock'];

/** See `Cause.excludable`. */
export function excludableFaults({ request }: Schedule, needs: readonly Need[]): string[] {
  if (!request.hasDrawnFaults || plan(request).system.simulation !== undefined) return [];
  const needed = needs.filter(({ change, result }) => result === 'needed' && change !== 'on a follower');
  return needed.map(({ fault }) => fault).filter((fault) => demandingFaults.includes(fault));
}

/** The kinds of fault that shrinking has removed altogether. */
export function absentFaults(original: Schedule, shrunk: Schedule): string[] {
  // A power loss is a kill too.
  const kept = shrunk.actions.flatMap((action) => [basicFaultOf(action), ...(action.kind === 'kill' ? ['kill'] : [])]);
  return [...new Set(original.actions.map(basicFaultOf))].filter((fault) => !kept.includes(fault));
}
