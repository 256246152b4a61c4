/** Assembles a host from `parts/`, inside its container. */
import { mkdirSync } from 'node:fs';
import { loadReferenceSystem } from '../../../../system-under-test/load-one.ts';
import { cpuTimes } from '../../../support/cpu-times.ts';
import { processesOutsideGroup } from '../../../support/process-scan.ts';
import { tailOf } from '../../cluster/node-log.ts';
import { helperGid } from '../../engine/inside/helper-group.ts';
import { stateDirectory } from '../../engine/inside/toolbox-paths.ts';
import { TracedNode, tracerObstacle } from '../../engine/inside/traced-node.ts';
import { type TunnelMessage, tunnelExit } from '../../engine/tunnel.ts';
import type { NodeProcess } from '../../processes/node-process.ts';
import { crashWatch } from '../../tracer/crash-watch.ts';
import {
  type HostCapabilities,
  type HostNodeState,
  hostLogPath,
  type NodeAssignment,
  type NodeCalls,
  type NodeEvent,
  type SetupCalls,
} from '../host.ts';
import { type DiskCallControl, DiskTracer } from './disk-tracer.ts';
import { FakedClock } from './faked-clock.ts';
import { ImageNode } from './image-node.ts';
import { LogRelay } from './log-relay.ts';
import { LoopDisk } from './loop-disk.ts';
import { requestToNode } from './node-request.ts';
import { clockCalls, usesFakedClock } from './parts/clocks.ts';
import { fileDamageCalls, LogDamage } from './parts/damage.ts';
import { HostDisk } from './parts/disks.ts';
import { HostLinks } from './parts/links.ts';
import { HostProcess } from './parts/processes.ts';
import { TracedSyncs } from './traced-syncs.ts';

type HostEvent = TunnelMessage | NodeEvent;

export class ContainerHost {
  /** What the harness can call. `configure` adds the calls of the parts. */
  readonly calls: SetupCalls;
  readonly #send: (event: HostEvent) => void;
  #node: NodeProcess | undefined;

  constructor(send: (event: HostEvent) => void) {
    const forward = tunnelExit(send);
    this.#send = send;
    this.calls = {
      tracerObstacle,
      configure: (role) => this.#configure(role),
      forward: async (message) => forward(message),
      cpuTimes: async () => cpuTimes(),
    };
  }

  get nodeState(): HostNodeState {
    return { state: this.#node?.state ?? 'gone', isListening: this.#node?.clientAddress !== undefined };
  }

  async #configure(role: NodeAssignment): Promise<HostCapabilities> {
    const { dataDirectory, privileges } = role;
    mkdirSync(stateDirectory, { recursive: true });
    const log = new LogRelay(hostLogPath, process.stderr);
    const system = loadReferenceSystem(role.system);
    const image = role.image && new ImageNode(role.image.user, dataDirectory);
    const fakedClock = usesFakedClock(role) ? new FakedClock() : undefined;
    // In a user's image, the tracer models the whole disk.
    const syncs = role.tracing && image === undefined ? [new TracedSyncs(privileges.loopDisk)] : [];
    const crashes = crashWatch(({ name, signal }) => {
      const faults = node.faultsOfDescendants;
      if (faults !== undefined)
        this.#send({ kind: 'child-crashed', child: name, how: signal, faults, logTail: tailOf(node.log.text) });
    });
    const traced = role.tracing && new TracedNode(role.tracing, (): NodeProcess => node, [...syncs, crashes]);
    const diskTracer: DiskCallControl =
      syncs[0] ?? new DiskTracer(() => processesOutsideGroup(helperGid, '').map(({ pid }) => pid));
    const links = new HostLinks(role);
    await links.open();
    const loop = privileges.loopDisk ? await LoopDisk.mount(dataDirectory) : undefined;
    const disk = new HostDisk({ loop, tracer: diskTracer, watchesWrites: role.program !== undefined });
    if (image === undefined) disk.resetDataDirectory();
    const logDamage = new LogDamage(role.system, system?.log);
    const hostProcess = new HostProcess({
      role,
      system,
      logPath: hostLogPath,
      image,
      environment: fakedClock?.environment ?? {},
      traced,
      diskTracer,
      peerAddressOf: (peer) => links.peerAddressOf(peer),
      beforeSpawn: () => {
        loop?.free();
        // The clock offset is kept in a file that outlives the process. Reset it: in every environment, a new process
        // starts with correct clocks.
        fakedClock?.reset();
        void diskTracer.reset();
      },
      wipe: () => {
        logDamage.forget();
        traced?.forgetChanges();
        (image ?? disk).resetDataDirectory();
      },
      onExit: (how) => {
        log.relay();
        disk.recordExit(how);
      },
      hasFlippedLog: () => logDamage.isFlipped,
      report: (exit) => this.#send({ kind: 'ended', ...exit }),
    });
    const { node } = hostProcess;
    this.#node = node;
    const calls: NodeCalls = {
      ...hostProcess.calls,
      ...links.calls,
      ...clockCalls(fakedClock),
      ...disk.calls(node, () => hostProcess.startedAtMs),
      ...logDamage.calls(node),
      ...fileDamageCalls(node, dataDirectory, () => (loop === undefined ? traced?.forgetChanges() : loop.sync())),
      request: (request, timeoutMs) => requestToNode(request, role.cluster, timeoutMs),
    };
    Object.assign(this.calls, calls, traced?.calls);
    const canSlowSyncs = image === undefined && privileges.ptrace && (await DiskTracer.isSupported());
    return { hasDisk: loop !== undefined, canSlowSyncs };
  }
}
