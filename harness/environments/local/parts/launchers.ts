import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { CommandResult, HostCommand } from '../../../../system-under-test/contract/operator.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { roleOf } from '../../../../system-under-test/contract/topology.ts';
import { type UserIds, userIdsOf } from '../../../support/os-user.ts';
import { environmentMarkerOf } from '../../../support/process-scan.ts';
import { directoryInView, enteringWords, environmentInView, relocate } from '../../../support/view-entry.ts';
import { runHostCommand } from '../../processes/host-command.ts';
import { type ChildCrash, crashWatch } from '../../tracer/crash-watch.ts';
import type { Interceptor } from '../../tracer/tracer.ts';
import type { NodeGuard } from '../guard/node-guard.ts';
import type { SocketTracers } from '../socket-tracers.ts';
import type { TracedNodes } from '../traced-nodes.ts';
import type { FileView } from '../view/file-view.ts';
import type { HostLinks } from './host-links.ts';

export interface LaunchersOptions {
  readonly system: System;
  readonly clusterId: string;
  readonly view: Pick<FileView, 'entry'>;
  /** Present in namespaces. */
  readonly hosts: Pick<HostLinks, 'launcherOf'> | undefined;
  /** Present if faults need the tracer. A process can have only one, so it then also does the work of `sockets`. */
  readonly traced: Pick<TracedNodes, 'start' | 'end' | 'close'> | undefined;
  readonly sockets: SocketTracers;
  readonly guard: Pick<NodeGuard, 'screenOf' | 'mayTrace'>;
  onChildCrash(node: NodeName, crash: ChildCrash): void;
}

/** Chooses the user, the namespace and the tracer of a node's next process. A launcher is the prefix that applies them. */
export class Launchers {
  readonly #options: LaunchersOptions;
  readonly #launchers = new Map<NodeName, readonly string[]>();

  constructor(options: LaunchersOptions) {
    this.#options = options;
  }

  userOf(node: NodeName): UserIds | undefined {
    const { topology, processes } = this.#options.system;
    return userIdsOf((roleOf(topology, node) ?? processes)?.user);
  }

  of(node: NodeName): readonly string[] | undefined {
    return this.#launchers.get(node);
  }

  async prepare(node: NodeName): Promise<void> {
    const { traced, sockets, guard } = this.#options;
    const user = this.userOf(node);
    const screen = guard.screenOf(node);
    const interceptors = [...sockets.interceptorsOf(node), ...this.#crashWatchOf(node)];
    const launcher = await (traced ?? sockets).start(node, user, interceptors, screen);
    this.#launchers.set(node, this.#entering(node, user, launcher));
  }

  /** Services and mocks are not under test, and a reference system has no children. */
  #crashWatchOf(node: NodeName): Interceptor[] {
    const { system, traced, guard, onChildCrash } = this.#options;
    const { service, recordedCalls } = roleOf(system.topology, node) ?? {};
    const isOwnProgram = system.processes?.fixedPorts !== undefined && (service ?? recordedCalls) === undefined;
    return isOwnProgram && (guard.mayTrace || traced !== undefined)
      ? [crashWatch((crash) => onChildCrash(node, crash))]
      : [];
  }

  /** A role with `once` gets no faults, so it is traced only if it is guarded. */
  async prepareOnce(node: NodeName): Promise<void> {
    const { sockets, guard } = this.#options;
    const user = this.userOf(node);
    const screen = guard.screenOf(node);
    const launcher = screen === undefined ? [] : await sockets.start(node, user, sockets.interceptorsOf(node), screen);
    this.#launchers.set(node, this.#entering(node, user, launcher));
  }

  /** Runs a command of the system file, such as an admin command, with the same access as the nodes. */
  async runCommand({ words, environment, directory }: HostCommand, signal: AbortSignal): Promise<CommandResult> {
    const { clusterId, view, sockets, guard } = this.#options;
    const screen = guard.screenOf(undefined);
    const tracer = screen && (await sockets.create([], screen));
    try {
      const launcher = this.#entering(undefined, undefined, (await tracer?.launcher()) ?? [], directory ?? '.');
      const command = {
        words: [...launcher, ...words.map((word) => relocate(view.entry, word))],
        environment: { ...environmentInView(view.entry, environment), ...environmentMarkerOf(clusterId, '.command') },
        directory: directoryInView(view.entry, directory),
      };
      return await runHostCommand(command, signal);
    } finally {
      await tracer?.end();
    }
  }

  get failure(): string | undefined {
    return this.#options.sockets.failure;
  }

  /** Puts the namespaces before the words of the tracer. The last launcher changes the user. */
  #entering(
    node: NodeName | undefined,
    user: UserIds | undefined,
    tracer: readonly string[],
    directory = this.#options.system.processes?.folder,
  ): string[] {
    const { view, hosts } = this.#options;
    const ofView = enteringWords(view.entry, directory, tracer.length === 0 ? user : undefined);
    const ofNetwork = hosts?.launcherOf(node, ofView.length + tracer.length === 0 ? user : undefined) ?? [];
    return [...ofNetwork, ...ofView, ...tracer];
  }

  afterExit(node: NodeName): Promise<void> | undefined {
    return this.#options.traced?.end(node);
  }

  async close(): Promise<void> {
    await this.#options.traced?.close();
    await this.#options.sockets.close();
  }
}
