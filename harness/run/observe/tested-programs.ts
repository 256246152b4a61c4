import { nodeProgram, otherPrograms } from '../../config/programs/commands.ts';
import { differingPrograms, fingerprintOf, type StartedProgram } from '../../config/programs/fingerprint.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import type { Notify } from '../../environments/cluster/descriptor.ts';
import type { Environment } from '../../environments/cluster/environment.ts';
import type { Tested } from '../../store/run-record.ts';
import type { RunPlan } from '../plan.ts';
import { type ObservedCommand, observingCommands } from './observed-commands.ts';

/** Fingerprints the programs of one run, each before it is first started. */
export class TestedPrograms {
  readonly #plan: RunPlan;
  readonly #notify: Notify;
  readonly #started: { readonly commands: readonly StartedProgram[]; readonly programs: readonly Tested[] }[] = [];
  readonly #seen = new Set<string>();
  readonly #changed: Tested[] = [];
  readonly warnings: string[] = [];

  private constructor(plan: RunPlan, notify: Notify) {
    this.#notify = notify;
    this.#plan = plan;
  }

  static async of(plan: RunPlan, notify: Notify): Promise<TestedPrograms> {
    const tested = new TestedPrograms(plan, notify);
    // The run itself reports a command that cannot be evaluated.
    tested.#add(await otherPrograms(plan.system).catch(() => []));
    return tested;
  }

  /** The run must use this plan, whose systems report their commands. */
  planIn({ outside = (work) => work() }: Environment): RunPlan {
    return observingCommands(this.#plan, (observed) => outside(() => this.#onCommand(observed)));
  }

  get list(): Tested[] {
    const all = [...this.#started.flatMap(({ programs }) => programs), ...this.#changed];
    return [...new Map(all.map(({ name, digest }) => [`${name} ${digest}`, { name, digest }])).values()];
  }

  /** A node that was restarted may have run the new version, so the list gets that too. */
  checkAtEnd(): void {
    const names = new Set<string>();
    for (const { commands, programs } of this.#started) {
      const current = this.#programsOf(commands);
      for (const name of differingPrograms(programs, current)) {
        names.add(name);
        const digest = current.find((program) => program.name === name)?.digest ?? 'missing';
        this.#changed.push({ name: `${name}, changed during the run`, digest });
      }
    }
    if (names.size > 0)
      this.#warn(`${[...names].join(', ')} changed during the run, so the verdict may be about either version`);
  }

  #onCommand({ command, launch, system, processes, isUpgraded }: ObservedCommand): void {
    const key = `${launch.id} ${isUpgraded}`;
    // The version of faultline identifies a reference system, and the environment identifies an image.
    if (this.#seen.has(key) || (system.simulation ?? processes.image) !== undefined) return;
    this.#seen.add(key);
    this.#add([
      nodeProgram(command, processes, launch, environmentNamed(this.#plan.environment).nodes === 'containers'),
    ]);
  }

  #warn(message: string): void {
    if (this.warnings.includes(message)) return;
    this.warnings.push(message);
    this.#notify(`warning: ${message}`);
  }

  #add(commands: readonly StartedProgram[]): void {
    this.#started.push({ commands, programs: this.#programsOf(commands) });
  }

  #programsOf(commands: readonly StartedProgram[]): readonly Tested[] {
    try {
      return fingerprintOf(commands).programs;
    } catch (error) {
      this.#warn(`cannot identify the tested programs: ${(error as Error).message}`);
      return [];
    }
  }
}
