/** Finds the files that changed while local processes served requests. */
import { dirname, join } from 'node:path';
import type { Command, NodeLaunch } from '../../../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../../../system-under-test/contract/system.ts';
import type { ChangedFile } from '../../../../environments/cluster/environment.ts';
import { isWithin, realPath } from '../../../../support/paths.ts';
import { changedFiles, isToolFile } from './file-scan.ts';

export type Launch = NodeLaunch & { readonly command: Command };

interface Period {
  readonly startMs: number;
  endMs: number;
}

/** File times come from a clock that lags by up to a tick of the kernel. */
const tickMs = 10;

export class WrittenFiles {
  /** The system to start. It reports here how each process is launched. */
  readonly system: System;
  /** By node, the latest start of its local process. */
  readonly launches = new Map<string, Launch>();
  readonly #store: string;
  readonly #recordsCommand: boolean;
  /** Each lasts from a request to the next start of a process, whose files are not those of a request. */
  #periods: Period[] = [];

  constructor(system: System, store: string, recordsCommand: boolean) {
    this.#store = store;
    this.#recordsCommand = recordsCommand;
    const { processes } = system;
    const observedCommand = async (launch: NodeLaunch): Promise<Command> => {
      const command = await processes!.command(launch);
      this.launches.set(launch.id, { ...launch, command });
      const last = this.#periods.at(-1);
      if (last?.endMs === Infinity) last.endMs = Date.now() - tickMs;
      return command;
    };
    this.system = processes ? { ...system, processes: { ...processes, command: observedCommand } } : system;
  }

  onRequests(): void {
    if (this.#periods.at(-1)?.endMs !== Infinity) this.#periods.push({ startMs: Date.now() - tickMs, endMs: Infinity });
  }

  /** The changes since the last call, and the directories that were searched in part. Undefined for containers. */
  take(
    nodes: readonly string[],
    inView: readonly ChangedFile[],
  ): { changed: string[]; incomplete: string[] } | undefined {
    const periods = this.#periods.splice(0);
    const launches = nodes.flatMap((node) => this.launches.get(node) ?? []);
    if (launches.length === 0) return undefined;
    const real = (paths: readonly string[]): string[] => paths.flatMap((path) => realPath(path) ?? []);
    const { dataDirectory } = launches[0]!;
    const folder = realPath(this.system.processes!.folder ?? '.') ?? '.';
    const own = real(launches.map((launch) => launch.dataDirectory));
    const excluded = real([this.#store, dirname(dataDirectory)]);
    function shown(path: string): string {
      const directory = own.find((one) => isWithin(path, one));
      if (directory !== undefined) return `{{directory}}${path.slice(directory.length)}`;
      return isWithin(path, folder) ? path.slice(join(folder, '/').length) || './' : path;
    }
    const scans = [...new Set([...own, folder])].map((root) => {
      // The recorded command runs in the first period, and may write its own reports into the project.
      const counted = root === folder && this.#recordsCommand ? periods.slice(1) : periods;
      const isChanged = (atMs: number): boolean => isIn(counted, atMs);
      return { root, ...changedFiles(root, { excluded, isChanged }) };
    });
    const elsewhere = inView
      .filter(({ path, changedMs }) => isIn(periods, changedMs) && !isToolFile(path))
      .map(({ path }) => path.replace(/-(wal|journal)$/, ''));
    return {
      changed: [...new Set([...elsewhere, ...scans.flatMap(({ changed }) => changed)])].map(shown).sort(),
      incomplete: scans.flatMap(({ root, isComplete }) => (isComplete ? [] : shown(root))),
    };
  }
}

const isIn = (periods: readonly Period[], atMs: number): boolean =>
  periods.some(({ startMs, endMs }) => startMs <= atMs && atMs < endMs);
