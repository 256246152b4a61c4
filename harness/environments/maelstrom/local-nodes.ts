/** Maelstrom nodes as processes on this machine. The run's supervisor kills them if the harness dies. */
import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { NodeName } from '../../../nemesis/cluster.ts';
import { files } from '../../store/names.ts';
import { environmentMarkerOf, ProcessScanner } from '../../support/process-scan.ts';
import { printable } from '../../support/terminal.ts';
import { sleep, type Time } from '../../support/time.ts';
import type { ClusterPlan, RunningCluster } from '../environment.ts';
import { hasExited } from '../local/child.ts';
import { liveDirectoryOf, livePath, markData, removeData } from '../local/live-registry.ts';
import { NodeProcess } from '../local/node-process.ts';
import { startPipedNode } from '../local/start-child.ts';
import { SupervisorHandle } from '../local/supervisor-handle.ts';
import { limitedLogStream } from '../log-limit.ts';
import { logTail } from '../node-log.ts';
import { startOrStop } from '../start-or-stop.ts';
import { MaelstromCluster } from './cluster.ts';
import { DeliveryQueue } from './delivery-queue.ts';
import type { NodeEvents, NodeHost } from './node-host.ts';

/** A node that is paused, or does not read, loses further messages. */
const maxUnreadBytes = 64 * 2 ** 20;
/** The end of a process's output can arrive after its exit. */
const drainMs = 50;
const flushWaitMs = 1000;

export const startLocalNodes = (plan: ClusterPlan, time: Time, signal: AbortSignal): Promise<RunningCluster> =>
  startOrStop(new MaelstromCluster(plan, (events) => localHost(plan, time, events)), signal);

function localHost(plan: ClusterPlan, time: Time, events: NodeEvents): NodeHost {
  const { path, arguments: args, settings } = plan.system.maelstrom!;
  const cluster = `run-${randomUUID()}`;
  const scanner = new ProcessScanner(cluster);
  const queue = new DeliveryQueue(time);
  const dataDirectory = mkdtempSync(join(tmpdir(), 'faultline-'));
  markData(dataDirectory, cluster);
  mkdirSync(plan.runDirectory, { recursive: true });
  const supervising = SupervisorHandle.start(
    {
      ...{ cluster, dataDirectory, seed: plan.seed, host: '127.0.0.1', links: [], gates: [], harnessPid: process.pid },
      livePath: livePath(liveDirectoryOf(plan.storeDirectory), cluster),
    },
    join(plan.runDirectory, 'supervisor.log'),
  );
  let supervisor: SupervisorHandle | undefined;
  supervising.catch(() => undefined); // reported by the first start
  const children = new Map<NodeName, ChildProcess>();
  const spawnListeners = new Map<NodeName, () => void>();
  const unwritten = new Map<NodeName, string>();
  const print = (line: string): void => void process.stderr.write(`${printable(line)}\n`);

  function spawn(name: NodeName, logPath: string): ChildProcess {
    const environment = environmentMarkerOf(cluster, name);
    const child = startPipedNode({ program: path, arguments: args, environment }, dataDirectory);
    children.set(name, child);
    child.stdin?.on('error', () => undefined); // the node may exit first
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      if (children.get(name) === child) events.onOutput(name, text);
    });
    child.stderr?.pipe(limitedLogStream(logPath).on('error', () => child.stderr?.resume()));
    if (settings.logs.stderr && child.stderr)
      createInterface({ input: child.stderr }).on('line', (line) => print(`${name}: ${line}`));
    spawnListeners.get(name)?.();
    flush();
    return child;
  }

  function createNode(name: NodeName): NodeProcess {
    const logPath = join(plan.runDirectory, files.nodeLog(name));
    return new NodeProcess({
      ...{ name, logPath, host: '', usesStdio: true },
      command: async () => ({ program: path, arguments: args }),
      spawn: () => spawn(name, logPath),
      descendants: (pid) => scanner.processesOf({ name, pid }),
      wipe: () => undefined,
      onAddressChange: async () => undefined,
      async onStarting() {
        supervisor = await supervising;
      },
      async onSpawn(pid) {
        if (pid === undefined) throw new Error(`node ${name} did not start: the system could not execute ${path}`);
        // This fails if the process has exited already, which is reported as a crash.
        await supervisor!.register(name, pid).catch(() => undefined);
      },
      onExit(pid, how, expected) {
        supervisor?.unregister(pid).catch(() => undefined);
        const atNs = time.nowNs();
        if (!expected) time.after(drainMs, () => events.onCrash({ node: name, atNs, how, logTail: logTail(logPath) }));
      },
    });
  }

  const nodes = new Map(plan.nodes.map((name) => [name, createNode(name)]));

  /** One system call for all messages that became due together. */
  function flush(): void {
    for (const [node, text] of unwritten) children.get(node)?.stdin?.write(text);
    unwritten.clear();
  }

  return {
    time,
    print,
    schedule: queue.schedule,
    overheadMs: () => 0,
    atOnce: async (act) => act(),
    start(node, onSpawn) {
      spawnListeners.set(node, onSpawn);
      return nodes.get(node)!.start();
    },
    kill: (node) => nodes.get(node)!.kill(),
    pause: (node) => nodes.get(node)!.pause(),
    resume: (node) => nodes.get(node)!.resume(),
    state: (node) => nodes.get(node)!.state,
    canWrite(node) {
      const child = children.get(node);
      return child?.stdin?.writable === true && !hasExited(child) && child.stdin.writableLength < maxUnreadBytes;
    },
    write(node, text) {
      if (unwritten.size === 0) queueMicrotask(flush);
      unwritten.set(node, (unwritten.get(node) ?? '') + text);
    },
    async endInput(node) {
      nodes.get(node)!.allowExit();
      children.get(node)?.stdin?.end();
      await sleep(time, flushWaitMs);
    },
    infrastructureError: () => supervisor?.exitStatus && `the run's supervisor has exited: ${supervisor.exitStatus}`,
    async stop() {
      queue.close();
      // A node that sees the end of its input may fill its log with errors, so it is killed first.
      await Promise.allSettled([...nodes.values()].map((node) => node.kill().finally(() => node.halt())));
      await supervising.then((started) => started.shutDown()).catch(() => undefined);
      removeData(dataDirectory, cluster);
    },
  };
}
