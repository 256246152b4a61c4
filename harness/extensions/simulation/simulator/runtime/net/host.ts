import type { Random } from '../../../../../support/random.ts';
import { currentProcess } from '../current.ts';
import { callingLine, Refusal } from '../refusal.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import type { PortTable } from './port-table.ts';

export interface SegmentFrom<Sender> {
  /** `window` reports that the program has read another `windowStepBytes`. */
  readonly kind: 'syn' | 'accept' | 'data' | 'window' | 'fin' | 'reset';
  readonly from: Sender;
  readonly bytes: Buffer | undefined;
  /** Replaces the length of `bytes`, if that differs between runs. */
  readonly nominalBytes?: number;
  /** Assigned when the segment leaves. */
  sequence: number;
}

type Segment = SegmentFrom<unknown>;

/** What a host needs of its network. */
interface Network {
  readonly ports: PortTable;
  transmit(segment: Segment): void;
  abort(refusal: Refusal): void;
  expectListener(host: Host, port: number, refusal: Refusal): void;
}

const hosts = new WeakMap<SimulatedProcess, Host>();

/** Undefined outside a simulation. */
export function currentHost(): Host | undefined {
  const process = currentProcess();
  return process && (hosts.get(process) ?? process.refuse('uses the network in a simulation that has none'));
}

/** The kernel's side of one process: its open sockets, and the segments that it has yet to send. */
export class Host {
  readonly process: SimulatedProcess;
  readonly network: Network;
  readonly random: Random;
  readonly open = new Set<{ release(): void }>();
  /** The line of the last `fetch` that may be refused. When it connects, the caller is no longer on the stack. */
  fetchCaller: string | undefined;
  /** Sent during synchronous work that, in virtual time, has not ended yet. */
  #delayed: Segment[] = [];

  constructor(process: SimulatedProcess, network: Network) {
    this.process = process;
    this.network = network;
    this.random = process.random('tcp');
    hosts.set(process, this);
    process.onExit(() => this.#onExit());
  }

  send(segment: Segment): void {
    const { loop, simulation } = this.process;
    const { blockedMs } = loop;
    if (this.#delayed.length === 0 && (blockedMs === 0 || !this.process.isAlive)) {
      this.network.transmit(segment);
      return;
    }
    this.#delayed.push(segment);
    simulation.after(blockedMs, this.#sendDelayed);
  }

  refusal(what: string, advice?: string): Refusal {
    return new Refusal(this.process.name, what, callingLine() ?? this.fetchCaller, advice);
  }

  /** Like `process.refuse`, but also finds the caller of `fetch`. */
  refuse(what: string, advice?: string): never {
    const refusal = this.refusal(what, advice);
    if (this.process.isAlive) this.network.abort(refusal);
    throw refusal;
  }

  readonly #sendDelayed = (): void => {
    const segment = this.#delayed.shift();
    if (segment !== undefined) this.network.transmit(segment);
  };

  #onExit(): void {
    // A process that exits by itself has finished its synchronous work. One that is killed never got to these writes.
    if (!this.process.exitStatus!.startsWith('exit code'))
      for (const segment of this.#delayed.splice(0))
        if (segment.kind === 'fin' || segment.kind === 'reset') this.network.transmit(segment);
    for (const socket of this.open) socket.release();
  }
}
