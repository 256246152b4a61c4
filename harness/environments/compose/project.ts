/** A run's hold on a Compose project: joins or starts it, and releases it however the run ends. */
// Not execa: every run loads this file, and the watchdog must outlive the harness.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import { type ComposeCall, composeError } from '../../config/compose-command.ts';
import { type Config, readConfig } from '../../config/compose-config.ts';
import type { Definition, ResolvedCompose } from '../../config/compose-project.ts';
import type { ComposeNode } from '../../config/compose-roles.ts';
import { composeLabels } from '../../config/compose-services.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { identify, send } from '../../support/process-table.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { isOwnerAlive } from '../engine/labels.ts';
import { withCopiedBindMounts } from './copy-bind-mounts.ts';
import { buildImages, withCopyImages } from './copy-images.ts';
import { withOwnResources } from './copy-resources.ts';
import { requireFreeSubnets } from './copy-subnets.ts';
import { describeFailedServices } from './failed-services.ts';
import { currentEngine, projectStateFiles, readState, StateFile, uniqueProjectName } from './project-state.ts';
import { release } from './release.ts';

const watchdog = fileURLToPath(new URL('./watchdog.ts', import.meta.url));
const maxErrorLength = 16_384;

interface UpOptions {
  readonly definition: Definition;
  readonly plan: Pick<ClusterPlan, 'storeDirectory' | 'runDirectory' | 'system'>;
  readonly signal: AbortSignal;
  notify(line: string): void;
  readonly reconfigure: ((config: Config) => Promise<Config>) | undefined;
}

export class Project {
  readonly name: string;
  readonly file: StateFile;
  readonly #engine: Docker;
  readonly #cluster: string;
  /** The name of the user's project. */
  readonly #original: string;
  readonly #watchdog: ChildProcess;

  /** @throws UsageError if another run has joined the project */
  constructor(engine: Docker, cluster: string, { project, call }: ResolvedCompose) {
    if (call === undefined && projectStateFiles().some((path) => isJoinedIn(path, project)))
      throw new UsageError(`another run is injecting faults into the Compose project '${project}': wait until it ends`);
    this.#engine = engine;
    this.#cluster = cluster;
    this.#original = project;
    this.name = call === undefined ? project : uniqueProjectName();
    this.file = new StateFile(cluster, this.name, call !== undefined);
    this.#watchdog = spawn(process.execPath, [watchdog, this.file.path], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
      env: { ...process.env, NODE_OPTIONS: '' },
    }).on('error', () => undefined);
  }

  /** Whether a watchdog would release the project if the harness died. */
  get isWatched(): boolean {
    const { pid, exitCode, signalCode } = this.#watchdog;
    return pid !== undefined && exitCode === null && signalCode === null;
  }

  /** Starts a copy. `reconfigure` sees its containers before they start. */
  async up({ definition, plan, signal, notify, reconfigure }: UpOptions): Promise<void> {
    const { call, profiles, builds, share } = definition;
    const engine = this.#engine;
    const own = withOwnResources(readConfig(call, profiles, this.name), share);
    await requireFreeSubnets(engine, own, this.#original);
    const store = plan.storeDirectory;
    const copying = { engine, project: this.name, cluster: this.#cluster, share, store, signal, notify };
    let config = withCopyImages(await withCopiedBindMounts(own, copying), this.name, builds);
    const compose = (args: readonly string[], onLine?: (line: string) => void) =>
      this.#compose(call, config, args, signal, onLine);
    const up = builds.length === 0 ? ['up'] : ['up', '--no-build'];
    if (builds.length > 0) {
      notify(`building ${builds.map(({ service }) => service).join(', ')}`);
      await buildImages({ engine, file: this.file, builds, compose });
    }
    if (reconfigure !== undefined) {
      await compose([...up, '--no-start']);
      config = await reconfigure(config);
    }
    await compose([...up, '--detach']).catch(async (error: Error) => {
      if (signal.aborted) throw error;
      // Compose's own error must not be lost if the engine cannot provide a log.
      const failed = await describeFailedServices(engine, this.name, error.message, plan).catch(() => []);
      throw failed.length === 0 ? error : new EnvironmentError([error.message, ...failed].join('\n'), { cause: error });
    });
  }

  /**
   * Compose gets its own process group, so that an abort also ends the plugins that it has started. It reads the
   * configuration from a pipe, which keeps any secrets off the disk.
   */
  async #compose(
    { program, arguments: first, directory, variables }: ComposeCall,
    config: Config,
    args: readonly string[],
    signal: AbortSignal,
    onLine: (line: string) => void = () => undefined,
  ): Promise<void> {
    signal.throwIfAborted();
    const flags = [...first.filter((flag) => !flag.startsWith('--file=')), '--file=-', `--project-name=${this.name}`];
    const child = spawn(program, [...flags, ...args], {
      cwd: directory,
      env: { ...process.env, ...variables },
      detached: true,
      stdio: 'pipe',
    });
    // If Compose exits without reading it, the exit code reports the failure.
    child.stdin.on('error', () => undefined).end(JSON.stringify(config));
    createInterface({ input: child.stdout }).on('line', onLine);
    const abort = (): void => void (child.pid !== undefined && send(-child.pid, 'SIGKILL'));
    let stderr = '';
    child.stderr.on('data', (chunk) => {
      stderr = `${stderr}${chunk}`.slice(-maxErrorLength);
    });
    signal.addEventListener('abort', abort);
    if (child.pid !== undefined) this.file.update({ up: identify(child.pid) });
    const [code] = await once(child, 'close').finally(() => signal.removeEventListener('abort', abort));
    if (signal.aborted) throw new EnvironmentError('interrupted while the nodes were starting');
    this.file.update({ up: undefined });
    if (code !== 0) throw new EnvironmentError(`Compose could not start the project: ${composeError(stderr)}`);
  }

  async release(): Promise<void> {
    try {
      await release(this.#engine, this.file.path, this.file.state);
    } finally {
      if (this.isWatched) await Promise.all([once(this.#watchdog, 'exit'), this.#watchdog.kill('SIGKILL')]);
    }
  }
}

/** The id of a node's container. */
export async function containerOf(engine: Docker, project: string, { service, replica }: ComposeNode): Promise<string> {
  const wanted = { project, service, replica, oneOff: 'False' };
  const label = Object.entries(wanted).map(([key, value]) => `${composeLabels[key as keyof typeof wanted]}=${value}`);
  const found = await engine.listContainers({ all: true, filters: { label } });
  if (found.length === 1) return found[0]!.Id;
  throw new EnvironmentError(
    `expected one container for replica ${replica} of the service '${service}' in the Compose project '${project}', found ${found.length}`,
  );
}

function isJoinedIn(path: string, project: string): boolean {
  try {
    const state = readState(path);
    return state?.project === project && state.engine === currentEngine() && isOwnerAlive(state.owner);
  } catch {
    return false; // `faultline clean` reports such files
  }
}
