/** Models a process that can be paused: while it is stopped, its callbacks are queued in order. */
export class PauseGate {
  #stopped = false;
  #closed = false;
  #waiting: (() => void)[] = [];

  static closed(): PauseGate {
    const gate = new PauseGate();
    gate.close();
    return gate;
  }

  get stopped(): boolean {
    return this.#stopped;
  }

  get closed(): boolean {
    return this.#closed;
  }

  stop(): void {
    this.#stopped = true;
  }

  resume(): void {
    this.#stopped = false;
    while (!this.#stopped) {
      const next = this.#waiting.shift();
      if (next === undefined) return;
      next();
    }
  }

  /** Discards queued and future callbacks. */
  close(): void {
    this.#closed = true;
    this.#waiting = [];
  }

  /** Runs the callback now, or after the queued ones once the gate is resumed. */
  pass(run: () => void): void {
    if (this.#closed) return;
    if (this.#stopped || this.#waiting.length > 0) this.#waiting.push(run);
    else run();
  }
}
