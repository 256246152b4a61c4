import type { Value } from '../../../checkers/history/operation.ts';
import type { Random } from '../../checkers/linearizability/random.ts';

export interface Invocation {
  readonly f: string;
  readonly value: Value;
}

/** The fields of an `ok` event: `value` (if the call returns one) and `result`. */
export interface Completion {
  readonly value?: Value;
  readonly result?: Value;
}

/** A correct object that clients share. */
export interface SharedObject {
  ask(process: number): Invocation;
  /** Applies the call. */
  apply(asked: Invocation, process: number): Completion;
  /** A wrong result for an applied call, or `undefined` if this kind of call has none. */
  lie(asked: Invocation, answer: Completion): Completion | undefined;
}

export interface Mix {
  readonly read: number;
  readonly write: number;
  readonly cas: number;
}

/** A cell with reads, writes and compare-and-sets; every value is written once, or values come from a small domain. */
export class Cell implements SharedObject {
  private held: Value = null;
  private written = 0;
  private readonly random: Random;
  private readonly mix: Mix;
  private readonly domain: number | undefined;

  constructor(random: Random, mix: Mix, domain?: number) {
    this.random = random;
    this.mix = mix;
    this.domain = domain;
  }

  ask(): Invocation {
    const dice = this.random.fraction();
    if (dice < this.mix.read) return { f: 'read', value: null };
    if (dice < this.mix.read + this.mix.write) return { f: 'write', value: this.next() };
    const from = this.domain === undefined || this.random.chance(0.5) ? this.held : this.random.below(this.domain);
    return { f: 'cas', value: [from, this.next()] };
  }

  apply({ f, value }: Invocation): Completion {
    if (f === 'read') return { value: this.held };
    if (f === 'write') {
      this.held = value;
      return { value };
    }
    const [from, to] = value as readonly [Value, Value];
    const result = this.held === from;
    if (result) this.held = to;
    return { value, result };
  }

  /** With unique values, returns one that was overwritten long ago. With a small domain, returns the next value. */
  lie({ f }: Invocation, { value }: Completion): Completion | undefined {
    if (f !== 'read' || typeof value !== 'number') return undefined;
    return { value: this.domain === undefined ? Math.max(0, value - 500) : (value + 1) % this.domain };
  }

  private next(): number {
    return this.domain === undefined ? this.written++ : this.random.below(this.domain);
  }
}

/** A queue, first in first out. */
export class Queue implements SharedObject {
  private readonly waiting: number[] = [];
  private head = 0;
  private enqueued = 0;
  private readonly random: Random;

  constructor(random: Random) {
    this.random = random;
  }

  ask(): Invocation {
    return this.random.chance(0.5) ? { f: 'enqueue', value: this.enqueued++ } : { f: 'dequeue', value: null };
  }

  apply({ f, value }: Invocation): Completion {
    if (f === 'enqueue') {
      this.waiting.push(value as number);
      return { value };
    }
    return { value: this.head < this.waiting.length ? this.waiting[this.head++]! : null };
  }

  lie({ f }: Invocation, { value }: Completion): Completion | undefined {
    return f === 'dequeue' && value !== null ? { value: Math.max(0, (value as number) - 500) } : undefined;
  }
}

/** A counter. An add returns the new total. */
export class Counter implements SharedObject {
  private total = 0;
  private readonly random: Random;

  constructor(random: Random) {
    this.random = random;
  }

  ask(): Invocation {
    return this.random.chance(0.5) ? { f: 'add', value: 1 + this.random.below(3) } : { f: 'read', value: null };
  }

  apply({ f, value }: Invocation): Completion {
    if (f === 'read') return { value: this.total };
    this.total += value as number;
    return { value, result: this.total };
  }

  lie({ f }: Invocation, { value }: Completion): Completion | undefined {
    return f === 'read' ? { value: Math.max(0, (value as number) - 500) } : undefined;
  }
}

/** A growing set, read as a whole. */
export class GrowingSet implements SharedObject {
  private readonly elements: number[] = [];
  private added = 0;
  private readonly random: Random;
  private readonly readShare: number;

  constructor(random: Random, readShare: number) {
    this.random = random;
    this.readShare = readShare;
  }

  ask(): Invocation {
    return this.random.chance(this.readShare) ? { f: 'read', value: null } : { f: 'add', value: this.added++ };
  }

  apply({ f, value }: Invocation): Completion {
    if (f === 'read') return { value: [...this.elements] };
    this.elements.push(value as number);
    return { value };
  }

  lie({ f }: Invocation, { value }: Completion): Completion | undefined {
    const list = value as readonly Value[];
    return f === 'read' && list.length > 0 ? { value: list.slice(1) } : undefined;
  }
}
