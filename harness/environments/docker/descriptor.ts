import type { EnvironmentDescriptor } from '../cluster/descriptor.ts';

const reachEngine = async () => (await import('../engine/engine.ts')).engine();

const needsLoopDevices = 'use a Docker engine that lets containers mount loop devices';
const needsPtrace = 'use a Docker engine that allows ptrace';

export const docker: EnvironmentDescriptor = {
  name: 'docker',
  summary: 'containers',
  remedies: {
    power: needsLoopDevices,
    disk: needsLoopDevices,
    'slow-disk': needsPtrace,
    'stuck-disk': needsPtrace,
    'slow-cpu': 'use a Docker engine that can limit CPUs',
  },
  nodes: 'containers',
  runsInContainers: true,
  offers: ({ processes }) => processes !== undefined,
  prepare: async ({ system }, notify, signal) =>
    (await import('./images.ts')).prepareImages(await reachEngine(), system, notify, signal),
  cores: async () => ((await (await reachEngine()).info()) as { readonly NCPU: number }).NCPU,
  create: async (notify) => (await import('./docker.ts')).dockerEnvironment(notify),
  async checkTools() {
    const { engineCapabilities } = await import('./engine-capabilities.ts');
    // The checks of the faults report why no engine responds.
    const capabilities = await reachEngine().then(engineCapabilities, () => undefined);
    return capabilities === undefined ? [] : [{ what: 'engine', state: capabilities.summary, ok: true }];
  },
  async clean() {
    const engine = await reachEngine().catch(() => undefined);
    const runs = engine === undefined ? [] : await (await import('../engine/remove-resources.ts')).cleanDocker(engine);
    return { lines: runs.map((run) => `run ${run}: removed its containers and its network`) };
  },
};
