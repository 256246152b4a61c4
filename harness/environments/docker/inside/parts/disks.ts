/** The disk of one host: its data directory, power loss, a lack of space, and slow or stuck syncs. */

import { chownSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isDiagnosticLog } from '../../../processes/data-files/diagnostic-log.ts';
import type { NodeProcess } from '../../../processes/node-process.ts';
import { type DiskCalls, dataDirectory } from '../../host.ts';
import type { DiskCallControl } from '../disk-tracer.ts';
import type { LoopDisk } from '../loop-disk.ts';
import { nodeUser } from '../node-user.ts';
import { writtenFiles } from '../written-files.ts';

export interface HostDiskOptions {
  /** Undefined if the engine does not let the host mount a disk. */
  readonly loop: LoopDisk | undefined;
  readonly tracer: DiskCallControl;
  /** Only a user's program needs proof that a full disk failed its writes. */
  readonly watchesWrites: boolean;
}

export class HostDisk {
  readonly #options: HostDiskOptions;
  #exitsWhileFull = 0;

  constructor(options: HostDiskOptions) {
    this.#options = options;
  }

  resetDataDirectory(): void {
    mkdirSync(dataDirectory, { recursive: true });
    for (const name of readdirSync(dataDirectory)) rmSync(join(dataDirectory, name), { recursive: true });
    // Must precede mark(), which syncs it: otherwise a node that never syncs would lose its directory in a power loss.
    chownSync(dataDirectory, nodeUser.uid, nodeUser.gid);
    this.#options.loop?.mark();
  }

  recordExit(how: string): void {
    if (how !== 'SIGKILL' && this.#options.loop?.leftBytes === 0) this.#exitsWhileFull++;
  }

  /** `startedAtMs` returns when the node's latest start was complete. */
  calls(
    node: Pick<NodeProcess, 'state' | 'killAnd' | 'exclusively' | 'diskFault'>,
    startedAtMs: () => number,
  ): DiskCalls {
    const { loop, tracer } = this.#options;
    return {
      // Data that the node had not synced when it died is only in the page cache, and stays there for seconds.
      losePower: () => node.killAnd(() => this.#ownDisk.losePower()),
      fillDisk: () =>
        node.exclusively(async () => {
          node.diskFault.begin();
          await this.#watchWrites(true);
          await this.#ownDisk.fill();
        }),
      diskLeftBytes: async () => this.#ownDisk.leftBytes,
      freeDisk: async () => {
        await node.exclusively(async () => loop?.free());
        node.diskFault.end();
        await this.#watchWrites(false);
      },
      failedWrites: async () => tracer.failedWrites + this.#exitsWhileFull,
      writtenFiles: (sinceMs) =>
        node.exclusively(async () => {
          const find = (root: string) => writtenFiles(root, nodeUser.uid, Math.max(sinceMs, startedAtMs()));
          const onDisk = await find(dataDirectory);
          const elsewhere = await find('/');
          const logs: string[] = [];
          for (const path of elsewhere) if (await isDiagnosticLog(path)) logs.push(path);
          return { onDisk, elsewhere, logs };
        }),
      slowSyncs: (delayMs) => tracer.slow(delayMs),
      stallSyncs: async (isStalled) => {
        if (!isStalled || node.state !== 'gone') await tracer.stall(isStalled);
      },
      stalledMs: async () => tracer.waitingMs,
      syncMs: async () => {
        const { medianMs } = tracer;
        if (medianMs === undefined) throw new Error('no sync was observed');
        return medianMs;
      },
    };
  }

  /** Tracing fails if the node is down or the engine forbids it. Then only an exit shows that a write has failed. */
  async #watchWrites(isOn: boolean): Promise<void> {
    const { watchesWrites, tracer } = this.#options;
    if (watchesWrites) await tracer.watchWrites(isOn).catch(() => undefined);
  }

  get #ownDisk(): LoopDisk {
    const { loop } = this.#options;
    if (loop === undefined) throw new Error('this host has no dedicated disk');
    return loop;
  }
}
