import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { RecordedStatement } from '../../../diagnosis/statements.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { liveDirectoryOf, livePath } from '../../processes/live-registry.ts';
import { SupervisorHandle } from '../../processes/supervisor-handle.ts';
import { host } from '../local-addresses.ts';
import type { DataDirectories } from './data-directories.ts';

type Proxies = Pick<
  Parameters<typeof SupervisorHandle.start>[0],
  'links' | 'privateGates' | 'recorded' | 'probesEcho' | 'gates' | 'hosts'
>;

export interface RunSupervisorOptions {
  readonly plan: Pick<ClusterPlan, 'seed' | 'runDirectory' | 'storeDirectory'>;
  readonly clusterId: string;
  readonly data: Pick<DataDirectories, 'root' | 'isKept'>;
}

/** The process that hosts the proxies, and cleans up if the harness is killed. Parts get this before it has started. */
export class RunSupervisor {
  readonly #options: RunSupervisorOptions;
  readonly #livePath: string;
  #handle: SupervisorHandle | undefined;
  #statements: readonly RecordedStatement[] = [];

  constructor(options: RunSupervisorOptions) {
    this.#options = options;
    this.#livePath = livePath(liveDirectoryOf(options.plan.storeDirectory), options.clusterId);
  }

  async start(proxies: Proxies): Promise<void> {
    const { plan, clusterId, data } = this.#options;
    this.#handle = await SupervisorHandle.start(
      {
        cluster: clusterId,
        seed: plan.seed,
        host,
        ...proxies,
        livePath: this.#livePath,
        dataDirectory: data.isKept ? null : data.root,
        harnessPid: process.pid,
      },
      join(plan.runDirectory, 'keeper.log'),
    );
  }

  get handle(): SupervisorHandle {
    if (this.#handle === undefined) throw new Error("the run's supervisor has not started");
    return this.#handle;
  }

  hasRelayAt(port: number): boolean {
    return this.#handle?.hasRelayAt(port) ?? false;
  }

  /** Describes its exit, which is a failure unless the cluster is being stopped. */
  get exit(): string | undefined {
    const status = this.#handle?.exitStatus;
    if (status === undefined) return undefined;
    return `the run's supervisor, which hosts all links between nodes, terminated with ${status}`;
  }

  /** What its proxies recorded. Empty until `shutDown`. */
  get statements(): readonly RecordedStatement[] {
    return this.#statements;
  }

  async shutDown(nowNs: number): Promise<void> {
    this.#statements = (await this.#handle?.statements(nowNs)) ?? [];
    await this.#handle?.shutDown();
  }

  /** A supervisor that died early has not removed it. */
  removeRegistryEntry(): void {
    rmSync(this.#livePath, { force: true });
  }
}
