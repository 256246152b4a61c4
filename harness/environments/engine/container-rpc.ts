import { createInterface } from 'node:readline';
import { PassThrough, type Writable } from 'node:stream';
import type Docker from 'dockerode';
import { defined } from '../../support/defined.ts';
import { messagePrefix, type RpcCall, type RpcResponse } from './serve.ts';

interface PendingCall {
  resolve(value: unknown): void;
  reject(error: Error): void;
}

/** Calls the methods of a container's first process, as JSON lines over its stdin and stdout. */
export class ContainerRpc<Api extends object, Message extends { readonly kind: string } = RpcResponse> {
  readonly container: Docker.Container;
  readonly #pending = new Map<number, PendingCall>();
  #stream: NodeJS.ReadWriteStream | undefined;
  #lastId = 0;
  #gone = false;
  readonly rpc: Api = new Proxy({} as Api, {
    get:
      (_, method: string) =>
      (...args: readonly unknown[]) =>
        this.#call(method, args),
  });

  constructor(container: Docker.Container) {
    this.container = container;
  }

  /**
   * Starts the container, which was created with an open stdin. That closes when this process exits. `stderr` is ended
   * when the container exits.
   */
  async start(stderr: Writable, onMessage?: (message: Message) => void): Promise<void> {
    await this.attach(stderr, onMessage);
    await this.container.start();
  }

  /** Connects to a container that something else starts. */
  async attach(stderr: Writable, onMessage?: (message: Message) => void): Promise<void> {
    const { container } = this;
    const stream = await attachTo(container);
    this.#stream = stream;
    const stdout = new PassThrough();
    container.modem.demuxStream(stream, stdout, stderr);
    createInterface({ input: stdout }).on('line', (text) => {
      // Programs in images also log to /proc/1/fd/1.
      const start = text.indexOf(messagePrefix);
      if (start < 0) return void stderr.write(`${text}\n`);
      const message = JSON.parse(text.slice(start + messagePrefix.length));
      onMessage?.(message);
      this.#settle(message);
    });
    for (const end of ['end', 'close', 'error'])
      stream.on(end, () => {
        this.#gone = true;
        for (const { reject } of this.#pending.values()) reject(new Error('the container has exited'));
        this.#pending.clear();
        stderr.end();
      });
  }

  /** True once the container or the engine has exited. */
  get gone(): boolean {
    return this.#gone;
  }

  closeStdin(): void {
    this.#stream?.end();
  }

  #call(method: string, args: readonly unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#gone) return reject(new Error('the container has exited'));
      const call: RpcCall = { id: ++this.#lastId, method, with: args };
      this.#pending.set(call.id, { resolve, reject });
      defined(this.#stream, 'a container is started before it is called').write(`${JSON.stringify(call)}\n`);
    });
  }

  /** Ignores events, which have no id. */
  #settle(message: RpcResponse): void {
    const pending = this.#pending.get(message.id);
    this.#pending.delete(message.id);
    if (message.kind === 'answer') pending?.resolve(message.value);
    else pending?.reject(new Error(message.why));
  }
}

/**
 * `Container.attach` also sends its options as a body. Podman, and an engine behind a proxy, pass that to the container's
 * stdin (dockerode issue 742). An empty `file` takes the body's place.
 */
function attachTo({ id, modem }: Docker.Container): Promise<NodeJS.ReadWriteStream> {
  const request = {
    path: `/containers/${id}/attach?`,
    method: 'POST',
    options: { stream: true, stdin: true, stdout: true, stderr: true },
    file: Buffer.alloc(0),
    isStream: true,
    hijack: true,
    openStdin: true,
    statusCodes: { 200: true, 404: 'no such container', 500: 'server error' },
  };
  return new Promise((resolve, reject) => {
    modem.dial(request, (error: Error | null, stream: NodeJS.ReadWriteStream) =>
      error ? reject(error) : resolve(stream),
    );
  });
}
