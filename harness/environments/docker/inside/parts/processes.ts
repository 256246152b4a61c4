/** The process of one host's node: its command, its starts and its exits. */
// Not execa: this runs in a container without node_modules.

import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, openSync } from 'node:fs';
import type { NodeName } from '../../../../../nemesis/cluster.ts';
import { configDirectoryOf } from '../../../../../system-under-test/contract/config-files.ts';
import type { Command } from '../../../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../../../system-under-test/contract/system.ts';
import type { ExitFault } from '../../../../store/observations.ts';
import { Cgroup } from '../../../../support/cgroup.ts';
import { defined } from '../../../../support/defined.ts';
import { freeBytesAt } from '../../../../support/free-space.ts';
import { processesOutsideGroup } from '../../../../support/process-scan.ts';
import { tailOf } from '../../../cluster/node-log.ts';
import { nodeSeed } from '../../../cluster/node-seed.ts';
import { helperGid } from '../../../engine/inside/helper-group.ts';
import type { TracedNode } from '../../../engine/inside/traced-node.ts';
import { ConfigFiles } from '../../../processes/config-files.ts';
import { NodeProcess } from '../../../processes/node-process.ts';
import {
  clientPort,
  dataDirectory,
  type NodeAssignment,
  type NodeExit,
  type ProcessCalls,
  peerPort,
  systemDirectory,
} from '../../host.ts';
import type { DiskCallControl } from '../disk-tracer.ts';
import type { ImageNode } from '../image-node.ts';
import { nodeUser } from '../node-user.ts';

export interface HostProcessOptions {
  readonly role: NodeAssignment;
  /** Only for a reference system. */
  readonly system: System | undefined;
  readonly logPath: string;
  /** Added to the environment of every process. The variables of its command take precedence. */
  readonly environment: Readonly<Record<string, string>>;
  readonly traced: TracedNode | undefined;
  readonly image: ImageNode | undefined;
  readonly diskTracer: Pick<DiskCallControl, 'reset' | 'suspend' | 'resume'>;
  peerAddressOf(peer: NodeName): string;
  beforeSpawn(): void;
  /** Deletes the node's data. */
  wipe(): void;
  /** Called as soon as a process has exited. */
  onExit(how: string): void;
  hasFlippedLog(): boolean;
  /** Called once the exit is fully known, which for a traced node is later. */
  report(exit: NodeExit): void;
}

export class HostProcess {
  readonly node: NodeProcess;
  /** When the node's latest start was complete. */
  startedAtMs = 0;
  readonly #options: HostProcessOptions;
  /** The system's options, which an upgrade changes. */
  #systemOptions: NodeAssignment['options'];
  /** The start command, if the harness supplied one. */
  #command: Command | undefined;
  /** The engine reports OOM kills only once the whole container has exited. */
  readonly #cgroup = new Cgroup();
  #exitReported: Promise<void> | undefined;
  #oomKillsAtStart = 0;

  constructor(options: HostProcessOptions) {
    const { role, logPath, traced, image } = options;
    const { name, program } = role;
    const configFiles = new ConfigFiles();
    this.#options = options;
    this.#systemOptions = role.options;
    this.#command = program?.command;
    this.node = new NodeProcess({
      name,
      host: '127.0.0.1',
      logPath,
      listens: program?.listens,
      spawn: (command) => {
        options.beforeSpawn();
        this.#oomKillsAtStart = this.#cgroup.oomKills;
        // An entrypoint that starts as root may change to any user.
        const access = [image?.user ?? nodeUser, image?.user.uid === 0] as const;
        const configDirectory = configDirectoryOf(role.dataDirectory);
        // Its parent may be read-only in an image.
        if (JSON.stringify(command).includes(configDirectory)) configFiles.createDirectory(configDirectory, ...access);
        configFiles.write(command, ...access);
        return this.#spawn(command);
      },
      wipe: () => {
        configFiles.reset();
        options.wipe();
      },
      ...(program === undefined
        ? {}
        : { ports: () => program.ports, descendants: () => processesOutsideGroup(helperGid, name) }),
      command: (incarnation, generation) => this.#command ?? this.#referenceCommand(incarnation, generation),
      onStarting: async () => traced?.start(image === undefined ? nodeUser : undefined),
      // strace holds a killed thread until the delay of its sync is over, which for a stuck disk is never.
      afterKill: () => options.diskTracer.suspend?.(),
      afterExit: () => traced?.end(),
      onSpawn: async () => undefined,
      onAddressChange: async (address) => {
        if (address !== undefined) this.startedAtMs = Date.now();
      },
      onExit: (_, how, expected, diskFaults = []) => this.#onExit(how, expected, diskFaults),
    });
  }

  readonly calls: ProcessCalls = {
    // The harness explains a failed start by the exit, so that must arrive first.
    start: () => this.node.start().finally(() => this.#exitReported),
    kill: () => this.node.kill(),
    stop: async (graceMs) => {
      await this.#options.diskTracer.reset();
      return this.node.stop(graceMs);
    },
    restartWithoutData: () => this.node.restartWithoutData(),
    wipe: () => this.node.wipe(),
    join: (command) => {
      this.#command = command;
      return this.node.start();
    },
    restart: async (options, command) => {
      this.#systemOptions = options;
      this.#command = command ?? undefined; // JSON turns undefined into null
      await this.#options.diskTracer.reset();
      await this.node.restart();
    },
    pause: async () => {
      // Detaches strace first: a traced process is indistinguishable from a stopped one.
      await this.#options.diskTracer.suspend?.();
      await this.node.pause();
    },
    resume: async () => {
      await this.node.resume();
      await this.#options.diskTracer.resume?.();
    },
    state: async () => this.node.state,
  };

  #onExit(how: string, expected: boolean, diskFaults: readonly ExitFault[]): void {
    const { traced, onExit, hasFlippedLog, report } = this.#options;
    onExit(how);
    const oomKilled = this.#cgroup.oomKills > this.#oomKillsAtStart;
    const logTail = tailOf(this.node.log.text);
    const exit = {
      how,
      expected,
      faults: hasFlippedLog() ? [...diskFaults, { kind: 'damaged-files' as const }] : diskFaults,
      oomKilled,
      logTail,
      freeBytes: freeBytesAt('/', this.#options.role.dataDirectory),
    };
    if (traced === undefined) report(exit);
    else
      this.#exitReported = traced
        .end()
        .then(traced.calls.tracerReport)
        .then((tracerReport) => report({ ...exit, tracerReport }));
  }

  #referenceCommand(incarnation: number, generation: number): Command | Promise<Command> {
    const { role, system, peerAddressOf } = this.#options;
    if (system === undefined) throw new Error(`unknown system ${role.system} in this image`);
    const nodes = Object.keys(role.addresses);
    const members = nodes.filter((node) => !role.spares?.includes(node));
    const peers = nodes.filter((peer) => peer !== role.name);
    return defined(system.processes, 'a system in containers has processes').command({
      id: role.name,
      generation,
      members,
      peers: Object.fromEntries(peers.map((peer) => [peer, peerAddressOf(peer)])),
      host: '0.0.0.0',
      clientPort,
      peerPort,
      ports: {},
      addresses: {},
      dataDirectory,
      cluster: role.cluster,
      seed: nodeSeed(role.seed, role.index, incarnation),
      options: this.#systemOptions,
      bugs: role.bugs,
      testHooks: system.disks !== undefined,
    });
  }

  #spawn({ program, arguments: args, environment }: Command): ChildProcess {
    const { logPath, traced, image } = this.#options;
    if (image !== undefined) return image.spawn(traced?.launcher ?? [], [String(program), ...args], environment);
    const log = openSync(logPath, 'a');
    try {
      const [file, ...words] = [...(traced?.launcher ?? []), program ?? process.execPath, ...args];
      return spawn(file!, words, {
        // The launcher changes the user itself.
        ...(traced === undefined ? nodeUser : {}),
        env: { ...process.env, ...this.#options.environment, ...environment },
        detached: true,
        ...(existsSync(systemDirectory) ? { cwd: systemDirectory } : {}),
        stdio: program === undefined ? ['pipe', 'pipe', log] : ['ignore', log, log],
      });
    } finally {
      closeSync(log);
    }
  }
}
