/** The fallback where no hook reports whether work has ended. All of its waits follow from the system's `silence`. */
export interface Silence {
  /** For work of which nothing is known. */
  readonly fullMs: number;
  /** For work whose end will also show in other ways, such as the state of a job in its queue. */
  readonly briefMs: number;
  /** After a response, once the hook or the earlier executions suggest that nothing follows. */
  readonly graceMs: number;
}

export function silenceOf(fullMs = 1500): Silence {
  return { fullMs, briefMs: fullMs / 5, graceMs: fullMs / 15 };
}

/** For the sockets and the event loops to pass on what has already been sent. */
export const settleMs = 10;
