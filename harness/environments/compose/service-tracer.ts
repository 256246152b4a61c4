/** The channel to the tracer of one Compose service. That exits, and is frozen, together with the service's program. */
import { randomUUID } from 'node:crypto';
import { PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import { pack } from 'tar-stream';
import type { ClockReading, Remains, TracedRemains } from '../../../nemesis/cluster.ts';
import { ContainerRpc } from '../engine/container-rpc.ts';
import { bootIdFile, stateDirectory } from '../engine/inside/toolbox-paths.ts';
import type { RpcResponse } from '../engine/serve.ts';
import type { TracerAction, TracerCalls, TracerReport } from '../engine/tracer-calls.ts';
import type { LastReport } from './inside/entrypoint.ts';
import type { NodeContainer } from './node-container.ts';

type Channel = ContainerRpc<TracerCalls, LastReport | RpcResponse>;

const pollMs = 50;

export class ServiceTracer implements TracerCalls {
  readonly #container: Docker.Container;
  readonly #node: NodeContainer;
  readonly #record: (report: TracerReport) => void;
  #channel: { readonly startedAt: string; readonly opened: Promise<Channel> } | undefined;
  #hasDiskError = false;

  constructor(container: Docker.Container, node: NodeContainer, record: (report: TracerReport) => void) {
    this.#container = container;
    this.#node = node;
    this.#record = record;
  }

  async trace(action: TracerAction): Promise<void> {
    if (action.do === 'repair-disk' && this.#hasDiskError)
      return void (await this.#killAfter((rpc) => rpc.trace(action)));
    if (this.#node.state === 'gone') return;
    const { rpc } = await this.open();
    this.#hasDiskError ||= action.do === 'fail-disk';
    if (action.do === 'fill-disk' || action.do === 'fail-disk') this.#node.diskFault.begin();
    // A frozen tracer acts when it resumes, and the faults of one that has exited are over. The fault is measured anyway.
    await this.#unlessStopped(rpc.trace(action)).catch(() => undefined);
    if (action.do === 'free-disk') this.#node.diskFault.end();
  }

  readClock(): Promise<ClockReading> {
    return this.#call((rpc) => rpc.readClock());
  }

  tracerReport(): Promise<TracerReport> {
    return this.#call((rpc) => rpc.tracerReport());
  }

  async cutPower(): Promise<Remains | TracedRemains> {
    const remains = await this.#killAfter(async (rpc) => {
      const left = await rpc.cutPower();
      const archive = pack();
      archive.entry({ name: bootIdFile }, randomUUID());
      archive.finalize();
      await this.#container.putArchive(archive, { path: stateDirectory });
      return left;
    });
    if (remains === undefined) throw new Error('the node is not running');
    return remains;
  }

  /** Connects to the current start of the container. */
  open(): Promise<Channel> {
    const startedAt = this.#node.inspection.State.StartedAt;
    if (this.#channel?.startedAt !== startedAt) {
      const channel: Channel = new ContainerRpc(this.#container);
      // The log has the output.
      const attached = channel.attach(new PassThrough().resume(), (message) => {
        if (message.kind === 'ended') this.#record(message);
      });
      this.#hasDiskError = false;
      this.#channel = { startedAt, opened: attached.then(() => channel) };
    }
    return this.#channel.opened;
  }

  /** For the calls that kill the program. Undefined if the container is not running. */
  async #killAfter<T>(call: (rpc: TracerCalls) => Promise<T>): Promise<T | undefined> {
    let result: T | undefined;
    await this.#node.kill(async () => {
      result = await this.#call(call);
      this.#record(await this.tracerReport());
    });
    return result;
  }

  async #call<T>(call: (rpc: TracerCalls) => Promise<T>): Promise<T> {
    if (this.#node.state !== 'running') throw new Error('the node is not running');
    return this.#unlessStopped(this.open().then(({ rpc }) => call(rpc)));
  }

  #unlessStopped<T>(response: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const timer = setInterval(() => {
        if (this.#node.state === 'running') return;
        clearInterval(timer);
        reject(new Error('the node is not running'));
      }, pollMs).unref();
      response.then(resolve, reject).finally(() => clearInterval(timer));
    });
  }
}
