/** The program of a traced Compose service. It starts once: the engine restarts the whole container. */
// Not execa: this runs in a container without node_modules.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import type { ProcessState } from '../../../../nemesis/cluster.ts';
import type { TracedNode } from '../../engine/inside/traced-node.ts';
import { DiskFaultTimer } from '../../processes/disk-fault-timer.ts';
import type { DiskUser } from '../../tracer/traced-disks.ts';

const forwardedSignals = ['SIGTERM', 'SIGINT', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const;

export class ServiceProcess implements DiskUser {
  /** Unused, because the harness judges the exit of the container. */
  readonly diskFault = new DiskFaultTimer();
  state: ProcessState = 'running';
  readonly #traced: TracedNode;
  readonly #child: ChildProcess;

  /** The program's output goes to stderr, since stdout carries the responses to the harness. */
  constructor(traced: TracedNode, words: readonly string[], env: NodeJS.ProcessEnv, hasInput: boolean) {
    const [file = '', ...args] = [...traced.launcher, ...words];
    this.#traced = traced;
    this.#child = spawn(file, args, { env, stdio: [hasInput ? 'pipe' : 'ignore', 2, 2] });
    for (const signal of forwardedSignals) process.on(signal, () => this.#child.kill(signal));
  }

  /** Resolves to the code that the engine would have reported. */
  async exitCode(): Promise<number> {
    const [code, signal] = (await once(this.#child, 'exit')) as [number | null, NodeJS.Signals];
    await this.#traced.end();
    return code ?? 128 + constants.signals[signal];
  }

  kill(): Promise<void> {
    this.state = 'gone';
    return this.#traced.end();
  }

  killAnd<T>(act: () => Promise<T>): Promise<T> {
    return this.kill().then(act);
  }

  exclusively<T>(act: () => Promise<T>): Promise<T> {
    return act();
  }
}
