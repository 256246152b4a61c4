/**
 * The node of a `service` that is not installed. Its container lasts as long as the run, and the server is started and
 * signalled inside it, so the data and the published port survive a kill. The container exits when its stdin closes,
 * even because the harness was killed, and is then removed.
 */

import { type Duplex, PassThrough } from 'node:stream';
import { finished } from 'node:stream/promises';
import { setTimeout as wait } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { ProcessState } from '../../../nemesis/cluster.ts';
import { type Service, standardPorts } from '../../../system-under-test/contract/service.ts';
import type { Address } from '../../client/http-transport.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { limitedLogStream } from '../cluster/log-limit.ts';
import type { LocalNode, NodeProcessOptions } from '../processes/node-process.ts';
import { servers } from '../services/catalogue.ts';
import { imageOf, installHint } from '../services/server-command.ts';
import { imageExists, tryPull } from './base-image.ts';
import { configuredDockerHost, isRemoteHost } from './context.ts';
import { engine } from './engine.ts';
import { labelsOf } from './labels.ts';

/** Every common image has this user. It owns only the server's processes. */
const user = 'nobody';

/** The states in /proc/PID/stat that show a signal's effect. A killed process must have disappeared. */
const statesAfter = { KILL: 'X', STOP: '[TZ]', CONT: '[!T]' } as const;

const signalScript = `
for attempt in $(seq 200); do
  kill -"$1" -1
  late=
  for path in /proc/[0-9]*; do
    pid=\${path#/proc/}
    [ "$pid" != $$ ] && kill -0 "$pid" && read -r stat < "$path/stat" || continue
    state=\${stat##*) }
    case \${state%% *} in $2) ;; *) late=1 ;; esac
  done
  [ -n "$late" ] || exit 0
  sleep 0.01
done 2> /dev/null
exit 1`;

export interface ServiceContainerOptions {
  readonly service: Service;
  readonly cluster: string;
  notify(line: string): void;
  /** Aborted when the cluster is stopped. */
  readonly signal: AbortSignal;
}

export class ServiceContainer implements LocalNode {
  readonly name: string;
  readonly #node: NodeProcessOptions;
  readonly #options: ServiceContainerOptions;
  #container: Docker.Container | undefined;
  #stdin: Duplex | undefined;
  #state: ProcessState = 'gone';
  #exited: Promise<void> | undefined;
  #isExitExpected = false;
  #incarnation = 0;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(node: NodeProcessOptions, options: ServiceContainerOptions) {
    this.name = node.name;
    this.#node = node;
    this.#options = options;
  }

  get state(): ProcessState {
    return this.#state;
  }

  get clientAddress(): Address | undefined {
    return this.#state === 'gone' ? undefined : { host: this.#node.host, port: this.#clientPort };
  }

  start(): Promise<void> {
    return this.#exclusively(async () => {
      if (this.#state !== 'gone' || this.#options.signal.aborted) return;
      if (this.#container === undefined) await this.#create();
      // The children of a server that crashed may still hold its files.
      else await this.#signal('KILL');
      const { program, arguments: args, environment } = await this.#node.command(this.#incarnation++, 1);
      const log = limitedLogStream(this.#node.logPath);
      const { exitCode } = await this.#execute([program!, ...args], log, environment);
      this.#state = 'running';
      this.#isExitExpected = false;
      this.#exited = exitCode.then(
        (code) => this.#onExit(`exit code ${code}`),
        () => this.#onExit('the removal of its container'),
      );
      await this.#node.onAddressChange(this.clientAddress);
    });
  }

  kill(): Promise<void> {
    return this.#exclusively(async () => {
      if (this.#state === 'gone') return;
      this.#isExitExpected = true;
      await this.#signal('KILL');
      await this.#exited;
    });
  }

  pause(): Promise<void> {
    return this.#change('STOP', 'stopped');
  }

  resume(): Promise<void> {
    return this.#change('CONT', 'running');
  }

  /** The server's wrapper passes no signal on, so this is a kill. */
  async stop(): Promise<boolean> {
    await this.kill();
    return false;
  }

  async restart(): Promise<void> {
    if (this.#state === 'gone') return;
    await this.kill();
    await this.start();
  }

  halt(): Promise<void> {
    return this.#exclusively(async () => {
      this.#isExitExpected = true;
      // If this fails, the container removes itself.
      await this.#container?.remove({ force: true, v: true }).catch(() => undefined);
      this.#stdin?.destroy();
      this.#container = undefined;
      await this.#exited;
    });
  }

  #exclusively(act: () => Promise<void>): Promise<void> {
    const done = this.#queue.then(act);
    this.#queue = done.catch(() => undefined);
    return done;
  }

  #change(signal: 'STOP' | 'CONT', state: ProcessState): Promise<void> {
    return this.#exclusively(async () => {
      if (this.#state !== 'gone') await this.#signal(signal);
      if (this.#state !== 'gone') this.#state = state;
    });
  }

  #onExit(how: string): void {
    this.#state = 'gone';
    this.#node.onExit(0, how, this.#isExitExpected);
    this.#node.onAddressChange(undefined).catch(() => undefined); // the supervisor has exited
  }

  get #clientPort(): number {
    return defined(this.#node.ports?.(), 'a service has fixed ports').clientPort;
  }

  async #create(): Promise<void> {
    const { service, cluster, notify, signal } = this.#options;
    const image = imageOf(service)!;
    const { title } = servers[service.kind];
    const cannot = (reason: string): EnvironmentError =>
      new EnvironmentError(
        service.image === undefined
          ? `${this.name} needs ${title}, which is not installed: ${installHint(servers[service.kind])}. It could also run in a container, but ${reason}`
          : `${this.name} has an 'image', but ${reason}`,
      );
    if (isRemoteHost(configuredDockerHost() ?? '/'))
      throw cannot('the Docker engine is remote, so local processes cannot reach its containers');
    const docker = await engine().catch(({ message }: Error) => Promise.reject(cannot(message)));
    if (service.image === undefined)
      notify(`${title} is not installed, so ${this.name} runs in a container of ${image}`);
    if (!(await imageExists(docker, image)) && !(await tryPull(docker, image, notify, signal)))
      throw cannot(`the image ${image} is not available: try docker pull ${image}`);
    const port = `${standardPorts[service.kind]}/tcp`;
    this.#container = await docker.createContainer({
      name: `faultline-${cluster}-${this.name}`,
      Image: image,
      Labels: labelsOf(cluster),
      User: 'root',
      Entrypoint: ['/bin/sh', '-c', 'read -r _'],
      Cmd: [],
      Healthcheck: { Test: ['NONE'] },
      OpenStdin: true,
      StdinOnce: true,
      ExposedPorts: { [port]: {} },
      HostConfig: {
        AutoRemove: true,
        Init: true,
        PortBindings: { [port]: [{ HostIp: this.#node.host, HostPort: String(this.#clientPort) }] },
      },
    });
    this.#stdin = (await this.#container.attach({ stream: true, hijack: true, stdin: true })) as Duplex;
    this.#stdin.on('error', () => undefined); // the server's exit is reported instead
    await this.#container.start();
  }

  async #signal(signal: keyof typeof statesAfter): Promise<void> {
    const command = ['/bin/sh', '-c', signalScript, 'faultline', signal, statesAfter[signal]];
    const { exitCode } = await this.#execute(command, new PassThrough().resume());
    if ((await exitCode) !== 0) throw new Error(`${this.name}: SIG${signal} had no effect in its container`);
  }

  /** Resolves once the command has started. Ends `output` when it has exited. */
  async #execute(
    command: string[],
    output: NodeJS.WritableStream,
    environment: Readonly<Record<string, string>> = {},
  ): Promise<{ readonly exitCode: Promise<number> }> {
    const container = defined(this.#container, 'the container is created before a command runs in it');
    const execution = await container.exec({
      Cmd: command,
      User: user,
      WorkingDir: '/',
      AttachStdout: true,
      AttachStderr: true,
      Env: Object.entries(environment).map(([name, value]) => `${name}=${value}`),
    });
    const stream = await execution.start({});
    output.on('error', () => undefined); // a full disk must not end the harness
    container.modem.demuxStream(stream, output, output);
    async function exitCode(): Promise<number> {
      await finished(stream).finally(() => output.end());
      for (; ; await wait(10)) {
        const { Running, ExitCode } = await execution.inspect();
        if (!Running) return ExitCode ?? -1;
      }
    }
    return { exitCode: exitCode() };
  }
}
