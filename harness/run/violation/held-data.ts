import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { cp, lstat, mkdir, readdir, rename } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { DataArchive, DataHolder } from '../../environments/cluster/environment.ts';
import {
  identityOf,
  liveDirectoryOf,
  livePath,
  markData,
  writeLive,
} from '../../environments/processes/live-registry.ts';
import { fileName, keptDataDirectory } from '../../store/names.ts';
import type { KeptData } from '../../store/violation-record.ts';
import { UsageError } from '../../support/errors.ts';
import { type Modes, relockTree, removeTree, unlockTree } from '../../support/locked-files.ts';

const defaultLimitMegabytes = 256;
const defaultCopyTimeoutMs = 10_000;

/** @throws UsageError */
export function dataLimitBytes(given = process.env.FAULTLINE_KEEP_DATA_MB): number {
  if (given === undefined || given === '') return defaultLimitMegabytes * 1e6;
  if (!/^\d+$/.test(given))
    throw new UsageError(`FAULTLINE_KEEP_DATA_MB: expected a whole number of megabytes, got '${given}'`);
  return Number(given) * 1e6;
}

/**
 * Holds the nodes' data directories from the end of a run until its verdict is known. Those of local processes are only
 * renamed within the temporary directory. Those of containers must be copied, which is limited in size and time.
 */
export class HeldData {
  readonly #id = `data-${randomUUID()}`;
  readonly #livePath: string;
  readonly #limitBytes: number;
  readonly #paths = new Map<string, string>();
  /** Of the nodes' files that are unlocked while they are held. */
  readonly #modes = new Map<string, Modes>();
  readonly #copyTimeoutMs: number;
  /** The sizes of the nodes that were not copied because of the limit. */
  readonly #tooLarge = new Map<string, number>();
  readonly #problems = new Set<string>();
  #isKept = false;
  #directory: string | undefined;

  constructor(store: string, limitBytes: number, copyTimeoutMs = defaultCopyTimeoutMs) {
    this.#copyTimeoutMs = copyTimeoutMs;
    this.#livePath = livePath(liveDirectoryOf(store), this.#id);
    this.#limitBytes = limitBytes;
  }

  /** See `DataHolder`. Never throws, because the cluster is being stopped. */
  readonly hold = (node: string, path: string): void => {
    if (!existsSync(path)) return;
    try {
      const held = join(this.#directory ?? this.#createDirectory(), fileName(node));
      this.#modes.set(node, unlockTree(path));
      renameSync(path, held);
      this.#paths.set(node, held);
    } catch (error) {
      this.#problems.add(`${node}: ${(error as Error).message}`);
    }
  };

  readonly copy: DataHolder['copy'] = async (list) => {
    if (this.#limitBytes === 0) return;
    const signal = AbortSignal.timeout(this.#copyTimeoutMs);
    const timedOut = once(signal, 'abort');
    const copied = list(signal)
      .then((archives) => this.#copyNodes(archives, signal))
      .catch((error: Error) => signal.aborted || this.#problems.add(error.message));
    await Promise.race([copied, timedOut]);
    if (signal.aborted)
      this.#problems.add(`copying from the containers was stopped after ${this.#copyTimeoutMs / 1000} s`);
  };

  /** The archives are never unpacked, because a container decides which paths and links they contain. */
  async #copyNodes(archives: readonly DataArchive[], signal: AbortSignal): Promise<void> {
    // Copies that fail count too, so that the limit also bounds the work.
    let leftBytes = this.#limitBytes;
    for (const node of new Set(archives.map((archive) => archive.node))) {
      signal.throwIfAborted();
      const own = archives.filter((archive) => archive.node === node);
      const estimate = own.reduce((sum, { bytes = 0 }) => sum + bytes, 0);
      if (estimate > leftBytes) {
        this.#tooLarge.set(node, estimate);
        continue;
      }
      try {
        const held = join(this.#directory ?? this.#createDirectory(), fileName(node));
        mkdirSync(held);
        for (const { path, read } of own)
          for await (const chunk of read()) {
            signal.throwIfAborted();
            if (chunk.length > leftBytes) throw new Error(`${path} exceeds the limit, FAULTLINE_KEEP_DATA_MB`);
            leftBytes -= chunk.length;
            // Synchronous, so that no write is in progress when the directory is released after a timeout.
            appendFileSync(join(held, `${encodeURIComponent(path.slice(1))}.tar`), chunk);
          }
        this.#paths.set(node, held);
      } catch (error) {
        signal.throwIfAborted();
        this.#problems.add(`${node}: ${(error as Error).message.trim()}`);
      }
    }
  }

  /** Moves each directory that still fits into the run's directory, starting with the nodes in `first`. */
  async keep(runDirectory: string, first: readonly string[]): Promise<KeptData> {
    const directories: KeptData['directories'] = [];
    if (this.#isKept)
      return {
        limitBytes: this.#limitBytes,
        directories,
        problem: 'it is with the violation of another workload in the same cluster',
      };
    this.#isKept = true;
    let leftBytes = this.#limitBytes;
    for (const node of new Set([...first, ...this.#paths.keys()])) {
      const path = this.#paths.get(node);
      if (path === undefined) continue;
      const target = join(runDirectory, keptDataDirectory, fileName(node));
      try {
        const bytes = await sizeOf(path);
        const isKept = this.#limitBytes > 0 && bytes <= leftBytes;
        if (isKept) {
          await mkdir(join(runDirectory, keptDataDirectory), { recursive: true, mode: 0o700 });
          await move(path, target);
          relockTree(target, this.#modes.get(node) ?? new Map());
          leftBytes -= bytes;
        }
        directories.push({ node, bytes, isKept });
      } catch (error) {
        this.#problems.add(`${node}: ${(error as Error).message}`);
        removeTree(target);
      }
    }
    for (const [node, bytes] of this.#tooLarge) directories.push({ node, bytes, isKept: false });
    const problem = [...this.#problems].join('; ');
    return { limitBytes: this.#limitBytes, directories, ...(problem && { problem }) };
  }

  /** Deletes whatever was not kept. */
  readonly release = (): void => {
    if (this.#directory === undefined) return;
    process.off('exit', this.release);
    removeTree(this.#directory);
    rmSync(this.#livePath, { force: true });
  };

  /** It is registered, so that `faultline clean` removes it if the harness is killed during the check. */
  #createDirectory(): string {
    const dataDirectory = mkdtempSync(join(tmpdir(), 'faultline-'));
    this.#directory = dataDirectory;
    process.once('exit', this.release);
    markData(dataDirectory, this.#id);
    const harness = identityOf(process.pid);
    writeLive(this.#livePath, { cluster: this.#id, harness, keeper: harness, processes: [], dataDirectory });
    return dataDirectory;
  }
}

/** Sparse files count in full, as they do in a copy or an archive. */
async function sizeOf(path: string): Promise<number> {
  const stats = await lstat(path);
  if (!stats.isDirectory()) return stats.size;
  let bytes = 0;
  for (const name of await readdir(path)) bytes += await sizeOf(join(path, name));
  return bytes;
}

async function move(from: string, to: string): Promise<void> {
  try {
    await rename(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    await cp(from, to, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true, filter: canBeCopied });
  }
}

async function canBeCopied(path: string): Promise<boolean> {
  const stats = await lstat(path);
  return !stats.isSocket() && !stats.isFIFO();
}
