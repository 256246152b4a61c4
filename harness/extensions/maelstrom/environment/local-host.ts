/** Maelstrom nodes as processes on this machine. The run's supervisor kills them if the harness dies. */
import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { ClusterPlan } from '../../../environments/cluster/environment.ts';
import { limitedLogStream } from '../../../environments/cluster/log-limit.ts';
import { logTail } from '../../../environments/cluster/node-log.ts';
import type { NodeEvents, NodeHost } from '../../../environments/cluster/stdio.ts';
import { hasExited } from '../../../environments/processes/child.ts';
import { liveDirectoryOf, livePath, markData, removeData } from '../../../environments/processes/live-registry.ts';
import { NodeProcess } from '../../../environments/processes/node-process.ts';
import { SupervisorHandle } from '../../../environments/processes/supervisor-handle.ts';
import { files } from '../../../store/names.ts';
import { defined } from '../../../support/defined.ts';
import { firstLineOf, needsShell } from '../../../support/first-line.ts';
import { environmentMarkerOf, ProcessScanner } from '../../../support/process-scan.ts';
import { printable } from '../../../support/terminal.ts';
import { sleep, type Time } from '../../../support/time.ts';
import { DeliveryQueue } from './delivery-queue.ts';
import { type PipedProcess, startPiped } from './piped-process.ts';

/** A node that is paused, or does not read, loses further messages. */
const maxUnreadBytes = 64 * 2 ** 20;
/** A pipe holds 64 KiB, and short writes do not quite fill it. */
const fullPipeLength = 60 * 1024;
/** The end of a process's output can arrive after its exit. */
const drainMs = 50;
const flushWaitMs = 1000;

const shellHint = (path: string): string =>
  firstLineOf(path)?.startsWith('\uFEFF#!')
    ? `${basename(path)} was run with /bin/sh, because a byte order mark precedes '#!': save it as UTF-8 without one`
    : `${basename(path)} was run with /bin/sh, because it has no first line such as #!/usr/bin/env python3`;

export function localHost(plan: ClusterPlan, time: Time, events: NodeEvents): NodeHost {
  const program = defined(plan.system.stdio, 'these nodes belong to a Maelstrom system');
  const { path, arguments: args, printsStderr } = program;
  const cluster = `run-${randomUUID()}`;
  const scanner = new ProcessScanner(cluster);
  const queue = new DeliveryQueue(time);
  const dataDirectory = mkdtempSync(join(tmpdir(), 'faultline-'));
  markData(dataDirectory, cluster);
  mkdirSync(plan.runDirectory, { recursive: true });
  const supervising = SupervisorHandle.start(
    {
      cluster,
      dataDirectory,
      seed: plan.seed,
      host: '127.0.0.1',
      links: [],
      gates: [],
      harnessPid: process.pid,
      livePath: livePath(liveDirectoryOf(plan.storeDirectory), cluster),
    },
    join(plan.runDirectory, 'supervisor.log'),
  );
  let supervisor: SupervisorHandle | undefined;
  supervising.catch(() => undefined); // reported by the first start
  const processes = new Map<NodeName, PipedProcess>();
  /** A descendant that has escaped every kill would keep these open, and with them the harness. */
  const openOutputs = new Set<Readable>();
  const spawnListeners = new Map<NodeName, () => void>();
  const unwritten = new Map<NodeName, string>();
  /** The nodes whose output filled its pipe before the last read. */
  const ahead = new Set<NodeName>();
  const overflowed = new Set<NodeName>();
  const print = (line: string): void => void process.stderr.write(`${printable(line)}\n`);

  function spawn(name: NodeName, logPath: string): ChildProcess {
    const started = startPiped({ path, arguments: args }, dataDirectory, environmentMarkerOf(cluster, name));
    const { child, stdin, stdout, stderr } = started;
    processes.set(name, started);
    stdin.on('error', () => undefined); // the node may exit first
    for (const output of [stdout, stderr]) openOutputs.add(output.once('close', () => openOutputs.delete(output)));
    stdout.setEncoding('utf8').on('data', (text: string) => {
      if (processes.get(name) !== started) return;
      if (text.length >= fullPipeLength) ahead.add(name);
      else ahead.delete(name);
      events.onOutput(name, text);
    });
    const log = limitedLogStream(logPath);
    stderr.once('close', () => log.end()).pipe(log.on('error', () => stderr.resume()));
    if (printsStderr) createInterface({ input: stderr }).on('line', (line) => print(`${name}: ${line}`));
    spawnListeners.get(name)?.();
    flush();
    return child;
  }

  function createNode(name: NodeName): NodeProcess {
    const logPath = join(plan.runDirectory, files.nodeLog(name));
    let wasSpawned = false;
    return new NodeProcess({
      name,
      logPath,
      host: '',
      usesStdio: true,
      command: async () => ({ program: path, arguments: args }),
      spawn() {
        wasSpawned = false;
        const child = spawn(name, logPath);
        wasSpawned = true;
        return child;
      },
      descendants: (pid) => scanner.processesOf({ name, pid }),
      wipe: () => undefined,
      onAddressChange: async () => undefined,
      async onStarting() {
        supervisor = await supervising;
      },
      async onSpawn(pid) {
        // The error of `spawn` is on its way to the caller.
        if (!wasSpawned) return;
        if (pid === undefined) throw new Error(`node ${name} did not start: the system could not execute ${path}`);
        plan.onProcess?.(name, 'start');
        // This fails if the process has exited already, which is reported as a crash.
        await defined(supervisor, 'the supervisor starts before any node')
          .register(name, pid)
          .catch(() => undefined);
      },
      onExit(pid, how, expected) {
        supervisor?.unregister(pid).catch(() => undefined);
        plan.onProcess?.(name, 'exit', how);
        const atNs = time.nowNs();
        if (!expected) time.after(drainMs, () => events.onCrash({ node: name, atNs, how, logTail: logTail(logPath) }));
      },
    });
  }

  const nodes = new Map(plan.nodes.map((name) => [name, createNode(name)]));
  const nodeOf = (name: NodeName): NodeProcess => defined(nodes.get(name), 'only planned nodes are controlled');

  /** One system call for all messages that became due together. */
  function flush(): void {
    for (const [node, text] of unwritten) processes.get(node)?.stdin.write(text);
    unwritten.clear();
  }

  return {
    time,
    print,
    startHint: needsShell(path) ? shellHint(path) : undefined,
    schedule: queue.schedule,
    overheadMs: () => 0,
    atOnce: async (act) => act(),
    start(node, onSpawn) {
      spawnListeners.set(node, onSpawn);
      return nodeOf(node).start();
    },
    kill: (node) => nodeOf(node).kill(),
    pause: (node) => nodeOf(node).pause(),
    resume: (node) => nodeOf(node).resume(),
    state: (node) => nodeOf(node).state,
    canWrite(node) {
      const piped = processes.get(node);
      if (piped === undefined || !piped.stdin.writable || hasExited(piped.child)) return false;
      if (piped.stdin.writableLength < maxUnreadBytes) return true;
      if (!overflowed.has(node))
        print(`faultline: warning: ${node} has 64 MiB of unread input (the limit), so messages to it are dropped`);
      overflowed.add(node);
      return false;
    },
    hasBacklog: () =>
      ahead.size > 0 || [...processes.values()].some(({ stdin }) => stdin.writable && stdin.writableLength > 0),
    write(node, text) {
      if (unwritten.size === 0) queueMicrotask(flush);
      unwritten.set(node, (unwritten.get(node) ?? '') + text);
    },
    async endInput(node) {
      nodeOf(node).allowExit();
      processes.get(node)?.stdin.end();
      await sleep(time, flushWaitMs);
    },
    infrastructureError: () => supervisor?.exitStatus && `the run's supervisor has exited: ${supervisor.exitStatus}`,
    async stop() {
      queue.close();
      // A node that sees the end of its input may fill its log with errors, so it is killed first.
      await Promise.allSettled([...nodes.values()].map((node) => node.kill().finally(() => node.halt())));
      await supervising.then((started) => started.shutDown()).catch(() => undefined);
      for (const output of openOutputs) output.destroy();
      removeData(dataDirectory, cluster);
    },
  };
}
