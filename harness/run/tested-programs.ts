import type { System } from '../../system-under-test/contract/system.ts';
import { mockRoles } from '../../system-under-test/contract/topology.ts';
import type { Notify } from '../cluster/descriptor.ts';
import { nodeProgram, otherPrograms } from '../config/programs/commands.ts';
import { differingPrograms, fingerprintOf, type StartedProgram } from '../config/programs/fingerprint.ts';
import { environmentNamed } from '../environments/catalogue.ts';
import { outsideSimulation } from '../simulator/runtime/current.ts';
import type { Tested } from '../store/run-record.ts';
import type { RunPlan } from './plan.ts';

/** Fingerprints the programs of one run, each before it is first started. No start function is called an extra time. */
export class TestedPrograms {
  /** The run must use this plan, whose systems report their commands. */
  readonly plan: RunPlan;
  readonly #notify: Notify;
  readonly #started: { readonly commands: readonly StartedProgram[]; readonly programs: readonly Tested[] }[] = [];
  readonly #changed: Tested[] = [];
  readonly warnings: string[] = [];

  private constructor(plan: RunPlan, notify: Notify) {
    const { system, upgraded } = plan;
    const isInContainer = environmentNamed(plan.environment).nodes === 'containers';
    this.#notify = notify;
    this.plan = {
      ...plan,
      system: this.#observed(system, isInContainer),
      ...(upgraded && { upgraded: { ...upgraded, system: this.#observed(upgraded.system, isInContainer) } }),
    };
  }

  static async of(plan: RunPlan, notify: Notify): Promise<TestedPrograms> {
    const tested = new TestedPrograms(plan, notify);
    // The run itself reports a command that cannot be evaluated.
    tested.#add(await otherPrograms(plan.system).catch(() => []));
    return tested;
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

  #observed(system: System, isInContainer: boolean): System {
    const { processes } = system;
    // The version of faultline identifies a reference system, and the environment identifies an image.
    if (processes === undefined || (system.simulation ?? processes.image) !== undefined) return system;
    // A mock is part of faultline, so it is skipped too.
    const seen = new Set(mockRoles(system.topology).flatMap(({ nodes }) => nodes));
    const command: typeof processes.command = (launch) => {
      const pending = processes.command(launch);
      if (seen.has(launch.id)) return pending;
      seen.add(launch.id);
      // The caller gets the original promise, because another one would reorder the events of a simulation.
      Promise.resolve(pending).then(
        (given) => outsideSimulation(() => this.#add([nodeProgram(given, processes, launch, isInContainer)])),
        () => undefined,
      );
      return pending;
    };
    return { ...system, processes: { ...processes, command } };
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
