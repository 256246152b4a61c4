/** Chooses and holds the view of one run. Parts get it before it is open. */
import { chmodSync, existsSync, mkdirSync, realpathSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { needsGuard } from '../../../config/guarded-systems.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { isWithin, realPath } from '../../../support/paths.ts';
import type { ViewEntry } from '../../../support/view-entry.ts';
import type { ChangedFile, ClusterPlan } from '../../cluster/environment.ts';
import { guardObstacle } from '../guard/guard-obstacle.ts';
import { listFiles } from './changed-files.ts';
import { type FileView, machineFiles, type ViewOptions } from './file-view.ts';
import { OverlayLimits } from './overlay-limits.ts';
import { OverlayView } from './overlay-view.ts';
import { createInPlaceOf } from './private-directory.ts';
import { ProjectCopy } from './project-copy.ts';

type Plan = Pick<ClusterPlan, 'system' | 'nodes' | 'storeDirectory'>;

export class RunFiles implements FileView {
  /** For the nodes and the commands of the system file. */
  entry: ViewEntry = {};
  /** For client programs, which the tracer does not guard. */
  clientEntry: ViewEntry = {};
  /** Present in the overlay view. */
  limits: OverlayLimits | undefined;
  /** Present in the copy of the project: the reason that this machine has no overlay view. */
  whyNoOverlay: string | undefined;
  readonly #plan: Plan;
  readonly #dataRoot: string;
  /** On the mount of the nodes' directories, so that a temporary file can be renamed into them. */
  readonly #temporary: string;
  #view: FileView;
  #shared: readonly string[] = [];
  /** Kept after the view has ended. */
  #changed: ChangedFile[] | undefined;

  constructor(plan: Plan, dataRoot: string) {
    this.#plan = plan;
    this.#dataRoot = realpathSync(dataRoot);
    this.#temporary = join(this.#dataRoot, 'tmp.d');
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
    createInPlaceOf(resolved(tmpdir()), this.#temporary, this.#shared);
    chmodSync(this.#temporary, 0o1777);
    const options = { dataRoot: this.#dataRoot, folder, store: resolved(storeDirectory), shared: this.#shared };
    const overlay = await openOverlay(options, parent);
    if (typeof overlay === 'string') this.whyNoOverlay = overlay;
    else this.limits = new OverlayLimits(overlay);
    this.#view = typeof overlay === 'string' ? new ProjectCopy(options) : overlay;
    this.clientEntry = this.#withVariables(this.#view.entry);
    const { copy } = this;
    this.entry =
      copy && (await guardObstacle()) === undefined ? this.#withVariables(copy.guardedEntry) : this.clientEntry;
  }

  #withVariables(entry: ViewEntry): ViewEntry {
    const { nodes, system } = this.#plan;
    // One node would write a module's bytecode and another read it, which looks like data that bypasses their link.
    const ofPeers = nodes.length > 1 && system.application === undefined && { PYTHONDONTWRITEBYTECODE: '1' };
    const ofTemporary = !this.isShared(resolved(tmpdir())) && { TMPDIR: this.#temporary };
    return { ...entry, environment: { ...ofTemporary, ...ofPeers, ...entry.environment } };
  }

  /** Present without namespaces. Only the tracer then keeps the nodes from the other files. */
  get copy(): ProjectCopy | undefined {
    return this.#view instanceof ProjectCopy ? this.#view : undefined;
  }

  reach(path: string): string {
    return this.#view.reach(path);
  }

  isPrivate(path: string): boolean {
    return this.#view.isPrivate(path);
  }

  /** Describes a difference from the machine's own files that a process has met, or that its output suggests. */
  limitMetIn(outputs: readonly string[]): string | undefined {
    return this.limits?.metWith(this.changedFiles()) ?? this.limits?.errorIn(outputs.join('\n'));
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
    if (this.#changed !== undefined) return this.#changed;
    const temporary = listFiles(this.#temporary, resolved(tmpdir()), (path) => this.#shared.includes(path));
    return [...this.#view.changedFiles(), ...temporary];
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
