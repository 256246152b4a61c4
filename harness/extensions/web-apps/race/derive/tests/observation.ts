/** What a request of the tests saw and did in the databases. */

import { createHash } from 'node:crypto';
import type { WorkContext } from '../../attribution/work-context.ts';
import type { Step } from '../../traffic/step.ts';
import { changesOf, type LateWrites, writesOf } from '../replay/writes.ts';
import type { State } from './states.ts';

const maxLookups = 200;

export const digestOf = (shape: string): string => createHash('sha256').update(shape).digest('base64');

export class Observation {
  /** An error if the data could not be copied. */
  readonly state: State | Error;
  readonly isInProcess: boolean;
  readonly test: string | undefined;
  readonly changes = new Set<string>();
  /** Digests of the shapes of its writes and locks, which tell the branches of a route apart. */
  readonly branch = new Set<string>();
  /** The tables and keys. */
  readonly reads = new Set<string>();
  /** The words that it has looked up. In its path, they are data. */
  readonly lookups = new Set<string>();
  readonly lateWrites: LateWrites = { counts: new Map(), delayMs: 0, suspectedMs: 0 };
  /** What it had started and not finished at its response, such as a timer. Undefined if no hook follows it. */
  pending: readonly string[] | undefined;
  hasStatements = false;
  readonly #counts = new Map<string, number>();
  /** On the wall clock, as the hooks' timers are. */
  readonly #beganMs = Date.now();
  #answeredMs: number | undefined;

  constructor(state: State | Error, isInProcess: boolean, test?: string) {
    this.state = state;
    this.isInProcess = isInProcess;
    this.test = test;
  }

  onResponse(context: WorkContext | undefined): void {
    this.#answeredMs = performance.now();
    this.pending = context && [...new Set(context.running)].sort();
    for (const { dueMs = 0 } of context?.open.values() ?? [])
      this.lateWrites.suspectedMs = Math.max(this.lateWrites.suspectedMs, dueMs - this.#beganMs);
  }

  /** No hook has seen the write, so it may be the test's own, or the request's. */
  onFollowingWrite(): void {
    if (this.#answeredMs !== undefined) this.lateWrites.suspectedMs ||= performance.now() - this.#answeredMs;
  }

  add(step: Step): void {
    const { kind, shape, access, exchange } = step;
    if (kind === 'none' || kind === 'session' || exchange.connection.protocol === 'http') return;
    this.hasStatements = true;
    for (const one of changesOf(step)) this.changes.add(one);
    for (const write of writesOf(step)) this.#count(write);
    if ((kind === 'write' || kind === 'lock') && exchange.connection.protocol !== 'redis')
      this.branch.add(digestOf(shape));
    if (kind !== 'read' && kind !== 'lock') return;
    for (const name of access.reads) this.reads.add(name);
    if (this.lookups.size >= maxLookups) return;
    const compared = step.sql.flatMap(({ literals }) => literals.filter(({ before }) => before === '='));
    const parameters = exchange.statements.flatMap((statement) => statement.parameters);
    for (const value of [...parameters, ...compared.map((literal) => literal.value)])
      if (typeof value === 'string' && /^\D{1,60}$/.test(value)) this.lookups.add(value);
  }

  #count(write: string): void {
    const count = (this.#counts.get(write) ?? 0) + 1;
    this.#counts.set(write, count);
    if (this.#answeredMs === undefined) return;
    this.lateWrites.counts.set(write, count);
    this.lateWrites.delayMs = performance.now() - this.#answeredMs;
  }
}
