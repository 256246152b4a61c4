import { markPublic } from '../../../config/known-secrets.ts';
import { LogCapture } from '../../../environments/cluster/log-capture.ts';
import { Redactor } from '../../../run/recording/redactor.ts';
import type { RaceVerdict } from '../../../store/race-record.ts';
import { defined } from '../../../support/defined.ts';
import { Testbed } from './application/testbed.ts';
import type { Part } from './derive/choose/parts.ts';
import { DerivedRaces } from './derive/derived-races.ts';
import type { DerivationOptions } from './derive/record/source.ts';
import { readAuditProgress } from './derive/report/audit-progress.ts';
import type { RacePlan } from './plan.ts';
import { Scope } from './scope/scope.ts';
import { WrittenFiles } from './scope/written-files.ts';
import { decide } from './search/decide.ts';

export interface SessionOptions {
  readonly store: string;
  /** Receives the logs. */
  readonly directory: string;
  readonly signal: AbortSignal;
  onProgress?(text: string): void;
  /** Reports the findings of a recording before its summary is known. */
  onFinding?(result: RaceVerdict): void;
}

/** A listed race, or a part of the plan's recording. Default: the whole recording. */
export interface Selection {
  readonly race?: string | undefined;
  readonly part?: Part | undefined;
}

/** One copy of the application and its databases. It starts for its first race, and decides one race at a time. */
export class RaceSession {
  readonly #plan: RacePlan;
  readonly #options: DerivationOptions & SessionOptions;
  readonly #scope: Scope;
  readonly #redactor: Redactor;
  readonly #logs: LogCapture;
  #started: Promise<void> | undefined;

  constructor(plan: RacePlan, options: SessionOptions) {
    const { settings, cluster, audit } = plan;
    const { store, directory, signal, onProgress = () => undefined } = options;
    const where = { environment: settings.environment, runDirectory: directory, storeDirectory: store };
    const names = [...cluster.nodes, ...plan.tasks.map(({ race }) => race.name)];
    markPublic([directory, ...names]);
    this.#redactor = new Redactor(cluster.system, cluster.options, names);
    this.#logs = new LogCapture(directory, this.#redactor).follow();
    const written = new WrittenFiles(this.#redactor.observed(cluster.system), store, audit?.source.kind === 'command');
    const { system } = written;
    const testbed = new Testbed({ ...cluster, ...where, system, bugs: [], seed: 0, clientProcesses: 0 }, signal);
    // It also hides the variables of a race.
    this.#redactor.system = testbed.variables.addTo(system);
    this.#plan = plan;
    this.#options = { ...options, testbed, settings, onProgress, launches: written.launches };
    this.#scope = new Scope(testbed, written);
  }

  /** @throws EnvironmentError if the system does not start */
  async decide(selection: Selection): Promise<RaceVerdict[]> {
    try {
      return this.#redactor.data(await this.#decide(selection), 'message');
    } catch (error) {
      if (error instanceof Error) error.message = this.#redactor.data({ text: error.message }, 'message').text;
      throw error;
    }
  }

  async #decide({ race, part }: Selection): Promise<RaceVerdict[]> {
    const { tasks, audit, cluster, settings } = this.#plan;
    this.#started ??= this.#start();
    await this.#started;
    if (audit === undefined) {
      const task = defined(
        tasks.find((one) => one.race.name === race),
        'the session has a task for this race',
      );
      const { result } = await decide(task, this.#options);
      return [await this.#scope.addTo(result, task.race.redactor)];
    }
    const progress = await readAuditProgress(this.#options.store, { name: cluster.system.name, settings });
    const found: RaceVerdict[] = [];
    const summary = await new DerivedRaces(audit, this.#options, (result) => {
      found.push(result);
      this.#options.onFinding?.(this.#redactor.data(result, 'message'));
    }).run(part, progress);
    return [...found, await this.#scope.addTo(summary, audit.client.redactor)];
  }

  /** Resolves to the environment's notes. */
  async stop(): Promise<readonly string[]> {
    using _ = this.#logs;
    return (await this.#options.testbed.stop()).map((note) => this.#redactor.text(note, 'message'));
  }

  async #start(): Promise<void> {
    const { testbed, signal, onProgress } = this.#options;
    onProgress(`starting ${this.#plan.cluster.system.name}`);
    // After an interrupt, every race is undecided.
    await testbed.start().catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(error)));
  }
}
