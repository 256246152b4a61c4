import { resolve } from 'node:path';
import type { IsolationName } from '../../checkers/transactions/isolation.ts';
import type { DefinedSystem } from '../../system-under-test/define/defined-system.ts';
import { activateConfig, registerSystem, selectSystem } from '../config/in-use.ts';
import type { LoadApi } from '../config/load.ts';
import { findEnvironment } from '../environments/catalogue.ts';
import { describeRun } from '../run/companions/describe.ts';
import { defaultEnvironmentFor, defaults, defaultsFor, plan, type RunRequest } from '../run/plan.ts';
import { runAndStore } from '../run/stored-run.ts';
import { overallResult, summarise } from '../store/run-summary.ts';
import { EnvironmentError, UsageError } from '../support/errors.ts';
import { freshSeed, requireWritable } from '../support/host.ts';
import { asList, type OneOrMore } from '../support/one-or-more.ts';

/** Options of `run`. They match the flags of `faultline run`. */
export interface RunOptions {
  /** The system to test: the result of `defineSystem`, or a system name. */
  readonly system: DefinedSystem | string;
  /** The workload: a name, several as in `'set+bank'`, or the path of a module. Required unless the system has `requests`. */
  readonly workload?: string;
  /** Faults to inject, as in `'partition'`, `['kill', 'pause:one']` or `'all'`. Default: none. */
  readonly nemesis?: OneOrMore<string>;
  /** Number of nodes. Default: 5. */
  readonly nodes?: number;
  /** Number of clients: `10`, or `'2n'` for two per node. Default: `'2n'`, 3 for locks on a single node, or 10 for `requests`. */
  readonly concurrency?: number | string;
  /** Total operations per second across all clients. Default: 500, or 100 for `requests`. */
  readonly rate?: number;
  /** How long clients issue operations. Default: `'20s'`. */
  readonly timeLimit?: string;
  /** How long a client waits for a response, as in `'5s'`. Default: set by the system or the workload. */
  readonly requestTimeout?: string;
  /** How soon healthy nodes must serve and a healed node must catch up, as in `'10s'`. Default: set by the system. */
  readonly progressWithin?: string;
  /** Runs the nodes' clocks this many times as fast, so that their timeouts expire sooner. Default: 1. */
  readonly speed?: number;
  /** Seed for all random choices. Default: a random seed. */
  readonly seed?: number;
  /** Where the nodes run. Default: `'local'`, or `'docker'` for a system with an image. */
  readonly environment?: 'local' | 'docker' | 'compose' | 'ssh' | 'external' | 'simulated';
  /** How local nodes reach each other. Default: `'namespaces'` for two or more nodes, where the machine allows them. */
  readonly network?: 'namespaces' | 'proxies' | 'direct';
  /** The isolation level to check. Default: the level that the system declares, or `'strict-serializable'`. */
  readonly isolation?: IsolationName;
  /** Bugs to plant in the system. */
  readonly bugs?: readonly string[];
  /** Values for the system's options. */
  readonly options?: Readonly<Record<string, string | number>>;
  /** The directory of stored runs. Default: `'store'`. */
  readonly store?: string;
  /** The config file. Default: `faultline.config.ts` in the working directory, if present. */
  readonly config?: string;
  /** Stops the run when aborted. The history recorded so far is still checked. */
  readonly signal?: AbortSignal;
}

/** The result of a run, as printed by `faultline run --json`. */
export interface RunResult {
  /** The run's directory. */
  readonly dir: string;
  /** The run's HTML report. */
  readonly report: string;
  /** The verdict. `undecided` means that the run proves neither a violation nor a pass. */
  readonly verdict: 'pass' | 'violation' | 'undecided';
  /** The reason for the verdict, in one line. */
  readonly why: string;
  /** The name of the system. */
  readonly system: string;
  /** The name of the workload. */
  readonly workload: string;
  /** The injected faults. */
  readonly nemesis: string;
  /** The seed, which reproduces the run's random choices. */
  readonly seed: number;
  /** For transactional workloads: the isolation level that was checked, and the strongest levels that held. */
  readonly isolation?: { readonly checked: string; readonly strongest: readonly string[] };
  /** Operations per second. */
  readonly opsPerSecond: number;
  /** The human-readable result, as printed by `faultline run`. */
  readonly explanation: string;
}

/**
 * Performs one run, like `faultline run`.
 * @throws Error if the options are invalid or an infrastructure error prevents a verdict
 */
export async function run(runOptions: RunOptions, loadApi: LoadApi): Promise<RunResult> {
  const { system, seed = freshSeed() } = runOptions;
  const { store = 'store', signal = new AbortController().signal } = runOptions;
  await findEnvironment(runOptions.environment)?.patchNode?.(typeof system === 'string' ? system : undefined);
  await activateConfig(runOptions.config, loadApi);
  const settings = settingsOf(runOptions);
  const { environment = defaultEnvironmentFor(settings.system) } = runOptions;
  const { workload, ...chosen } = { ...defaults, ...defaultsFor(settings.system, settings.workload), ...settings };
  if (workload === undefined) throw new UsageError("missing workload: name one, or give the system 'requests'");
  const work = {
    plan: plan({ ...chosen, workload, environment, seed }),
    store: resolve(store),
    signal,
    quiet: true,
  };
  if (
    work.plan.workload.clients === 'processes' &&
    work.plan.reference.config === undefined &&
    typeof system !== 'string'
  )
    throw new UsageError(
      `workload '${work.plan.workload.name}': its clients run in separate processes, which load the system from the config file: list '${system.name}' in faultline.config.ts`,
    );
  requireWritable(work.store);
  const done = await runAndStore(work);
  const result = overallResult(summarise(done));
  if (result.infrastructureError !== undefined && result.verdict !== 'violation')
    throw new EnvironmentError(result.infrastructureError);
  return { ...result, explanation: describeRun(done) };
}

/** The options that `run` and `simulate` share, without defaults. Registers a system that is given as an object. */
export function settingsOf(
  given: Pick<RunOptions, 'system'> & Partial<RunOptions>,
): Partial<RunRequest> & Pick<RunRequest, 'system' | 'bugs' | 'options'> {
  const { system, workload, nemesis, nodes, concurrency, rate, timeLimit, isolation, bugs = [], options = {} } = given;
  const optional = {
    workload,
    nodes,
    rate,
    timeLimit,
    isolation,
    nemesis: nemesis === undefined ? undefined : asList(nemesis).join(',') || defaults.nemesis,
    concurrency: concurrency?.toString(),
    requestTimeout: given.requestTimeout,
    progressWithin: given.progressWithin,
    speed: given.speed,
    network: given.network,
  };
  return {
    ...Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== undefined)),
    system: typeof system === 'string' ? selectSystem(system) : registerSystem(system),
    bugs,
    options: Object.fromEntries(Object.entries(options).map(([name, value]) => [name, String(value)])),
  };
}
