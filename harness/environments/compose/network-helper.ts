/** A container of faultline's in the network namespace of one of the user's, in which nothing is executed. */

import { randomUUID } from 'node:crypto';
import { PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import { ContainerRpc } from '../engine/container-rpc.ts';
import { ensureImage } from '../engine/image.ts';
import { networkHelperProgram } from '../engine/image-files.ts';
import { helperGid } from '../engine/inside/helper-group.ts';
import { labelsOf } from '../engine/labels.ts';
import { removeContainer } from '../engine/remove-resources.ts';
import type { RpcResponse } from '../engine/serve.ts';
import type { TunnelMessage } from '../engine/tunnel.ts';
import type { Namespace } from './inside/namespace.ts';
import { inspectNetwork, type NodeNetwork } from './node-network.ts';

const heartbeatIntervalMs = 2000;
const exitTimeoutMs = 15_000;
const maxOutputLength = 500;

export interface HelperOptions {
  readonly engine: Docker;
  readonly cluster: string;
  readonly image: string;
  /** Default: NET_ADMIN. For tests. */
  readonly linuxCapabilities?: readonly string[];
}

export class NetworkHelper extends ContainerRpc<Namespace, TunnelMessage | RpcResponse> {
  #heartbeat: NodeJS.Timeout | undefined;
  /** The end of its stderr, which explains an exit. */
  output = '';
  onTunnel: ((message: TunnelMessage) => void) | undefined;

  /** Also removes the rules of a helper that was killed. Undefined if another helper is running in the namespace. */
  static async start(options: HelperOptions, node: NodeNetwork): Promise<NetworkHelper | undefined> {
    if (node.isHost) throw new Error("the container uses the host's network");
    const helper = await NetworkHelper.startOn(
      { linuxCapabilities: ['NET_ADMIN'], ...options },
      `container:${node.container}`,
    );
    if (await helper.#orRemove(helper.rpc.claim())) return helper;
    await helper.#remove();
    return undefined;
  }

  /** `network` is a value of `docker run --network`. */
  static async startOn(options: HelperOptions, network: string): Promise<NetworkHelper> {
    const { engine, cluster, image, linuxCapabilities = [] } = options;
    const container = await engine.createContainer({
      name: `faultline-network-${randomUUID()}`,
      Image: image,
      Cmd: [networkHelperProgram],
      User: `0:${helperGid}`,
      Labels: labelsOf(cluster),
      OpenStdin: true,
      StdinOnce: true,
      HostConfig: {
        AutoRemove: true,
        NetworkMode: network,
        CapDrop: ['ALL'],
        CapAdd: [...linuxCapabilities],
        // Its output may carry the traffic of a database.
        LogConfig: { Type: 'none', Config: {} },
      },
    });
    const helper = new NetworkHelper(container);
    const stderr = new PassThrough().on('data', (bytes) => {
      helper.output = `${helper.output}${bytes}`.slice(-maxOutputLength);
    });
    await helper.#orRemove(helper.start(stderr, (message) => 'connection' in message && helper.onTunnel?.(message)));
    helper.#heartbeat = setInterval(() => helper.rpc.heartbeat().catch(() => undefined), heartbeatIntervalMs).unref();
    return helper;
  }

  async #orRemove<T>(work: Promise<T>): Promise<T> {
    try {
      return await work;
    } catch (error) {
      const output = this.gone ? `: ${this.output.trim()}` : '';
      await this.#remove();
      throw new Error(`${(error as Error).message.trim()}${output}`, { cause: error });
    }
  }

  /** Resolves once the container is removed: to true if the helper confirmed that it removed its rules. */
  async close(): Promise<boolean> {
    const isClean = await new Promise<boolean>((resolve) => {
      setTimeout(resolve, exitTimeoutMs, false).unref();
      this.rpc.close().then(
        () => resolve(true),
        () => resolve(false),
      );
    });
    await this.#remove();
    return isClean;
  }

  async #remove(): Promise<void> {
    clearInterval(this.#heartbeat);
    await removeContainer(this.container).catch(() => undefined);
    this.closeStdin();
  }
}

/**
 * Removes the rules that killed helpers have left in these containers. Skips a container that is not running, whose
 * rules ended with its namespace, and one that has a running helper.
 */
export async function removeLeftoverRules(
  options: Omit<HelperOptions, 'image'> & { readonly image?: string },
  containers: readonly string[],
): Promise<void> {
  for (const container of containers) {
    const node = await inspectNetwork(options.engine, container).catch((error: { readonly statusCode?: number }) => {
      if (error.statusCode !== 404) throw error;
    });
    if (!node?.isRunning || node.isHost || node.addresses.length === 0) continue;
    const image = options.image ?? (await ensureImage(options.engine, () => undefined));
    await (await NetworkHelper.start({ ...options, image }, node))?.close();
  }
}
