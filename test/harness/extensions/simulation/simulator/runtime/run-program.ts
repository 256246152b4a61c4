/**
 * Runs one program in the simulated runtime, or on real Node. Both give it a port in `PORT` and an empty directory in
 * `DATA`.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { freePorts } from '../../../../../../harness/environments/network/free-ports.ts';
import { latencyProfileOf } from '../../../../../../harness/extensions/simulation/simulator/core/latency-profile.ts';
import { Volume } from '../../../../../../harness/extensions/simulation/simulator/runtime/fs/volume.ts';
import { parseNodeCommand } from '../../../../../../harness/extensions/simulation/simulator/runtime/modules/node-command.ts';
import { TcpNetwork } from '../../../../../../harness/extensions/simulation/simulator/runtime/net/tcp-network.ts';
import { startProgram } from '../../../../../../harness/extensions/simulation/simulator/runtime/start-program.ts';
import { type Scene, simulated } from './in-process.ts';

export interface ProgramResult {
  /** Standard output, by line. */
  readonly lines: readonly string[];
  readonly status: string;
}

const maxVirtualMs = 120_000;

function start({ simulation, runtime, seed }: Scene, file: string, onStandardOutput: (text: string) => void) {
  const latencyProfile = { ...latencyProfileOf(seed), latency: () => ({ minMs: 0.05, meanExtraMs: 0.05 }) };
  const port = 7000;
  const network = new TcpNetwork({ runtime, simulation, seed, latencyProfile, ports: new Map([[port, 'n1']]) });
  const volume = new Volume({ simulation, seed, name: 'n1', sync: latencyProfile.sync, directory: '/faultline/n1' });
  const node = runtime.spawn('n1', 1, () => undefined);
  const directory = dirname(file);
  const environment = { PORT: String(port), DATA: '/faultline/n1' };
  const command = parseNodeCommand('n1', { program: 'node', arguments: [file], environment }, directory);
  startProgram(node, { command, directory, volume, network, onStandardOutput });
  return node;
}

export const simulateProgram = (file: string, seed = 1): Promise<ProgramResult> =>
  simulated(
    async (scene) => {
      let output = '';
      const node = start(scene, file, (text) => {
        output += text;
      });
      while (node.isAlive && scene.simulation.nowMs() < maxVirtualMs) await scene.sleep(100);
      return { lines: output.split('\n').slice(0, -1), status: node.exitStatus ?? 'still running' };
    },
    { seed },
  );

/** Runs `work` in a node whose program does nothing. The working directory must be the repository. */
export const inNode = <T>(work: (process: NodeJS.Process) => T): Promise<T> =>
  simulated((scene) => {
    const node = start(scene, resolve('package.json'), () => undefined);
    return scene.within(node, () => work(node.globals.process as NodeJS.Process));
  });

export async function runOnRealNode(file: string, node = process.execPath): Promise<ProgramResult> {
  const data = await mkdtemp(join(tmpdir(), 'faultline-test-'));
  try {
    const env = { PORT: String((await freePorts(1))[0]), DATA: data };
    const { stdout, exitCode, signal } = await execa(node, [file], {
      cwd: dirname(file),
      env,
      reject: false,
      lines: true,
    });
    return { lines: stdout, status: signal ?? `exit code ${exitCode}` };
  } finally {
    await rm(data, { recursive: true, force: true });
  }
}
