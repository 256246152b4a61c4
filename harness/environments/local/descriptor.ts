import type { EnvironmentDescriptor } from '../../cluster/descriptor.ts';

export const local: EnvironmentDescriptor = {
  name: 'local',
  summary: 'processes',
  intercepts: true,
  nodes: 'processes',
  runsMaelstromNodes: true,
  offers: ({ processes, maelstrom }) => (processes ?? maelstrom) !== undefined && processes?.image === undefined,
  create: async (notify) => (await import('./local.ts')).localEnvironment({ notify }),
  checkTools: async () => [await (await import('./tracer-choice.ts')).checkTracer()],
  async clean(store) {
    const [{ clean, formatCleanResult }, { liveDirectoryOf }] = await Promise.all([
      import('./clean.ts'),
      import('../../processes/live-registry.ts'),
    ]);
    return { lines: formatCleanResult(clean(liveDirectoryOf(store))) };
  },
};
