/** Chooses and holds the view of one run. Parts get it before it is open. */
import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { needsGuard } from '../../../config/guarded-systems.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { isWithin, realPath } from '../../../support/paths.ts';
import type { ViewEntry } from '../../../support/view-entry.ts';
import type { ChangedFile, ClusterPlan } from '../../cluster/environment.ts';
import { type FileView, machineFiles, type ViewOptions } from './file-view.ts';
import { OverlayView } from './overlay-view.ts';
import { ProjectCopy } from './project-copy.ts';

type Plan = Pick<ClusterPlan, 'system' | 'nodes' | 'storeDirectory'>;

/** From renaming an older directory, changing the file of an unmapped owner, and replacing a path of `allowWrites`. */
const overlayErrors =
  /\b(?:EXDEV|EOVERFLOW|EBUSY)\b|cross-device link|value too large for (?:defined )?data type|resource busy/i;

export class RunFiles implements FileView {
  readonly #plan: Plan;
  readonly #dataRoot: string;
  #view: FileView;
  #shared: readonly string[] = [];
  /** Kept after the view has ended. */
  #changed: ChangedFile[] | undefined;

  constructor(plan: Plan, dataRoot: string) {
    this.#plan = plan;
    this.#dataRoot = realpathSync(dataRoot);
    this.#view = machineFiles(this.#dataRoot);
  }

  /** See `OverlayOptions.parent`. @throws EnvironmentError */
  async open(parent: readonly string[] = []): Promise<void> {
    const { system, storeDirectory } = this.#plan;
    if (!needsGuard(system)) return;
    const folder = resolved(system.processes?.folder ?? '.');
    const sockets = (system.guard?.allowedServers ?? []).filter(
      (server) => server.startsWith('/') && existsSync(server),
    );
    this.#shared = [
      ...(system.guard?.allowedWrites ?? []).map((path) => created(folder, path)),
      ...sockets.map(resolved),
    ];
    const options = { dataRoot: this.#dataRoot, folder, shared: this.#shared };
    const overlay = await openOverlay(options, parent);
    this.#view =
      typeof overlay === 'string' ? new ProjectCopy({ ...options, store: resolved(storeDirectory) }) : overlay;
  }

  /** Present without namespaces. Only the tracer then keeps the nodes from the other files. */
  get copy(): ProjectCopy | undefined {
    return this.#view instanceof ProjectCopy ? this.#view : undefined;
  }

  get entry(): ViewEntry {
    const { entry } = this.#view;
    const { nodes, system } = this.#plan;
    // One node would write a module's bytecode and another read it, which looks like data that bypasses their link.
    const hasPeers = entry.namespace !== undefined && nodes.length > 1 && system.application === undefined;
    return hasPeers ? { ...entry, environment: { PYTHONDONTWRITEBYTECODE: '1' } } : entry;
  }

  reach(path: string): string {
    return this.#view.reach(path);
  }

  isPrivate(path: string): boolean {
    return this.#view.isPrivate(path);
  }

  /** Describes an error in this text that the view may have caused, and that the machine's own files would not. */
  limitIn(text: string): string | undefined {
    const [error] = (this.#view instanceof OverlayView && overlayErrors.exec(text)) || [];
    return (
      error &&
      `the run's private view of the files may have caused the error '${error}'; add the directory that contains the path to 'allowWrites', or keep the path in {{directory}}`
    );
  }

  /** Whether the machine's own file at this path is the run's. */
  isOwn(path: string): boolean {
    return isWithin(path, this.#dataRoot) || this.copy?.isPrivate(path) === true;
  }

  /** Whether the system file lets the run change the machine's own file. */
  isShared(path: string): boolean {
    return this.#shared.some((one) => isWithin(path, one));
  }

  changedFiles(): ChangedFile[] {
    return this.#changed ?? this.#view.changedFiles();
  }

  /** No process of the run may be left. */
  async close(): Promise<void> {
    this.#changed = this.changedFiles();
    await this.#view.close();
  }
}

/** Resolves to the reason if this machine does not allow it. */
export async function openOverlay(options: ViewOptions, parent: readonly string[]): Promise<OverlayView | string> {
  if (process.platform !== 'linux') return 'this is not Linux';
  if (process.env.FAULTLINE_NAMESPACES === 'off') return 'FAULTLINE_NAMESPACES is off';
  return OverlayView.open({ ...options, parent }).catch(({ message }: Error) => message);
}

const resolved = (path: string): string => realPath(path) ?? resolve(path);

/** A path of `allowWrites` that is missing becomes a directory. */
function created(folder: string, given: string): string {
  const path = resolve(folder, given.replace(/^~(?=\/|$)/, homedir()));
  try {
    if (!existsSync(path)) mkdirSync(path, { recursive: true });
  } catch (cause) {
    throw new EnvironmentError(`allowWrites: cannot create the directory ${path}: ${(cause as Error).message}`, {
      cause,
    });
  }
  return realpathSync(path);
}
