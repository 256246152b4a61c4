/** What a request of the tests saw and did in the databases. */

import { createHash } from 'node:crypto';
import type { Step } from '../../traffic/step.ts';
import { changesOf } from '../writes.ts';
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
  hasStatements = false;

  constructor(state: State | Error, isInProcess: boolean, test?: string) {
    this.state = state;
    this.isInProcess = isInProcess;
    this.test = test;
  }

  add(step: Step): void {
    const { kind, shape, access, exchange } = step;
    if (kind === 'none' || kind === 'session' || exchange.connection.protocol === 'http') return;
    this.hasStatements = true;
    for (const one of changesOf(step)) this.changes.add(one);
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
}
