/** The containers of a run, one for each node. */

import { join } from 'node:path';
import type Docker from 'dockerode';
import type { NodeName, ProcessState } from '../../../../nemesis/cluster.ts';
import type { Endpoint } from '../../../../system-under-test/contract/endpoint.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { files } from '../../../store/names.ts';
import { defined } from '../../../support/defined.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import type { Notify } from '../../cluster/descriptor.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { describeExitLog, readLog } from '../../cluster/node-log.ts';
import { bytesIn, mountArchive } from '../../engine/data-archives.ts';
import { toolboxCommand } from '../../engine/inside/toolbox-paths.ts';
import { isAttachedTo } from '../../engine/own-network.ts';
import { removeContainer } from '../../engine/remove-resources.ts';
import { type ContainerSpec, createHost, createNetwork } from '../containers.ts';
import type { ChildExit } from '../host.ts';
import { dataDirectoryOf, type Host, hostLogPath, type NodeExit, type Privileges } from '../host.ts';
import { HostHandle } from '../host-handle.ts';
import type { Images } from '../images.ts';
import { privilegesFor } from './may-use.ts';
import { sharedDirectories } from './system-files.ts';

const loopback = '127.0.0.1';
const defaultMemoryBytes = 2 ** 30;
export const memoryOf = (system: System): number => system.processes?.memoryBytes ?? defaultMemoryBytes;

export interface HostEndpoint {
  readonly node: NodeName;
  /** On the run's network. */
  readonly address: string;
  readonly forClients: Endpoint;
}

type HostSettings = Pick<ContainerSpec, 'network' | 'mounts' | 'published'>;

export interface HostsOptions {
  readonly plan: ClusterPlan;
  readonly engine: Docker;
  readonly images: Images;
  readonly notify: Notify;
  readonly clusterId: string;
  onNodeExit(node: NodeName, exit: NodeExit): void;
  onChildCrash(node: NodeName, exit: ChildExit): void;
}

export class Hosts {
  readonly #options: HostsOptions;
  readonly #handles = new Map<NodeName, HostHandle>();
  #diskRefusal: string | undefined;
  /** Whether this machine is on the containers' network. */
  hasRoute = false;

  constructor(options: HostsOptions) {
    this.#options = options;
  }

  /** Creates the network and starts the containers, but not their nodes. */
  async start(port: number): Promise<HostEndpoint[]> {
    const { plan, engine, clusterId, notify } = this.#options;
    const network = await createNetwork(engine, clusterId);
    const directories = await sharedDirectories(engine, plan, clusterId, notify);
    const mounts = directories.map(({ mount }) => mount);
    const starts = plan.nodes.map(async (node, index) => {
      const published = plan.basePort === undefined ? undefined : { port, as: plan.basePort + index };
      return { node, address: await this.#startHost(node, { network, mounts, published }) };
    });
    // After a failure, no container may appear behind the clean-up.
    await Promise.allSettled(starts);
    const started = await Promise.all(starts);
    for (const { fill } of directories) await fill?.(this.containerOf(plan.nodes[0]!));
    this.hasRoute = isAttachedTo(await engine.getNetwork(network).inspect());
    return Promise.all(
      started.map(async ({ node, address }) => ({
        node,
        address,
        forClients: await this.#routeTo(node, { host: address, port }),
      })),
    );
  }

  /** A tunnel is the second choice: it is slower, and turns a dead node's ECONNREFUSED into a reset. */
  async #routeTo(node: NodeName, target: Endpoint): Promise<Endpoint> {
    if (this.hasRoute) return target;
    return { host: loopback, port: await this.#handleOf(node).tunnel.listen(loopback, () => target) };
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
    return this.#diskRefusal ?? 'the engine does not let containers mount their own disk';
  }

  /** Those that all containers have. */
  get privileges(): Privileges {
    return { ...privilegesFor(this.#options.plan), ...(this.#diskRefusal !== undefined && { loopDisk: false }) };
  }

  /** For a failed start: quotes the output of a container that has exited. */
  async explain(error: Error): Promise<Error> {
    const [node, handle] = [...this.#handles].find(([, { gone }]) => gone) ?? [];
    if (node === undefined) return error;
    await handle?.logClosed;
    const log = readLog(this.logPathOf(node), this.#options.plan.system);
    return new EnvironmentError(`the container of ${node} exited; ${describeExitLog(log)}`, { cause: error });
  }

  /** The first start. A host knows neither the secrets, nor where its log is stored. */
  async startNode(node: NodeName): Promise<void> {
    await this.hostOf(node)
      .start()
      .catch((error: Error) => {
        const message = error.message.replace(hostLogPath, () => this.logPathOf(node));
        throw new EnvironmentError(this.#options.plan.system.redact?.(message) ?? message);
      });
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
    const { plan, images } = this.#options;
    const path = dataDirectoryOf(plan.system);
    const launcher = images.own === undefined ? [] : toolboxCommand();
    const bytes = await bytesIn(container, path, signal, launcher);
    return { node, path, bytes, read: () => mountArchive(container, path, signal, launcher) };
  }

  /** Call this once the containers are removed. Resolves when their logs are complete. */
  async close(): Promise<void> {
    for (const { tunnel } of this.#handles.values()) tunnel.close();
    await Promise.all([...this.#handles.values()].map((handle) => handle.logClosed));
  }

  /** Resolves to its address. */
  async #startHost(node: NodeName, settings: HostSettings): Promise<string> {
    const wanted = privilegesFor(this.#options.plan);
    const handle = await this.#startContainer(node, settings, wanted).catch((error: Error) => {
      // Engines word their refusals differently. Any other error recurs.
      if (!wanted.loopDisk) throw error;
      this.#diskRefusal = error.message.trim();
      return this.#startContainer(node, settings, { ...wanted, loopDisk: false });
    });
    this.#handles.set(node, handle);
    const { NetworkSettings } = await handle.container.inspect();
    return defined(NetworkSettings.Networks[settings.network], 'a started container is on its network').IPAddress;
  }

  async #startContainer(node: NodeName, settings: HostSettings, privileges: Privileges): Promise<HostHandle> {
    const { plan, engine, images, clusterId, onNodeExit, onChildCrash } = this.#options;
    const memoryBytes = memoryOf(plan.system);
    const container = await createHost(engine, {
      ...settings,
      cluster: clusterId,
      node,
      images,
      memoryBytes,
      privileges,
    });
    const ended = (exit: NodeExit): void => onNodeExit(node, exit);
    const childCrashed = (exit: ChildExit): void => onChildCrash(node, exit);
    const listeningChanged = (): void => this.#announce(node);
    return HostHandle.start(container, this.logPathOf(node), { ended, childCrashed, listeningChanged }).catch(
      async (error: unknown) => {
        await removeContainer(container).catch(() => undefined);
        throw error;
      },
    );
  }

  /** The proxies of its peers must refuse connections to a node that is down. */
  #announce(node: NodeName): void {
    const isDown = !this.isListening(node);
    // A host that cannot respond is reported as `failure`.
    for (const [peer, { rpc }] of this.#handles) if (peer !== node) rpc.setDown(node, isDown).catch(() => undefined);
  }

  #handleOf(node: NodeName): HostHandle {
    const handle = this.#handles.get(node);
    if (handle === undefined) throw new Error(`unknown node ${node}`);
    return handle;
  }
}
