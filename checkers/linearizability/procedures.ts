import { counter } from '../models/counter.ts';
import { kv } from '../models/kv.ts';
import type { AnyModel } from '../models/model.ts';
import { models } from '../models/models.ts';
import { hasMember } from '../models/optional-members.ts';
import { likelyOrder, likelyOrderOfLocks } from './likely-order/likely-order.ts';
import { counterBeam } from './monitors/counter/beam.ts';
import { counterMonitor } from './monitors/counter/counter.ts';
import { monitorFor } from './monitors/monitors.ts';
import { registerBeam } from './monitors/register/beam.ts';
import type { Procedure } from './procedure.ts';
import { zones } from './zones/zones.ts';

/** The procedures to try on a part before the search, cheapest first. */
export function proceduresFor(model: AnyModel): readonly Procedure[] {
  const monitor = monitorFor(model);
  return [
    ...(model.cell === undefined ? [] : [zones, registerBeam]),
    ...(monitor === undefined ? [] : [monitor]),
    ...((model as unknown) === kv ? [counterMonitor] : []),
    ...([counter, kv].some((one: unknown) => one === model) ? [counterBeam] : []),
    ...(hasMember(model, 'orderHint') || isOpaque(model) ? [likelyOrder] : []),
    ...(model.timed && models.has(model.name) ? [likelyOrderOfLocks] : []),
  ];
}

/** A user's model that declares nothing about its steps. */
export const isOpaque = (model: AnyModel): boolean =>
  !models.has(model.name) && model.cell === undefined && model.effect === undefined && model.growth === undefined;
