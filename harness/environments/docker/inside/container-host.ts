/** Assembles a host from `parts/`, inside its container. */
import { loadReferenceSystem } from '../../../../system-under-test/load-one.ts';
import type { NodeProcess } from '../../../processes/node-process.ts';
import { processesOfUser } from '../../../support/process-scan.ts';
import {
  dataDirectory,
  type HostCapabilities,
  type HostNodeState,
  type NodeAssignment,
  type NodeCalls,
  type NodeExit,
  type SetupCalls,
} from '../host.ts';
import { type DiskCallControl, DiskTracer } from './disk-tracer.ts';
import { FakedClock } from './faked-clock.ts';
import { LogRelay } from './log-relay.ts';
import { LoopDisk } from './loop-disk.ts';
import { requestToNode } from './node-request.ts';
import { nodeUser } from './node-user.ts';
import { clockCalls, usesFakedClock } from './parts/clocks.ts';
import { fileDamageCalls, LogDamage } from './parts/damage.ts';
import { HostDisk } from './parts/disks.ts';
import { HostLinks } from './parts/links.ts';
import { HostProcess } from './parts/processes.ts';
import { TracedNode, tracerObstacle } from './traced-node.ts';

const logPath = '/var/log/node.log';

export class ContainerHost {
  /** What the harness can call. `configure` adds the calls of the parts. */
  readonly calls: SetupCalls = { tracerObstacle, configure: (role) => this.#configure(role) };
  readonly #ended: (exit: NodeExit) => void;
  readonly #fakedClock = new FakedClock();
  readonly #log = new LogRelay(logPath, process.stderr);
  #node: NodeProcess | undefined;

  constructor(ended: (exit: NodeExit) => void) {
    this.#ended = ended;
  }

  get nodeState(): HostNodeState {
    return { state: this.#node?.state ?? 'gone', isListening: this.#node?.clientAddress !== undefined };
  }

  async #configure(role: NodeAssignment): Promise<HostCapabilities> {
    const system = await loadReferenceSystem(role.system);
    const traced = role.tracing && new TracedNode(role.tracing.watchesWrites, role.tracing.slowestRate);
    const diskTracer: DiskCallControl =
      traced?.syncs ?? new DiskTracer(() => processesOfUser(nodeUser.uid, '').map(({ pid }) => pid));
    const links = new HostLinks(role);
    await links.open();
    const loop = await LoopDisk.mount(dataDirectory);
    const disk = new HostDisk({ loop, tracer: diskTracer, watchesWrites: role.program !== undefined });
    disk.resetDataDirectory();
    const logDamage = new LogDamage(role.system, system?.log);
    const hostProcess = new HostProcess({
      role,
      system,
      logPath,
      environment: usesFakedClock(role) ? this.#fakedClock.environment : {},
      traced,
      diskTracer,
      peerAddressOf: (peer) => links.peerAddressOf(peer),
      beforeSpawn: () => {
        loop?.free();
        // The clock offset is kept in a file that outlives the process. Reset it: in every environment, a new process
        // starts with correct clocks.
        this.#fakedClock.reset();
        void diskTracer.reset();
      },
      wipe: () => {
        logDamage.forget();
        disk.resetDataDirectory();
      },
      onExit: (how) => {
        this.#log.relay();
        disk.recordExit(how);
      },
      mayExit: () => logDamage.allowsExit,
      report: this.#ended,
    });
    const { node } = hostProcess;
    this.#node = node;
    const calls: NodeCalls = {
      ...hostProcess.calls,
      ...links.calls,
      ...clockCalls(this.#fakedClock, traced?.clock),
      ...disk.calls(node, () => hostProcess.startedAtMs),
      ...logDamage.calls(node),
      ...fileDamageCalls(node, loop),
      request: (request, timeoutMs) => requestToNode(request, role.cluster, timeoutMs),
    };
    Object.assign(this.calls, calls);
    return { hasDisk: loop !== undefined, canSlowSyncs: await DiskTracer.isSupported() };
  }
}
