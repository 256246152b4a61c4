/** Notices when a program meets a difference between the overlay view and the machine's own files. */
import { constants, existsSync, readlinkSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { attempt } from '../../../support/paths.ts';
import { textOf } from '../../../support/process-scan.ts';
import type { ChangedFile } from '../../cluster/environment.ts';
import { statsOf } from './changed-files.ts';
import { type Mount, mountOf, readMounts } from './mount-table.ts';
import { mayAccess } from './overlay-tree.ts';
import type { OverlayView } from './overlay-view.ts';
import { isForeign } from './project.ts';

/** From a rename between mounts, and from a change below the directory of an unmapped owner. */
const overlayErrors = /\b(?:EXDEV|EOVERFLOW)\b|cross-device link|value too large for (?:defined )?data type/i;
const busyErrors = /^.*(?:\bEBUSY\b|device or resource busy).*$/gim;
const readOnlyErrors = /^.*(?:\bEROFS\b|read-only file system).*$/gim;
/** The range of a shared, read-only mapping of a file. See proc_pid_maps(5). */
const sharedMappings = /^(\S+) r-.s \S+ \S+ \S+ +\//gm;

const view = "the run's private view of the files";
const remedy = "keep the path in {{directory}}, or add the directory that contains it to 'allowWrites'";

export class OverlayLimits {
  readonly #view: OverlayView;
  readonly #ownMounts: readonly Mount[];
  readonly #machineMounts = readMounts('self');
  /** Files of the machine that a process has mapped through a read-only descriptor. */
  readonly #mapped = new Set<string>();
  #refusal: string | undefined;

  constructor(overlay: OverlayView) {
    this.#view = overlay;
    this.#ownMounts = readMounts(overlay.pid);
  }

  /** `link` is an entry of /proc/PID/fd or /proc/PID/map_files, which has the mode of its descriptor. */
  recordMapping(link: string): void {
    // A writable descriptor already leads to the overlay's copy.
    const isReadOnly = ((statsOf(link)?.mode ?? 0) & constants.S_IWUSR) === 0;
    const path = isReadOnly ? attempt(() => readlinkSync(link)) : undefined;
    if (path !== undefined) this.#mapped.add(path);
  }

  /** For processes without the tracer. A mapping ends with its process, so call this before a kill. */
  recordMappings(pids: readonly number[]): void {
    for (const pid of pids)
      for (const [, range] of textOf(`/proc/${pid}/maps`).matchAll(sharedMappings))
        this.recordMapping(`/proc/${pid}/map_files/${range}`);
  }

  /** Before a call gives a file a new name. A program may hide the error, as `mv` does by copying the file. */
  recordNaming(call: 'rename' | 'link', from: string, to: string): void {
    if (this.#refusal !== undefined || !this.#refuses(call, from, to)) return;
    this.#refusal = `${view} cannot ${call} ${from} to ${to}; keep both paths in {{directory}} or $TMPDIR, or add a directory that contains both to 'allowWrites'`;
  }

  /** Before a call creates a file, or opens it for writing. A program may exit without logging the error. */
  recordChange(path: string): void {
    if (this.#refusal !== undefined) return;
    const foreign = this.#view.uncopiedPathsTo(path).find(isForeign);
    if (foreign === undefined || !mayAccess(existsSync(path) ? path : dirname(path), constants.W_OK)) return;
    this.#refusal = `${view} cannot change ${path}, because ${foreign} belongs to another user or group; ${remedy}`;
  }

  /** Describes a difference that a process has met, whether or not it got an error. */
  metWith(changed: readonly ChangedFile[]): string | undefined {
    for (const { path } of changed) {
      const original = this.#view.isCopiedEarly(path) ? undefined : statsOf(path);
      if (!original?.isFile()) continue;
      if (this.#mapped.has(path)) return `in ${view}, a read-only mapping of ${path} misses later writes; ${remedy}`;
      if (original.nlink > 1) return `in ${view}, a write to ${path} does not reach its other hard links; ${remedy}`;
    }
    return this.#refusal;
  }

  /** Describes an error in a log that the view may have caused. */
  errorIn(log: string): string | undefined {
    const [error] = overlayErrors.exec(log) ?? [];
    if (error !== undefined) return `${view} may have caused the error '${error}'; ${remedy}`;
    // These two errors have other causes too, so their line must name a path that the view treats specially.
    const mountPoint = namedIn(
      log,
      busyErrors,
      this.#ownMounts.map(({ path }) => path),
    );
    if (mountPoint !== undefined) return `${view} has a mount at ${mountPoint}, which causes EBUSY; ${remedy}`;
    const readOnly = namedIn(log, readOnlyErrors, this.#view.readOnlyPaths);
    return (
      readOnly &&
      `${view} cannot cover ${readOnly}, which is therefore read-only: it is a large file beside a mount, or has an unsuitable file system; add it to 'allowWrites'`
    );
  }

  /** Whether the call fails in the view, but would not on the machine. */
  #refuses(call: 'rename' | 'link', from: string, to: string): boolean {
    const areOnOneMount = (mounts: readonly Mount[]): boolean =>
      mountOf(mounts, dirname(from)) === mountOf(mounts, dirname(to));
    const source = statsOf(this.#view.reach(from));
    if (source === undefined || !areOnOneMount(this.#machineMounts)) return false;
    if (!areOnOneMount(this.#ownMounts)) return true;
    if (call === 'link') return false;
    const isMountPoint = this.#ownMounts.some(({ path }) => path === from || path === to);
    const isOlderDirectory = source.isDirectory() && statsOf(from)?.isDirectory() === true;
    return isMountPoint || (isOlderDirectory && this.#view.isInOverlay(from));
  }
}

/** The first path whose name is in a line with such an error. */
function namedIn(log: string, errors: RegExp, paths: readonly string[]): string | undefined {
  const lines = log.match(errors) ?? [];
  return paths.find((path) => path !== '/' && lines.some((line) => wordsOf(line).includes(wordsOf(basename(path)))));
}

const wordsOf = (text: string): string => ` ${text.split(/[\s/'"`:,\\]+/).join(' ')} `;
