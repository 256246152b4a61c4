import { appendFileSync } from 'node:fs';
import { outputPathOf } from '../../../../environments/cluster/log-capture.ts';
import { trimLog } from '../../../../environments/cluster/log-limit.ts';
import { tailOf } from '../../../../environments/cluster/node-log.ts';
import { virtualTimestamp } from '../../../../support/virtual-timestamp.ts';
import type { Simulation } from '../core/simulation.ts';

const bufferLength = 256 * 1024;
const keptLength = 16 * 1024;

/** A simulated node's output. Its end is kept for crash messages. In the file, each line starts with the virtual time. */
export class ProgramLog {
  readonly #simulation: Simulation;
  readonly #path: string | undefined;
  #recent = '';
  #unwritten = '';
  #isAtLineStart = true;
  #followers: readonly ((text: string) => void)[] = [];
  /** Receives all text as it is written. */
  onText: ((text: string) => void) | undefined;

  /** `path` is undefined for a run that is not stored. */
  constructor(simulation: Simulation, path: string | undefined) {
    this.#simulation = simulation;
    this.#path = path;
  }

  get tail(): string {
    return tailOf(this.#recent);
  }

  /** The tail must not show the output of an earlier process. */
  beginIncarnation(): void {
    this.#recent = '';
  }

  /** Passes on each text as an event of its own, so that the follower never runs as part of the node. */
  follow(onText: (text: string) => void, signal: AbortSignal): void {
    this.#followers = [...this.#followers, onText];
    signal.addEventListener('abort', () => {
      this.#followers = this.#followers.filter((follower) => follower !== onText);
    });
  }

  write(text: string): void {
    this.onText?.(text);
    for (const follower of this.#followers) this.#simulation.after(0, () => follower(text));
    this.#recent += text;
    if (this.#recent.length > 2 * keptLength) this.#recent = this.#recent.slice(-keptLength);
    if (this.#path === undefined || text === '') return;
    const stamp = virtualTimestamp(this.#simulation.nowNs());
    this.#unwritten += (this.#isAtLineStart ? stamp : '') + text.replaceAll(/\n(?!$)/g, `\n${stamp}`);
    this.#isAtLineStart = text.endsWith('\n');
    if (this.#unwritten.length > bufferLength) this.flush();
  }

  flush(): void {
    if (this.#path === undefined) return;
    try {
      appendFileSync(outputPathOf(this.#path), this.#unwritten);
      trimLog(this.#path);
    } catch {
      // The program must not see an error of the host's disk. The history's writer reports it.
    }
    this.#unwritten = '';
  }
}
