import { environmentNamed, readyTimeoutMs } from '../../environments/catalogue.ts';
import type { ClusterPlan, Environment, RunningCluster } from '../../environments/cluster/environment.ts';
import { explainFailedStart } from './failed-start.ts';
import { untilReady, untilRecovered, type WaitOptions, type WaitResult } from './readiness.ts';

/** The startup that runs and races share once the nodes exist: waiting until they are ready. */
export class StartedSystem {
  readonly running: RunningCluster;
  readonly #wait: WaitOptions & Pick<ClusterPlan, 'system'>;
  readonly #environment: string;

  constructor(
    running: RunningCluster,
    { name, time }: Environment,
    { system, nodes }: Pick<ClusterPlan, 'system' | 'nodes'>,
    signal: AbortSignal,
  ) {
    this.running = running;
    this.#environment = name;
    this.#wait = { running, system, health: system.health, nodes, time, limitMs: readyTimeoutMs(system, name), signal };
  }

  /** If the nodes do not become ready, `missing` quotes a log and names the field that allows more time. */
  async untilReady(options: Partial<WaitOptions> = {}): Promise<WaitResult> {
    const { running, system, signal } = this.#wait;
    const result = await untilReady({ ...this.#wait, ...options });
    if (result.missing === undefined || signal.aborted || running.infrastructureError() !== undefined) return result;
    return { ...result, missing: await explainFailedStart(result, running, system, this.#environment) };
  }

  /** Like `untilReady`, without the advice for a first start. */
  untilRestarted(options: Partial<WaitOptions>): Promise<WaitResult> {
    return untilReady({ ...this.#wait, ...options });
  }

  /** Killed nodes must restart, so the default limit is the system's startup time. */
  untilRecovered(options: Partial<WaitOptions>, limitMs = this.#wait.limitMs): Promise<WaitResult> {
    return untilRecovered({ ...this.#wait, ...options, limitMs });
  }

  /** Doubts about what was tested. Complete once the nodes have stopped. */
  get notes(): string[] {
    const { running } = this;
    const isUnguarded =
      this.#wait.system.guard?.isEnabled &&
      !['processes', 'virtual'].includes(environmentNamed(this.#environment).nodes);
    return [
      ...(running.notes?.() ?? []),
      ...(running.assertions?.().notes ?? []),
      ...(isUnguarded ? [`'guard' has no effect in the ${this.#environment} environment`] : []),
    ];
  }
}
