import type { HttpRequest } from '../../../../system-under-test/contract/http.ts';
import { failedReply, type Reply, type SendOptions, type Transport } from '../../../client/transport.ts';
import type { Simulation } from '../simulator/core/simulation.ts';
import type { PauseGate } from './pause-gate.ts';
import type { SimulatedNode } from './simulated-node.ts';

export interface SimulatedTransportContext {
  readonly simulation: Simulation;
  readonly node: (name: string) => SimulatedNode;
  /** Draws a one-way latency. */
  readonly latencyMs: () => number;
  /** Present if the client can be paused. */
  readonly gate?: PauseGate;
}

/** One client's transport. It has the same outcomes as a socket: refused, response, reset or timeout. */
export class SimulatedTransport implements Transport {
  readonly #context: SimulatedTransportContext;

  constructor(context: SimulatedTransportContext) {
    this.#context = context;
  }

  send(node: string, request: HttpRequest, { timeoutMs }: SendOptions): Promise<Reply> {
    return new Promise((resolve) => {
      this.#whenRunning(() => this.#dispatch(node, request, timeoutMs, resolve));
    });
  }

  /** Sleeps on behalf of the client. */
  pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.#after(ms, resolve));
  }

  async close(): Promise<void> {}

  #dispatch(name: string, request: HttpRequest, timeoutMs: number, resolve: (reply: Reply) => void): void {
    const { simulation, latencyMs, node } = this.#context;
    const timeout = simulation.after(timeoutMs, () =>
      this.#whenRunning(() => settle(failedReply('timeout', `no response within ${timeoutMs} ms`))),
    );
    const settle = (reply: Reply): void => {
      timeout.cancel();
      resolve(reply);
    };
    const respond = (reply: Reply): void => this.#after(latencyMs(), () => settle(reply));
    simulation.after(latencyMs(), () => {
      const target = node(name);
      if (target.state === 'gone') {
        respond(failedReply('refused', `${name} refuses connections`));
        return;
      }
      target.handleRequest(request, (response) => {
        if (response.kind === 'gone') respond(failedReply('reset', `${name} is gone`));
        else respond({ kind: 'response', status: response.status, body: response.body });
      });
    });
  }

  #after(delayMs: number, run: () => void): void {
    this.#context.simulation.after(delayMs, () => this.#whenRunning(run));
  }

  /** A paused client observes nothing until it is resumed. */
  #whenRunning(run: () => void): void {
    if (this.#context.gate === undefined) run();
    else this.#context.gate.pass(run);
  }
}
