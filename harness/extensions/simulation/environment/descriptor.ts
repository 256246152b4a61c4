import type { EnvironmentDescriptor } from '../../../environments/cluster/descriptor.ts';
import { virtualEnvironment } from '../../../store/virtual-time.ts';
import { setting } from '../../../support/settings.ts';

export const simulated: EnvironmentDescriptor = {
  name: virtualEnvironment,
  summary: 'virtual time; for Node programs',
  nodes: 'virtual',
  hostsStdioNodes: true,
  offers: ({ simulation }) => simulation !== undefined,
  searchCommand: async (searched) => (await import('./search-command.ts')).searchCommand(searched),
  whyNoLogs: ({ simulation }) =>
    simulation && `a simulated reference system writes no log; use ${setting('environment', 'local')}`,
  async prepare(plan, notify, signal) {
    for (const version of [plan, plan.upgraded]) {
      const spec = await version?.system.processes?.npmPackage?.();
      if (spec !== undefined)
        await (await import('../../../environments/processes/npm-package.ts')).npmPackage(
          spec,
          notify,
          signal && { signal },
        );
    }
  },
  checkTools: async () => (await import('../simulator/lockstep/doctor.ts')).checkLockstep(),
  patchNode: async (system) => (await import('./patch-node.ts')).patchNodeFor(system),
  repeatStalled: async (attempt, signal) => (await import('./endless-loop.ts')).repeatingLoop(attempt, signal),
  create: async () => (await import('./simulated.ts')).simulatedEnvironment(),
};
