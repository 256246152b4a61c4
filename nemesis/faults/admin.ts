/**
 * Runs the admin commands that the system declares, such as moving data to a new replica group, while clients are
 * active. Evidence: the system's response that the command succeeded.
 */

import type { Administration, Cluster } from '../cluster.ts';
import { defaultRhythm, type Fault, proven, unmeasurable } from '../fault.ts';
import type { FaultKind } from './kind.ts';

export type AdminTarget = {
  readonly order: string;
  /** From 0 to 1. Selects among the currently possible variants. */
  readonly choice: number;
};

export const admin = (): Fault<AdminTarget> => ({
  name: 'admin',
  summary: 'runs the admin commands that the system declares, such as moving data',
  rhythm: defaultRhythm,

  possible: ({ administration }) => administration !== undefined || 'the system declares no admin commands',

  aim: ({ cluster, draw, random }) => ({ order: draw(requireAdministration(cluster).orders()), choice: random() }),

  async inject({ cluster }, { order, choice }) {
    try {
      return proven(await requireAdministration(cluster).carryOut(order, choice), { order });
    } catch (error) {
      return unmeasurable(`${order} did not complete: ${(error as Error).message}`, { order });
    }
  },

  heal: async (_, { order }) => proven('nothing to undo', { order }),
});

function requireAdministration({ administration }: Cluster): Administration {
  if (administration === undefined) throw new Error('admin: the system declares no admin commands');
  return administration;
}

export const adminKind: FaultKind<AdminTarget> = {
  name: 'admin',
  variants: [],
  make: admin,
  inAll: 'always',
  needs: 'administration',
  remedy: 'define such a command as a fault, with defineFault',
  actions: ['administer'],
  actionsOf: ({ order, choice }) => [{ kind: 'administer', order, choice }],
};
