import type { SimulatedProcess } from '../simulated-process.ts';

/** Whether a handle keeps its process alive. */
export class Reference {
  readonly #owner: SimulatedProcess;
  #isHeld = false;
  #isClosed = false;

  constructor(owner: SimulatedProcess) {
    this.#owner = owner;
  }

  set(isHeld: boolean): void {
    if (this.#isClosed || isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    if (isHeld) this.#owner.loop.ref();
    else this.#owner.loop.unref();
  }

  close(): void {
    this.set(false);
    this.#isClosed = true;
  }
}
