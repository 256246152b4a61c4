/** The fault that a user would name to get one action on its own, whichever fault or scenario has taken it. */
import type { Action, ActionKind, UntimedAction } from './action.ts';

const basicFaults: Readonly<Record<ActionKind, string>> = {
  'pause-client': 'client-pause',
  'flip-bit': 'disk',
  'tear-log': 'disk',
  'rot-data': 'disk',
  'forge-data': 'disk',
  'destroy-data': 'data-loss',
  'damage-files': 'disk',
  'fail-disk': 'disk',
  'starve-cpu': 'slow-cpu',
  pause: 'pause',
  kill: 'kill',
  cut: 'partition',
  shape: 'link',
  'lose-replies': 'lost-reply',
  'reset-connections': 'connection-reset',
  'step-clock': 'clock',
  'bend-clocks': 'clock',
  'slow-syncs': 'slow-disk',
  'stall-syncs': 'stuck-disk',
  'fill-disk': 'disk',
  upgrade: 'upgrade',
  add: 'membership',
  'take-out': 'membership',
  'hand-over': 'membership',
  order: 'membership',
  administer: 'admin',
};

/** Shrinking removes actions one by one, so what a bug needs is stated in these terms. */
export function basicFaultOf(action: UntimedAction): string {
  if (action.kind === 'kill' && action.power) return 'power';
  if (action.kind === 'kill' && action.graceMs !== undefined) return 'graceful-restart';
  if (action.kind === 'damage-files' && action.how === 'wipe') return 'data-loss';
  return basicFaults[action.kind];
}

/** The fault that took the action. */
export const faultOf = (action: Action): string => action.fault ?? basicFaultOf(action);

/** For a schedule that is cut into pieces: the rest of a scenario, or of a fault with several steps, is no longer that. */
export const asBasicFault = (action: Action): Action => ({ ...action, fault: basicFaultOf(action) });
