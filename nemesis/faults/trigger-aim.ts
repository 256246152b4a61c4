import type { Trigger } from '../trigger.ts';
import type { FaultFactory, FaultSettings } from './kind.ts';
import { shapeNames } from './partition-shapes.ts';
import { targetSets } from './targets.ts';

/** The variants that choose nodes. The others, such as `clock:jump`, choose an effect. */
const targetVariants: readonly string[] = [...targetSets, ...shapeNames, 'transfer'];

/** A triggered fault hits the node that logged the line, unless one of its arguments names a target. */
export function aimOfTrigger(
  { variants, hasOwnTarget }: FaultFactory,
  args: readonly string[],
  { roles = [] }: FaultSettings,
): Trigger['aim'] {
  const needsLeader = (arg: string): boolean =>
    variants.includes(arg) ? arg.includes('leader') || arg === 'transfer' : roles.includes(arg);
  if (hasOwnTarget || args.some(needsLeader)) return 'leader';
  const isAmount = (arg: string): boolean => /^\d/.test(arg);
  const isTarget = (arg: string): boolean => (variants.includes(arg) ? targetVariants.includes(arg) : !isAmount(arg));
  return args.some(isTarget) ? 'others' : 'logger';
}
