/**
 * Runs the admin actions that the system declares, such as moving data to a new replica group, while clients are
 * active. Evidence: the system's response that the command succeeded.
 */

import { capabilityOf } from '../capability.ts';
import { defaultTiming, type Fault, proven, unmeasurable } from '../fault.ts';
import type { FaultKind } from './kind.ts';

export type AdminTarget = {
  readonly order: string;
  /** From 0 to 1. Selects among the currently possible variants. */
  readonly choice: number;
};

export const admin = (): Fault<AdminTarget> => ({
  name: 'admin',
  summary: 'runs the admin actions that the system declares, such as a compaction',
  timing: defaultTiming,

  possible: ({ administration }) => administration !== undefined || 'this cluster has no admin actions',

  aim: ({ cluster, draw, random }) => ({
    order: draw(capabilityOf(cluster, 'administration').orders()),
    choice: random(),
  }),

  async inject({ cluster, signal }, { order, choice }) {
    const administration = capabilityOf(cluster, 'administration');
    const isUserDefined = administration.isUserDefined?.();
    const measured = { order, ...(isUserDefined && { required: administration.orders() }) };
    try {
      const command = administration.carryOut(order, choice);
      return proven(await (isUserDefined ? untilAborted(command, signal) : command), measured);
    } catch (error) {
      return unmeasurable(`${order} did not complete: ${(error as Error).message}`, measured);
    }
  },

  heal: async (_, { order }) => proven('nothing to undo', { order }),
});

/** A user's timeout may be minutes, and must not delay Ctrl-C. Stopping the cluster then ends the command. */
export const untilAborted = <Result>(command: Promise<Result>, signal: AbortSignal): Promise<Result> =>
  new Promise((resolve, reject) => {
    const abort = (): void => reject(new Error('the run ended first'));
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    void command.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });

export const adminKind: FaultKind<AdminTarget> = {
  name: 'admin',
  variants: [],
  hasOwnTarget: true,
  make: admin,
  needs: 'administration',
  remedy: "set the field 'admin', and use local processes, containers or Compose",
  actions: ['administer'],
  actionsOf: ({ order, choice }) => [{ kind: 'administer', order, choice }],
};
