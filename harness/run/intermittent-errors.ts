/** Finds the nodes that keep returning errors between their successes, which no streak of failures shows. */

/** After this many successes in a row, a node works again. */
const cleanSuccesses = 30;
/** A node that recovers has one or two bursts of errors. */
const minBursts = 3;
const minErrors = 10;
const minErrorShare = 1 / 5;

interface Response {
  readonly atNs: number;
  readonly isError: boolean;
}

export class IntermittentErrors {
  /** For each node that does not work again yet: its responses from its first error on. */
  readonly #responses = new Map<string, Response[]>();

  record(node: string, isError: boolean, atNs: number): void {
    const responses = this.#responses.get(node) ?? (isError ? [] : undefined);
    if (responses === undefined) return;
    responses.push({ atNs, isError });
    const latest = responses.slice(-cleanSuccesses);
    if (latest.some((one) => one.isError)) this.#responses.set(node, responses);
    else this.#responses.delete(node);
  }

  worksAgain(node: string): boolean {
    return !this.#responses.has(node);
  }

  /** The nodes whose errors have returned several times since then. */
  relapsingSince(ns: number): string[] {
    return [...this.#responses.keys()].filter((node) => {
      const responses = this.#since(node, ns);
      return responses.filter(({ isError }, at) => isError && !responses[at - 1]?.isError).length >= minBursts;
    });
  }

  /** Whether enough of its responses since then were errors to doubt the run. */
  failsOftenSince(node: string, ns: number): boolean {
    const responses = this.#since(node, ns);
    const errors = responses.filter(({ isError }) => isError).length;
    return errors >= Math.max(minErrors, minErrorShare * responses.length);
  }

  #since(node: string, ns: number): Response[] {
    return (this.#responses.get(node) ?? []).filter(({ atNs }) => atNs >= ns);
  }
}
