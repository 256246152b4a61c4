import type { Clock, Network, NodeId } from '../../contract/world.ts';
import type { BalancerRules, CallResult } from './rules.ts';

type Message =
  | { readonly connection: number; readonly call: string }
  | { readonly connection: number; readonly answered: string; readonly ending: CallResult };

interface PendingCall {
  readonly call: string;
  readonly settle: (response: BackendResponse) => void;
}

export interface BackendResponse {
  /** The call that the backend responded to. */
  readonly call: string;
  readonly ending: CallResult;
}

export interface ConnectionsParts {
  readonly id: NodeId;
  readonly clock: Clock;
  readonly network: Network;
  readonly rules: BalancerRules;
  /** Timeout for a backend's response. */
  readonly backendTimeoutMs: number;
  /** Passes a call to this node's backend. */
  readonly serve: (call: string, respond: (ending: CallResult) => void) => void;
}

/** Numbered connections to all backends. Each carries one call at a time and is then reused. */
export class Connections {
  readonly #parts: ConnectionsParts;
  readonly #waiting = new Map<string, PendingCall>();
  #stopped = false;

  constructor(parts: ConnectionsParts) {
    this.#parts = parts;
    parts.network.receive((from, message) => this.#receive(from, message as Message));
  }

  /** Sends the call once, without retries. */
  request(backend: NodeId, call: string): Promise<BackendResponse> {
    const { clock, backendTimeoutMs } = this.#parts;
    let connection = 0;
    while (this.#waiting.has(`${backend} ${connection}`)) connection++;
    const name = `${backend} ${connection}`;
    return new Promise((resolve) => {
      const settle = (response: BackendResponse): void => {
        timer.cancel();
        this.#waiting.delete(name);
        resolve(response);
      };
      const timer = clock.after(backendTimeoutMs, () => settle({ call, ending: undefined }));
      this.#waiting.set(name, { call, settle });
      this.#send(backend, { connection, call });
    });
  }

  stop(): void {
    this.#stopped = true;
  }

  #send(to: NodeId, message: Message): void {
    const { id, network } = this.#parts;
    if (this.#stopped) return;
    if (to === id) this.#receive(to, message);
    else network.send(to, message);
  }

  #receive(from: NodeId, message: Message): void {
    if (this.#stopped) return;
    const { connection } = message;
    if ('call' in message) {
      const { call } = message;
      this.#parts.serve(call, (ending) => this.#send(from, { connection, answered: call, ending }));
      return;
    }
    const waiting = this.#waiting.get(`${from} ${connection}`);
    const { answered, ending } = message;
    if (waiting !== undefined && this.#parts.rules.isAnswerTo(answered, waiting.call))
      waiting.settle({ call: answered, ending });
  }
}
