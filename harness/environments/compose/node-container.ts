/** One node of a Compose project, controlled only through the engine. */

import { setTimeout as wait } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { ProcessState } from '../../../nemesis/cluster.ts';
import type { Endpoint } from '../../../system-under-test/contract/topology.ts';
import type { ExitFault } from '../../store/observations.ts';
import { logTail } from '../cluster/node-log.ts';
import { DiskFaultTimer, needsRestart } from '../processes/disk-fault-timer.ts';
import type { Route } from './client-route.ts';
import { ContainerLog } from './container-log.ts';
import type { StateFile } from './project-state.ts';
import { ignoreStatus } from './release.ts';

export interface NodeContainerOptions {
  readonly container: Docker.Container;
  readonly file: StateFile;
  readonly logPath: string;
  /** The start of the run, by the engine's clock. */
  readonly since: string;
  /** Called for an exit that the harness did not cause. */
  exited(exitCode: number, logTail: () => string, faults: readonly ExitFault[]): void;
  restarted(): Promise<void>;
}

/** A container that is waiting for its restart policy has no exit to report when it is killed. */
const exitEventTimeoutMs = 5000;
const lastLinesTimeoutMs = 2000;

export class NodeContainer {
  readonly #options: NodeContainerOptions;
  readonly #log: ContainerLog;
  #inspection: Docker.ContainerInspectInfo;
  #hasExited = false;
  /** Serializes actions and inspections, so that an old inspection never replaces a newer one. */
  #queue: Promise<unknown> = Promise.resolve();
  #onExpectedExit: (() => void) | undefined;
  #isClosed = false;
  /** Belongs to the latest start. */
  diskFault = new DiskFaultTimer();
  route: Route | undefined;
  /** The last inspection that had the container's addresses. */
  lastRunning: Docker.ContainerInspectInfo;

  constructor(options: NodeContainerOptions, inspection: Docker.ContainerInspectInfo) {
    this.#options = options;
    this.#inspection = inspection;
    this.lastRunning = inspection;
    this.#log = new ContainerLog(options.container, options.logPath, options.since);
    void this.followLog();
  }

  get inspection(): Docker.ContainerInspectInfo {
    return this.#inspection;
  }

  /** The last known state. */
  get state(): ProcessState {
    const { Running, Paused, Restarting } = this.#inspection.State;
    return this.#hasExited || !Running || Restarting ? 'gone' : Paused ? 'stopped' : 'running';
  }

  /** Undefined while the node is down, when another container may take its address. */
  get endpoint(): Endpoint | undefined {
    return this.state === 'gone' ? undefined : this.route?.(this.#inspection);
  }

  /** Resolves when the container has exited and its output has been copied. */
  followLog(): Promise<void> {
    return this.#log.follow(this.#inspection.Config.Tty);
  }

  /**
   * The engine does not apply a restart policy after its own kill (moby, daemon/kill.go), so the policy can stay. `prepare`
   * acts inside the container first, so a frozen one is resumed for it.
   */
  kill(prepare?: () => Promise<void>): Promise<ProcessState> {
    return this.#act(async (container) => {
      if (!this.#inspection.State.Running) return;
      if (prepare !== undefined && this.state === 'stopped') await container.unpause().then(() => this.#inspect());
      const [prepared] = await Promise.allSettled([this.state === 'gone' ? undefined : prepare?.()]);
      this.#options.file.setStopped(container.id, true);
      let timer: NodeJS.Timeout | undefined;
      const exited = new Promise<void>((resolve) => {
        this.#onExpectedExit = resolve;
      });
      try {
        await container.kill().catch(ignoreStatus(409));
        timer = setTimeout(this.#onExpectedExit!, exitEventTimeoutMs);
        await exited;
      } finally {
        clearTimeout(timer);
        this.#onExpectedExit = undefined;
      }
      if (prepared.status === 'rejected') throw prepared.reason;
    });
  }

  start(): Promise<ProcessState> {
    return this.#act(async (container) => {
      if (this.#inspection.State.Running) return;
      await container.start().catch(ignoreStatus(304));
      this.#options.file.setStopped(container.id, false);
    });
  }

  pause(): Promise<ProcessState> {
    return this.#act(async (container) => {
      if (this.state !== 'running') return;
      this.#options.file.setStopped(container.id, true);
      await container.pause().catch(ignoreStatus(409));
    });
  }

  resume(): Promise<ProcessState> {
    return this.#act(async (container) => {
      if (this.state !== 'stopped') return;
      await container.unpause();
      this.#options.file.setStopped(container.id, false);
    });
  }

  /** Inspects the container. */
  refresh(): Promise<ProcessState> {
    return this.#act();
  }

  /** For the engine's `die` event. */
  onExit(exitCode: number): void {
    const { faults } = this.diskFault;
    this.diskFault = new DiskFaultTimer();
    this.#hasExited = true;
    this.#onExpectedExit?.();
    if (this.#onExpectedExit !== undefined) return;
    const { logPath, exited } = this.#options;
    // The next incarnation appends to the same log.
    let tail: string | undefined;
    const copied = this.#log.copied.then(() => {
      tail = logTail(logPath);
    });
    exited(exitCode, () => tail ?? logTail(logPath), faults);
    if (!needsRestart(faults)) return;
    // The last lines may arrive after this event. A start that fails is reported by its own exit.
    Promise.race([copied, wait(lastLinesTimeoutMs, undefined, { ref: false })])
      .then(() => this.start())
      .catch(() => undefined);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#queue;
    await this.#log.close();
  }

  #act(action?: (container: Docker.Container) => Promise<void>): Promise<ProcessState> {
    const result = this.#queue.then(async () => {
      if (this.#isClosed) return this.state;
      await this.#inspect();
      if (action !== undefined) await action(this.#options.container).then(() => this.#inspect());
      return this.state;
    });
    this.#queue = result.catch(() => undefined);
    return result;
  }

  async #inspect(): Promise<void> {
    const { StartedAt } = this.#inspection.State;
    this.#inspection = await this.#options.container.inspect();
    this.#hasExited = false;
    if (this.state !== 'gone') this.lastRunning = this.#inspection;
    if (this.#inspection.State.StartedAt === StartedAt) return;
    void this.followLog();
    if (this.state !== 'gone') await this.#options.restarted();
  }
}
