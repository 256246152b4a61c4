import { z } from 'zod';
import { define, share } from '../definition.ts';

/** An instantaneous admin action. */
export const administer = define({
  fields: { order: z.string(), choice: share },
  capability: 'administration',
  impairs: 'nothing',
  begin: (administration, { order, choice }) => administration.carryOut(order, choice),
  recorders: { 'administration.carryOut': (log, order, choice) => log.instant({ order, choice }) },
  wording: { one: { started: (be, [action]) => `${action!.order} ${be} ordered` } },
});
