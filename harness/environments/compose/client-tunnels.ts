/** Reaches containers through the engine, where this machine has no route to them: one helper on each of their networks. */
import type { ContainerInspectInfo } from 'dockerode';
import type { Notify } from '../cluster/descriptor.ts';
import { ensureImage } from '../engine/image.ts';
import { entranceThrough, type TunnelEntrance } from '../engine/tunnel.ts';
import type { Route } from './client-route.ts';
import { type HelperOptions, NetworkHelper } from './network-helper.ts';

const loopback = '127.0.0.1';

export class ClientTunnels {
  readonly #options: Pick<HelperOptions, 'engine' | 'cluster'>;
  readonly #notify: Notify;
  readonly #byNetwork = new Map<string, { readonly helper: NetworkHelper; readonly entrance: TunnelEntrance }>();

  constructor(options: Pick<HelperOptions, 'engine' | 'cluster'>, notify: Notify) {
    this.#options = options;
    this.#notify = notify;
  }

  /** Undefined if the container has no address. */
  async routeTo(latest: () => ContainerInspectInfo, port: number): Promise<Route | undefined> {
    const addressOn = (network: string) => latest().NetworkSettings.Networks[network]?.IPAddress;
    const network = Object.keys(latest().NetworkSettings.Networks).find(addressOn);
    if (network === undefined) return undefined;
    const entrance = this.#byNetwork.get(network)?.entrance ?? (await this.#open(network));
    const local = await entrance.listen(loopback, () => {
      const host = addressOn(network);
      return host ? { host, port } : undefined;
    });
    return () => ({ host: loopback, port: local });
  }

  get failure(): string | undefined {
    const hasExited = [...this.#byNetwork.values()].some(({ helper }) => helper.gone);
    return hasExited ? "the container that carries the clients' connections exited during the run" : undefined;
  }

  async close(): Promise<void> {
    for (const { helper, entrance } of this.#byNetwork.values()) {
      entrance.close();
      await helper.close();
    }
  }

  async #open(network: string): Promise<TunnelEntrance> {
    const image = await ensureImage(this.#options.engine, this.#notify);
    const helper = await NetworkHelper.startOn({ ...this.#options, image }, network);
    const entrance = entranceThrough((message) => helper.rpc.forward(message));
    helper.onTunnel = (message) => entrance.receive(message);
    this.#byNetwork.set(network, { helper, entrance });
    return entrance;
  }
}
