/** What a request of the tests saw and did in the databases. */

import { createHash } from 'node:crypto';
import type { Step } from '../../traffic/step.ts';
import type { State } from './states.ts';

const change =
  /\b(insert|replace|(?<!(?:for|do|key) )update|delete)(?: ignore| into| from| only)* (?:\S+\.)?["`]?(\w+)/gi;
const maxChangeLength = 60;
const maxLookups = 200;

/** As in `update cards`. Columns are left out, because an ORM sends only those that differ. */
export function changesIn(shape: string): string[] {
  const changes = Array.from(shape.matchAll(change), ([, verb, table]) => `${verb!.toLowerCase()} ${table}`);
  // A Redis command with the prefix of its key, or a call of a function.
  return changes.length > 0 ? changes : [shape.slice(0, maxChangeLength).replace(/(?<=:).*/, '*')];
}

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

  add({ kind, shape, access, exchange }: Step): void {
    if (kind === 'none' || kind === 'session' || exchange.connection.protocol === 'http') return;
    this.hasStatements = true;
    if (kind === 'write') for (const one of changesIn(shape)) this.changes.add(one);
    if ((kind === 'write' || kind === 'lock') && exchange.connection.protocol !== 'redis')
      this.branch.add(digestOf(shape));
    if (kind !== 'read' && kind !== 'lock') return;
    for (const name of access.reads) this.reads.add(name);
    for (const { text, parameters } of this.lookups.size < maxLookups ? exchange.statements : [])
      for (const value of [...parameters, ...(text.match(/(?<== ?')[\w-]+(?=')/g) ?? [])])
        if (typeof value === 'string' && /^\D{1,60}$/.test(value)) this.lookups.add(value);
  }
}
