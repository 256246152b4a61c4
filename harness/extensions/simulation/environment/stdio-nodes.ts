/** Hosts the nodes of a system with `System.stdio`, which must be a Node.js script, on virtual time. */

import { basename, join } from 'node:path';
import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { StdioProgram } from '../../../../system-under-test/contract/stdio.ts';
import type { ClusterPlan, RunningCluster } from '../../../environments/cluster/environment.ts';
import type { NodeEvents, NodeHost, StdioNetwork } from '../../../environments/cluster/stdio.ts';
import { files } from '../../../store/names.ts';
import { defined } from '../../../support/defined.ts';
import { firstLineOf, needsShell } from '../../../support/first-line.ts';
import { randomFrom } from '../../../support/random.ts';
import { printable } from '../../../support/terminal.ts';
import { sleep } from '../../../support/time.ts';
import { latencyProfileOf } from '../simulator/core/latency-profile.ts';
import type { Simulation } from '../simulator/core/simulation.ts';
import { ProgramLog } from '../simulator/programs/program-log.ts';
import { ProgramNode, programClocks } from '../simulator/programs/program-node.ts';
import { outsideSimulation } from '../simulator/runtime/current.ts';
import { Volume } from '../simulator/runtime/fs/volume.ts';
import { type NodeCommand, parseNodeCommand } from '../simulator/runtime/modules/node-command.ts';
import { TcpNetwork } from '../simulator/runtime/net/tcp-network.ts';
import { Refusal } from '../simulator/runtime/refusal.ts';
import { Runtime, type RuntimeOptions } from '../simulator/runtime/runtime.ts';

/**
 * Each link takes a constant time in this range besides its latency, so that it keeps messages in order, and nodes that
 * answer each other without end do not stop the clock.
 */
const overhead = { minMs: 0.1, maxMs: 0.6 };

/** @throws Refusal if the program is not a Node.js script; EnvironmentError if a node does not start */
export async function startStdioNodes(
  plan: ClusterPlan,
  network: StdioNetwork,
  options: Omit<RuntimeOptions, 'seed'>,
  signal: AbortSignal,
): Promise<RunningCluster> {
  const command = commandOf(defined(plan.system.stdio, 'the system has such nodes'));
  const runtime = new Runtime({ ...options, seed: plan.seed });
  await sleep(options.simulation, 0); // continue inside the runtime
  const context = { simulation: options.simulation, runtime, command };
  return network.start(plan, (events) => simulatedHost(plan, context, events), signal);
}

/** The command that the script's `#!` line stands for. `--bin` may also be Node itself, with the script as an argument. */
function commandOf({ path, arguments: args }: StdioProgram): NodeCommand {
  const line = firstLineOf(path);
  const words =
    line === undefined ? [path] : [...(needsShell(path) ? ['sh'] : line.slice(2).trim().split(/\s+/)), path];
  if (basename(words[0]!) === 'env') words.splice(0, words[1] === '-S' ? 2 : 1);
  const [program, ...flags] = words as [string, ...string[]];
  if (!['node', 'nodejs', 'tsx'].includes(basename(program)))
    throw new Refusal(basename(path), 'is not a Node.js script that starts with #!/usr/bin/env node', '');
  return parseNodeCommand(basename(path), { program, arguments: [...flags, ...args] }, process.cwd());
}

interface HostContext {
  readonly simulation: Simulation;
  readonly runtime: Runtime;
  readonly command: NodeCommand;
}

function simulatedHost(plan: ClusterPlan, { simulation, runtime, command }: HostContext, events: NodeEvents): NodeHost {
  const { seed, runDirectory, system } = plan;
  const latencyProfile = latencyProfileOf(seed);
  const network = new TcpNetwork({ runtime, simulation, seed, latencyProfile, ports: new Map() });
  const print = (line: string): void => outsideSimulation(() => void process.stderr.write(`${printable(line)}\n`));

  function createNode(name: NodeName): ProgramNode {
    const directory = `/faultline/${name}`;
    const log = new ProgramLog(simulation, runDirectory === '' ? undefined : join(runDirectory, files.nodeLog(name)));
    if (system.stdio?.printsStderr) log.onText = (text) => print(`${name}: ${text.trimEnd()}`);
    return new ProgramNode(name, {
      simulation,
      runtime,
      network,
      log,
      command,
      directory,
      listens: false,
      volume: new Volume({ simulation, seed, name, sync: latencyProfile.sync, directory }),
      // As an event of its own, so that the harness's code never runs as part of the node.
      onMessages: (text) => void simulation.after(0, () => events.onOutput(name, text)),
      onCrash: events.onCrash,
      onProcess: plan.onProcess,
    });
  }

  const nodes = new Map(plan.nodes.map((name) => [name, createNode(name)]));
  const nodeOf = (name: NodeName): ProgramNode => defined(nodes.get(name), 'only planned nodes are controlled');
  return {
    print,
    time: simulation,
    capabilities: { clocks: programClocks(simulation, nodeOf) },
    schedule: (delayMs, arrive) => void simulation.after(delayMs, arrive),
    overheadMs: (from, to) =>
      overhead.minMs + (from === '' ? 0 : (overhead.maxMs - overhead.minMs) * randomFrom(seed, `${from}>${to}`)()),
    atOnce: (act) => simulation.atOnce(act),
    start(node, onSpawn) {
      const started = nodeOf(node).start();
      onSpawn();
      return started;
    },
    kill: async (node) => nodeOf(node).kill(),
    pause: async (node) => nodeOf(node).process?.loop.pause(),
    resume: async (node) => nodeOf(node).process?.loop.resume(),
    state: (node) => nodeOf(node).state,
    followLog: (node, onText, signal) => nodeOf(node).followLog(onText, signal),
    canWrite: (node) => nodeOf(node).state !== 'gone',
    write: (node, text) => nodeOf(node).write(text),
    async stop() {
      for (const node of nodes.values()) node.kill();
    },
  };
}
