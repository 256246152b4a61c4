/** The containers of a run, one for each node. */
import { join } from 'node:path';
import type Docker from 'dockerode';
import type { NodeName, ProcessState } from '../../../../nemesis/cluster.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import type { ClusterPlan } from '../../../cluster/environment.ts';
import { files } from '../../../store/names.ts';
import { defined } from '../../../support/defined.ts';
import { bytesIn, mountArchive } from '../../engine/data-archives.ts';
import { type ContainerSpec, createHost, createNetwork, isMissingLoopDevices } from '../containers.ts';
import {
  clientPort,
  dataDirectory,
  type Host,
  type NodeExit,
  packageHome,
  systemDirectory,
  upgradeHome,
} from '../host.ts';
import { HostHandle } from '../host-handle.ts';

const defaultMemoryBytes = 2 ** 30;
export const memoryOf = (system: System): number => system.processes?.memoryBytes ?? defaultMemoryBytes;

export interface HostEndpoint {
  readonly node: NodeName;
  /** On the run's network. */
  readonly address: string;
  /** The client port, as published on this machine's loopback interface. */
  readonly published: number;
}

export interface HostsOptions {
  readonly plan: ClusterPlan;
  readonly engine: Docker;
  readonly image: string;
  readonly clusterId: string;
  onNodeExit(node: NodeName, exit: NodeExit): void;
}

export class Hosts {
  readonly #options: HostsOptions;
  readonly #handles = new Map<NodeName, HostHandle>();
  #lacksLoopDevices = false;

  constructor(options: HostsOptions) {
    this.#options = options;
  }

  /** Creates the network and starts the containers, but not their nodes. */
  async start(): Promise<HostEndpoint[]> {
    const { plan, engine, clusterId } = this.#options;
    const network = await createNetwork(engine, clusterId);
    return Promise.all(plan.nodes.map((node, index) => this.#startHost(node, index, network)));
  }

  readonly hostOf = (node: NodeName): Host => this.#handleOf(node).rpc;
  readonly containerOf = (node: NodeName): Docker.Container => this.#handleOf(node).container;
  /** As of the host's last message. */
  readonly stateOf = (node: NodeName): ProcessState => this.#handleOf(node).nodeState.state;
  readonly isListening = (node: NodeName): boolean => this.#handleOf(node).nodeState.isListening;

  logPathOf(node: NodeName): string {
    return join(this.#options.plan.runDirectory, files.nodeLog(node));
  }

  /** The likely reason, if a host reports that it has no disk of its own. */
  get whyNoDisks(): string {
    return this.#lacksLoopDevices
      ? 'the Docker host has no /dev/loop-control'
      : 'the engine does not let containers mount their own disk';
  }

  /** Describes the containers that have exited, if any have. */
  get failure(): string | undefined {
    const gone = [...this.#handles].filter(([, handle]) => handle.gone).map(([node]) => node);
    return gone.length === 0 ? undefined : `the containers of ${gone.join(', ')} exited during the run`;
  }

  async killNodes(): Promise<void> {
    await Promise.allSettled([...this.#handles.values()].map((handle) => handle.rpc.kill()));
  }

  async dataArchiveOf(node: NodeName, signal: AbortSignal) {
    const container = this.containerOf(node);
    const bytes = await bytesIn(container, dataDirectory, signal);
    return { node, path: dataDirectory, bytes, read: () => mountArchive(container, dataDirectory, signal) };
  }

  async untilLogsClosed(): Promise<void> {
    await Promise.all([...this.#handles.values()].map((handle) => handle.logClosed));
  }

  async #startHost(node: NodeName, index: number, network: string): Promise<HostEndpoint> {
    const { basePort } = this.#options.plan;
    const port = basePort === undefined ? undefined : basePort + index;
    const handle = await this.#startContainer(node, { network, port, hasLoopDevices: true }).catch((error: unknown) => {
      if (!isMissingLoopDevices(error)) throw error;
      this.#lacksLoopDevices = true;
      return this.#startContainer(node, { network, port, hasLoopDevices: false });
    });
    this.#handles.set(node, handle);
    const { NetworkSettings } = await handle.container.inspect();
    const { IPAddress } = defined(NetworkSettings.Networks[network], 'a started container is on its network');
    const binding = NetworkSettings.Ports[`${clientPort}/tcp`]?.[0];
    const { HostPort } = defined(binding, 'a started container publishes its client port');
    return { node, address: IPAddress, published: Number(HostPort) };
  }

  async #startContainer(
    node: NodeName,
    settings: Pick<ContainerSpec, 'network' | 'port' | 'hasLoopDevices'>,
  ): Promise<HostHandle> {
    const { plan, engine, image, clusterId, onNodeExit } = this.#options;
    const container = await createHost(engine, {
      ...settings,
      cluster: clusterId,
      node,
      image,
      memoryBytes: memoryOf(plan.system),
      mounts: {
        [systemDirectory]: plan.system.processes?.folder,
        [packageHome]: plan.npmPackage?.home,
        [upgradeHome]: plan.upgraded?.npmPackage?.home,
      },
    });
    const ended = (exit: NodeExit): void => onNodeExit(node, exit);
    return HostHandle.start(container, this.logPathOf(node), { ended }).catch(async (error: unknown) => {
      await container.remove({ force: true }).catch(() => undefined);
      throw error;
    });
  }

  #handleOf(node: NodeName): HostHandle {
    const handle = this.#handles.get(node);
    if (handle === undefined) throw new Error(`unknown node ${node}`);
    return handle;
  }
}
