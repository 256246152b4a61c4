/**
 * Linux reports a failed write-back once to each open file description that existed at the time (see errseq in the
 * kernel's documentation). Later syncs succeed, although they do not store the data.
 */

import fs from 'node:fs';
import type { TraceEvent } from '../protocol.ts';
import type { StorageRule } from './calls.ts';
import { type Inodes, identityOf, ifExists, readProc } from './inodes.ts';
import type { FilePart } from './syncs.ts';
import { runTracerCommand } from './tracer-commands.ts';

/** A process id, and a descriptor or `mapping`. */
type Handle = `${string} ${string}`;
/** The handles that share one open file description. */
type Description = readonly Handle[];

const listProc = (path: string): string[] => ifExists(() => fs.readdirSync(`/proc/${path}`)) ?? [];
const statusOf = (id: number | string, field: 'Tgid' | 'TracerPid'): string =>
  new RegExp(`^${field}:\\s*(\\d+)`, 'm').exec(readProc(`${id}/status`))?.[1] ?? '';

function handleOf({ thread, args }: TraceEvent, { file }: StorageRule): Handle {
  return `${statusOf(thread, 'Tgid')} ${file === undefined ? 'mapping' : args[file]! | 0}`;
}

/** For one incarnation. */
export class SyncErrors {
  readonly #inodes: Inodes;
  /** By inode: the descriptions that have not yet received its error. */
  readonly #unreported = new Map<bigint, readonly Description[]>();
  #isUnreportedToSyncfs = false;
  /** The inodes whose latest sync has failed. */
  readonly #failed = new Set<bigint>();

  constructor(inodes: Inodes) {
    this.#inodes = inodes;
  }

  /** The waiting call reports that it has failed to store the files. */
  add(event: TraceEvent, rule: StorageRule, files: readonly FilePart[]): void {
    const tracer = statusOf(event.thread, 'TracerPid');
    const processes = listProc('').filter((id) => /^\d+$/.test(id) && statusOf(id, 'TracerPid') === tracer);
    const own = rule.effect === 'sync-all' ? undefined : handleOf(event, rule);
    for (const file of files) {
      const others = this.#descriptionsOf(file, processes).filter((handles) => !handles.some((one) => one === own));
      this.#unreported.set(file.inode, others);
      this.#failed.add(file.inode);
    }
    this.#failed.add(event.inode);
    this.#isUnreportedToSyncfs = own !== undefined;
  }

  /** Whether the waiting call must report an earlier error, which it then has done. */
  takeUnreported(event: TraceEvent, rule: StorageRule, files: readonly FilePart[]): boolean {
    if (rule.effect === 'sync-all') {
      const isUnreported = this.#isUnreportedToSyncfs;
      this.#isUnreportedToSyncfs = false;
      return isUnreported;
    }
    return files.some(({ inode }) => {
      const descriptions = this.#unreported.get(inode) ?? [];
      const own = descriptions.length === 0 ? undefined : handleOf(event, rule);
      const others = descriptions.filter((handles) => !handles.includes(own!));
      if (others.length === descriptions.length) return false;
      this.#unreported.set(inode, others);
      return true;
    });
  }

  /** Whether the previous sync of the files has failed. The next one then is not a retry. */
  takeRetry(files: readonly FilePart[]): boolean {
    return files.filter(({ inode }) => this.#failed.delete(inode)).length > 0;
  }

  /** The description behind a mapping is unknown. It counts as a separate one, so that no report is missing. */
  #descriptionsOf({ inode, path }: FilePart, processes: readonly string[]): Description[] {
    const mappings = processes.filter((id) => readProc(`${id}/maps`).includes(` ${path}\n`));
    const isOfFile = (link: string): boolean =>
      this.#inodes.contains(ifExists(() => fs.readlinkSync(link, 'latin1')) ?? '') &&
      ifExists(() => identityOf(fs.statSync(link, { bigint: true }))) === inode;
    const handles = processes.flatMap((id) =>
      listProc(`${id}/fd`)
        .filter((descriptor) => isOfFile(`/proc/${id}/fd/${descriptor}`))
        .map((descriptor): Handle => `${id} ${descriptor}`),
    );
    return [...this.#group(handles), ...mappings.map((id): Description => [`${id} mapping`])];
  }

  #group(handles: readonly Handle[]): Description[] {
    if (handles.length < 2) return handles.map((handle) => [handle]);
    const words = ['descriptions', ...handles.flatMap((handle) => handle.split(' '))];
    const firsts = runTracerCommand(this.#inodes, words).split('\n');
    return [...Map.groupBy(handles, (handle, at) => firsts[at] || handle).values()];
  }
}
