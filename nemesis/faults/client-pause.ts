/**
 * Pauses client processes for longer than a lease. This creates a zombie holder: a client that resumes and acts on a
 * lock it no longer holds. Evidence: as for `pause`.
 */

import { capabilityOf } from '../capability.ts';
import type { NodeName } from '../cluster.ts';
import type { Fault, Stage, TargetingContext } from '../fault.ts';
import { intBetween, shuffled } from '../random.ts';
import { type FaultKind, perNode } from './kind.ts';
import { pauseAndVerify, resumeAndVerify } from './pause.ts';

export type ClientPauseTarget = { readonly clients: readonly NodeName[] };

/** `leaseMs` is the clients' lease duration. They are paused for at least 1.5 times as long. */
export const clientPause = ({ leaseMs }: { readonly leaseMs: number }): Fault<ClientPauseTarget> => ({
  name: 'client-pause',
  summary: 'pauses client processes for longer than their lease',
  timing: { holdMs: [1.5 * leaseMs, 2 * leaseMs], gapMs: [300, 1500], rigid: true },

  possible(cluster) {
    if (cluster.clientProcesses === undefined || cluster.clients.length === 0)
      return 'the clients of this workload do not run in separate processes';
    return true;
  },

  aim({ cluster, random }: TargetingContext) {
    const size = intBetween(random, 1, Math.max(1, Math.floor(cluster.clients.length / 2)));
    return { clients: shuffled(random, cluster.clients).slice(0, size) };
  },

  inject: ({ cluster }: Stage, { clients }) => pauseAndVerify(capabilityOf(cluster, 'clientProcesses'), clients),
  heal: ({ cluster }: Stage, { clients }) => resumeAndVerify(capabilityOf(cluster, 'clientProcesses'), clients),
});

export const clientPauseKind: FaultKind<ClientPauseTarget> = {
  name: 'client-pause',
  variants: [],
  hasOwnTarget: true,
  make: (_, settings) => clientPause(settings),
  needs: 'clientProcesses',
  remedy: (setting) => `use ${setting('workload', 'fenced-lock')}, on processes or containers`,
  actions: ['pause-client'],
  actionsOf: ({ clients }) => perNode(clients, (client) => ({ kind: 'pause-client', client })),
};
