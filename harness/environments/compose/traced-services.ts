/** The clock and disk faults of a project that faultline starts. */

import type Docker from 'dockerode';
import type { NodeName } from '../../../nemesis/cluster.ts';
import type { Config } from '../../config/compose-config.ts';
import { forService, type ResolvedCompose } from '../../config/compose-project.ts';
import { composeLabels } from '../../config/compose-services.ts';
import { UsageError } from '../../support/errors.ts';
import type { Time } from '../../support/time.ts';
import type { Notify } from '../cluster/descriptor.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import type { SkipReason } from '../cluster/tracing.ts';
import { ensureImage } from '../engine/image.ts';
import { stateDirectory } from '../engine/inside/toolbox-paths.ts';
import { ensureToolbox } from '../engine/toolbox.ts';
import { ContainerTracers } from '../engine/tracers.ts';
import { architectureObstacle } from '../tracer/system-calls.ts';
import type { NodeContainer } from './node-container.ts';
import { containerOf } from './project.ts';
import { ServiceTracer } from './service-tracer.ts';
import { dataDirectoryOf, withTracing } from './tracing-overrides.ts';

interface Options {
  readonly plan: ClusterPlan;
  readonly compose: ResolvedCompose;
  readonly time: Time;
  readonly engine: Docker;
  readonly notify: Notify;
  nodeOf(node: NodeName): NodeContainer;
}

const whenJoined: SkipReason = {
  reason: 'the project is already running, and its containers are never recreated',
  remedy: 'set compose.file without compose.join, so that faultline starts a copy',
};

export class TracedServices {
  readonly tracers: ContainerTracers;
  /** The containers as the user's files define them. */
  readonly originals = new Map<NodeName, Docker.ContainerInspectInfo>();
  readonly #options: Options;
  readonly #channels = new Map<NodeName, ServiceTracer>();

  constructor(options: Options) {
    const { plan, time, compose } = options;
    this.#options = options;
    this.tracers = new ContainerTracers({
      plan,
      time,
      directoryField: 'compose.directory',
      remedy: compose.call === undefined ? whenJoined.remedy : 'choose other faults',
      tracerOf: (node) => this.#channelOf(node),
    });
  }

  /** Decides whether the services are traced, before anything starts. @throws UsageError */
  prepare(): Promise<boolean> {
    const { compose, engine } = this.#options;
    return this.tracers.prepare(async () => {
      if (compose.call === undefined) return whenJoined.reason;
      return architectureObstacle((await engine.version()).Arch);
    });
  }

  get notes(): string[] {
    const { capabilities, notes } = this.tracers;
    if (capabilities.power === undefined) return notes;
    return [...notes, 'disk faults could not discard what a container had written before its last start'];
  }

  whySkipped(fault: string): SkipReason | undefined {
    const reason = this.tracers.whySkipped(fault);
    return reason && this.#options.compose.call === undefined ? whenJoined : reason;
  }

  /** Inspects the containers, which have not started, and removes them. Resolves to the configuration of their successors. */
  async configure(project: string, config: Config): Promise<Config> {
    const { plan, compose, engine, notify } = this.#options;
    const created = await Promise.all(
      compose.nodes.map(async (node) => ({
        ...node,
        inspection: await engine.getContainer(await containerOf(engine, project, node)).inspect(),
      })),
    );
    const all = created.map(({ inspection }) => inspection);
    const services = created.map(({ name, service, inspection }) => {
      this.originals.set(name, inspection);
      const given = forService(plan.system.compose?.directory, service);
      const directory = plan.traced?.storage ? dataDirectoryOf(inspection, all, given) : undefined;
      // Replicas share their settings. With an unused directory, the tracer reports any write as outside of it.
      const label = created.some((other) => other.service === service && other.name !== name) ? service : name;
      return { service, inspection, settings: this.tracers.settingsOf(label, directory ?? stateDirectory) };
    });
    if (plan.traced?.storage && services.every(({ settings }) => settings.directory === stateDirectory))
      throw new UsageError(
        'disk faults need the data directory, and no service has exactly one volume of its own: set compose.directory',
      );
    const listed = await engine.listContainers({
      all: true,
      filters: { label: [`${composeLabels.project}=${project}`] },
    });
    await Promise.all(listed.map(({ Id }) => engine.getContainer(Id).remove({ v: true })));
    return withTracing(config, services, await ensureToolbox(engine, await ensureImage(engine, notify)));
  }

  /** Connects at once, because the tracer's last report may explain an exit. */
  async onStart(node: NodeName): Promise<void> {
    if (!this.tracers.isActive || this.#options.nodeOf(node).state === 'gone') return;
    this.tracers.onRestart(node);
    // A container that has exited again refuses.
    await this.#channelOf(node)
      .open()
      .catch(() => undefined);
  }

  #channelOf(name: NodeName): ServiceTracer {
    const { engine, nodeOf } = this.#options;
    const node = nodeOf(name);
    const channel =
      this.#channels.get(name) ??
      new ServiceTracer(engine.getContainer(node.inspection.Id), node, (report) => this.tracers.record(name, report));
    this.#channels.set(name, channel);
    return channel;
  }
}
