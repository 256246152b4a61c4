/** Lets any number of tasks run concurrently, or one observer while none of them runs. */
export class IdleGate {
  readonly #running = new Set<Promise<unknown>>();
  #closed: Promise<unknown> | undefined;

  async pass<T>(task: () => Promise<T>): Promise<T> {
    while (this.#closed !== undefined) await this.#closed;
    const running = task();
    this.#running.add(running);
    return running.finally(() => this.#running.delete(running));
  }

  /** Holds back new tasks, and waits for the running ones. Calls must not overlap. */
  whileIdle<T>(observe: () => Promise<T>): Promise<T> {
    const observed = Promise.allSettled(this.#running).then(observe);
    this.#closed = Promise.allSettled([observed]).then(() => {
      this.#closed = undefined;
    });
    return observed;
  }
}
