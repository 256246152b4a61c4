import type { EnvironmentDescriptor } from '../descriptor.ts';

export const external: EnvironmentDescriptor = {
  name: 'external',
  summary: 'already running; your fault commands',
  nodes: 'existing',
  field: 'external',
  hasOnlyOwnFaults: true,
  nodeCount: (system) => system.external!.urls.length,
  addressesOf: async (system) => (await import('./external.ts')).addressesOf(system.external!),
  create: async () => (await import('./external.ts')).externalEnvironment(),
};
