import type { ActionKind } from '../actions/action.ts';
import { adminKind } from './admin.ts';
import { clientPauseKind } from './client-pause.ts';
import { clockKind } from './clock.ts';
import { connectionResetKind, lostReplyKind } from './connection.ts';
import { dataLossKind } from './data-loss.ts';
import { diskKind } from './disk.ts';
import { gracefulRestartKind } from './graceful-restart.ts';
import { killKind } from './kill.ts';
import type { FaultKind, FaultSettings } from './kind.ts';
import { linkKind } from './link.ts';
import { membershipKind } from './membership.ts';
import { partitionKind } from './partition.ts';
import { pauseKind } from './pause.ts';
import { powerKind } from './power.ts';
import { resizeKind } from './resize.ts';
import { skewedLeaderKind } from './skewed-leader.ts';
import { slowCpuKind } from './slow-cpu.ts';
import { slowDiskKind } from './slow-disk.ts';
import { staleLeaderKind } from './stale-leader.ts';
import { stuckDiskKind } from './stuck-disk.ts';
import { upgradeKind } from './upgrade.ts';

/** The built-in faults. */
export const faultKinds: readonly FaultKind[] = [
  partitionKind,
  killKind,
  pauseKind,
  clockKind,
  linkKind,
  slowDiskKind,
  powerKind,
  slowCpuKind,
  membershipKind,
  diskKind,
  dataLossKind,
  adminKind,
  clientPauseKind,
  staleLeaderKind,
  lostReplyKind,
  connectionResetKind,
  stuckDiskKind,
  upgradeKind,
  skewedLeaderKind,
  gracefulRestartKind,
  resizeKind,
];

/** The faults that `all` and swarms mix, as far as a cluster supports them. */
export const mixedKinds = (settings: Pick<FaultSettings, 'pluggedIn'>): FaultKind[] =>
  faultKinds.filter((kind) => kind.whyNotMixed?.(settings) === undefined);

/** Undefined for scenarios and user-defined faults. */
export const faultKindNamed = (name: string): FaultKind | undefined => faultKinds.find((kind) => kind.name === name);

/** The kinds of action that a fault consists of. Empty for scenarios and user-defined faults, which may do anything. */
export const kindsOf = (fault: string): readonly ActionKind[] => faultKindNamed(fault)?.actions ?? [];
