import type { EnvironmentDescriptor } from '../cluster/descriptor.ts';

export const local: EnvironmentDescriptor = {
  name: 'local',
  summary: 'processes',
  intercepts: true,
  nodes: 'processes',
  hostsStdioNodes: true,
  offers: ({ processes, stdio }) => (processes ?? stdio) !== undefined && processes?.image === undefined,
  create: async (notify) => (await import('./local.ts')).localEnvironment({ notify }),
  prepare: async ({ system }) => (await import('./view/check-view.ts')).requireGuardedFiles(system),
  checkTools: async () => [
    await (await import('./tracer-choice.ts')).checkTracer(),
    await (await import('./choose-network.ts')).checkNamespaces(),
    await (await import('./view/check-view.ts')).checkView(),
  ],
  async expectedNetwork({ system, nodes, request }) {
    if (system.stdio !== undefined || nodes.length < 2) return undefined;
    return (await import('./choose-network.ts')).chooseNetwork({
      system,
      nodes,
      network: { name: request.network, prefersNamespaces: true },
    });
  },
  async clean(store) {
    const [{ clean, formatCleanResult }, { liveDirectoryOf }] = await Promise.all([
      import('./clean.ts'),
      import('../processes/live-registry.ts'),
    ]);
    return { lines: formatCleanResult(clean(liveDirectoryOf(store))) };
  },
};
