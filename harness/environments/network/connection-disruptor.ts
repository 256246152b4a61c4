import type { Disruption, ReplyLoss } from '../../../nemesis/cluster.ts';

const resetIntervalMs = 500;
/** Keeps the history small under a high rate. */
const maxEvents = 200;

export interface DisruptableConnection {
  /** A reply was dropped, and the connection has been silent since. */
  readonly isHanging: boolean;
  reset(): void;
}

/** Drops replies on, and resets, the connections that were opened over one link. */
export class ConnectionDisruptor {
  readonly connections = new Set<DisruptableConnection>();
  readonly #random: () => number;
  /** The times of the drops and resets since `forget`, from `performance.now()`. */
  readonly #events: Record<Disruption['kind'], number[]> = { 'lost-reply': [], reset: [] };
  #loss: ReplyLoss | undefined;
  #onNextReply: (() => void) | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(random: () => number) {
    this.#random = random;
  }

  get isActive(): boolean {
    return (this.#loss ?? this.#timer) !== undefined;
  }

  start(disruption: Disruption): void {
    if (disruption.kind === 'lost-reply') {
      this.#loss = disruption;
      return;
    }
    const resetAll = (): void => {
      for (const connection of [...this.connections]) {
        this.#record('reset');
        connection.reset();
      }
    };
    resetAll();
    this.#timer ??= setInterval(resetAll, resetIntervalMs).unref();
  }

  /** Drops only the next reply, so that a retry gets through. Its connection hangs. */
  dropNextReply(onDrop: () => void): void {
    this.#onNextReply = onDrop;
  }

  /** A hanging connection has lost bytes, so it cannot continue and is reset. */
  stop(kind: Disruption['kind']): void {
    if (kind === 'reset') {
      clearInterval(this.#timer);
      this.#timer = undefined;
      return;
    }
    this.#loss = undefined;
    for (const connection of [...this.connections]) if (connection.isHanging) connection.reset();
  }

  /** Called at the first bytes of each reply. Returns what happens to the connection if the reply is to be dropped. */
  onReply(): ReplyLoss['outcome'] | undefined {
    const onDrop = this.#onNextReply;
    if (onDrop !== undefined) {
      this.#onNextReply = undefined;
      onDrop();
      return 'hang';
    }
    if (this.#loss === undefined || this.#random() >= this.#loss.share) return undefined;
    this.#record('lost-reply');
    return this.#loss.outcome;
  }

  /** How long ago each event of this kind happened, in milliseconds. */
  agesMs(kind: Disruption['kind']): number[] {
    const nowMs = performance.now();
    return this.#events[kind].map((atMs) => nowMs - atMs);
  }

  forget(kind: Disruption['kind']): void {
    this.#events[kind] = [];
  }

  #record(kind: Disruption['kind']): void {
    if (this.#events[kind].length < maxEvents) this.#events[kind].push(performance.now());
  }
}
