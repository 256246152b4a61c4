/** Slow, stuck and full disks, power loss, and damage to the log of a reference system. */
import type { Cluster, DiskDamage, DiskSpace, Disks, NodeName, Stalls } from '../../../../nemesis/cluster.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import type { DiskCalls, HostCapabilities, LogDamageCalls } from '../host.ts';

export interface DisksOptions {
  readonly log: System['log'];
  /** What every host supports. */
  readonly supported: HostCapabilities;
  /** Present if the nodes can slow their own syncs through test hooks, which takes precedence. */
  readonly hookedDisks: Disks | undefined;
  hostOf(node: NodeName): DiskCalls & LogDamageCalls;
}

export function diskCapabilities({
  log,
  supported,
  hookedDisks,
  hostOf,
}: DisksOptions): Pick<Cluster, 'disks' | 'stalls' | 'space' | 'power' | 'diskDamage'> {
  const tracedDisks: Disks = {
    slowSync: (node, delayMs) => hostOf(node).slowSyncs(delayMs),
    syncMs: (node) => hostOf(node).syncMs(),
  };
  const stalls: Stalls = {
    stall: (node) => hostOf(node).stallSyncs(true),
    release: (node) => hostOf(node).stallSyncs(false),
    waitingMs: (node) => hostOf(node).stalledMs(),
  };
  const space: DiskSpace = {
    fill: (node) => hostOf(node).fillDisk(),
    free: (node) => hostOf(node).freeDisk(),
    leftBytes: (node) => hostOf(node).diskLeftBytes(),
  };
  const power = { cut: (node: NodeName) => hostOf(node).losePower() };
  const disks = hookedDisks ?? (supported.canSlowSyncs ? tracedDisks : undefined);
  return {
    ...(disks === undefined ? {} : { disks }),
    ...(supported.canSlowSyncs ? { stalls } : {}),
    ...(supported.hasDisk ? { space, power } : {}),
    ...(log === undefined ? {} : { diskDamage: logDamage(log, hostOf) }),
  };
}

function logDamage(log: NonNullable<System['log']>, hostOf: (node: NodeName) => LogDamageCalls): DiskDamage {
  return {
    tear: (node, share) => hostOf(node).tear(share),
    ...(log.rotten && { rot: (node, share) => hostOf(node).rot(share) }),
    ...(log.forged && { forge: (node, share) => hostOf(node).forge(share) }),
    flip: (node, share) => hostOf(node).flip(share),
    restore: (node) => hostOf(node).restore(),
    hasLog: (node) => hostOf(node).hasLog(),
  };
}
