import type { System } from '../../../system-under-test/contract/system.ts';
import { defined } from '../../support/defined.ts';
import { setting } from '../../support/settings.ts';
import type { EnvironmentDescriptor } from '../cluster/descriptor.ts';

const externalOf = ({ external }: System) =>
  defined(external, 'this environment runs only systems with external nodes');

export const external: EnvironmentDescriptor = {
  name: 'external',
  summary: 'already running; your fault commands',
  remedies: {
    partition: "add the hooks 'cut', 'heal' and 'probe'",
    kill: "add the hooks 'kill', 'start', 'pause' and 'resume'",
    pause: "add the hooks 'kill', 'start', 'pause' and 'resume'",
  },
  nodes: 'existing',
  field: 'external',
  hasOnlyOwnFaults: true,
  whyNoLogs: () => `faultline cannot read the logs of external nodes; use ${setting('environment', 'ssh')} or compose`,
  nodeCount: (system) => externalOf(system).urls.length,
  addressesOf: async (system) => (await import('./external.ts')).addressesOf(externalOf(system)),
  create: async () => (await import('./external.ts')).externalEnvironment(),
};
