/**
 * Makes the system's `repair` the last part of a heal. Every action passes this gate, so faults, walks and replays get
 * the same repairs, although a schedule lists none.
 */

export interface Repairable {
  /** See `Recording.changeCount`. */
  changeCount(): number | undefined;
  /** Resolves to false if the repair is still due. */
  repair(): Promise<boolean>;
}

export class RepairGate {
  readonly #system: Repairable;
  readonly #calls = new Set<Promise<unknown>>();
  readonly #injections = new Set<Promise<unknown>>();
  #overlapping: Promise<unknown> | undefined;
  #repair: Promise<void> | undefined;
  #repairedCount: number | undefined = 0;
  #unrecordedFaults = 0;

  constructor(system: Repairable) {
    this.#system = system;
  }

  get isRepairing(): boolean {
    return this.#repair !== undefined;
  }

  /** Faults that overlap with a healed one must end first, or they could postpone its repair indefinitely. */
  async untilRepaired(): Promise<void> {
    await this.#overlapping;
    while (this.#repair !== undefined) await this.#repair;
  }

  /** Makes one call to the cluster. If that leaves no fault active, it resolves only after the repair. */
  async act<Result>(call: () => Promise<Result>): Promise<Result> {
    while (this.#repair !== undefined) await this.#repair;
    const mayHeal = this.#system.changeCount() === undefined;
    const result = call();
    const settled: Promise<unknown> = Promise.allSettled([result]).then(() => this.#calls.delete(settled));
    this.#calls.add(settled);
    // A heal closes the gate after the calls of the same step. Other changes, such as an upgrade, may meet a fault.
    await (mayHeal ? undefined : settled);
    await this.#repairIfDue();
    return result;
  }

  /** Runs one injection up to its heal. `isRecorded` is false if it may bypass the cluster. */
  async inject<Result>(injection: () => Promise<Result>, isRecorded: boolean): Promise<Result> {
    while (this.#repair !== undefined) await this.#repair;
    if (!isRecorded) this.#unrecordedFaults++;
    const result = injection().finally(() => {
      this.#overlapping = Promise.allSettled(this.#injections);
      this.#injections.delete(result);
      if (isRecorded) return undefined;
      this.#unrecordedFaults--;
      this.#repairedCount = undefined;
      return this.#repairIfDue();
    });
    this.#injections.add(result);
    return result;
  }

  get #isDue(): boolean {
    const count = this.#system.changeCount();
    return count !== undefined && count !== this.#repairedCount && this.#unrecordedFaults === 0;
  }

  #repairIfDue(): Promise<void> | undefined {
    if (!this.#isDue) return undefined;
    this.#repair ??= Promise.all(this.#calls)
      .then(async () => {
        // A start that has failed is recorded as a further fault.
        if (this.#isDue && (await this.#system.repair())) this.#repairedCount = this.#system.changeCount();
      })
      .finally(() => {
        this.#repair = undefined;
      });
    return this.#repair;
  }
}
