/**
 * Conditions on versions. Each value is written to a key at most once, so "the version that came with value V" and "the
 * value V" are the same condition. The history has the values, which makes it independent of the versions of one run.
 */
import { brief, type Json } from '../../contract/json.ts';
import {
  didNotHappen,
  type Operation,
  type OperationContext,
  OperationError,
  type Perform,
  type Seen,
} from '../../contract/operation.ts';
import type { Context } from '../compiler.ts';

/** Their responses may report a version. */
export const versionedOperations: readonly string[] = ['read', 'write', 'cas'];
/** Their requests may use one. */
export const conditionalOperations: readonly string[] = ['cas', 'compare-and-delete'];

export interface VersionedSeen extends Seen {
  readonly version?: Json;
}

export type VersionedPerform = (
  operation: Operation,
  context: OperationContext,
  more?: Context,
) => Promise<VersionedSeen>;

/** Clients use only recent values. */
const maxValues = 20_000;

interface KnownValue {
  version?: Json;
  /** The writes that may have taken effect. */
  writes: number;
  /** The id of the last one, which the system executes only once. */
  requestId?: string | undefined;
}

/** The versions that the clients of one run have seen. */
export class Versions {
  readonly #known = new Map<string, KnownValue>();
  readonly #read: VersionedPerform;

  constructor(read: VersionedPerform) {
    this.#read = read;
  }

  wrap(name: string, perform: VersionedPerform): Perform {
    if (name === 'read') return (operation, context) => this.#performRead(operation, context);
    if (name === 'write')
      return (operation, context) => this.#write(operation, operation.value, perform(operation, context));
    if (!conditionalOperations.includes(name)) return perform;
    return async (operation, context) => {
      const [from = null, to] = name === 'cas' ? (operation.value as readonly Json[]) : [operation.value];
      const version = from === null ? null : await this.#versionOf(operation, from, context);
      const pending = perform(operation, context, { version });
      return name === 'cas' ? this.#write(operation, to, pending) : pending;
    };
  }

  async #performRead(operation: Operation, context: OperationContext): Promise<Seen> {
    const { version = null, ...seen } = await this.#read(operation, context);
    if (seen.value === null) return seen;
    if (version === null)
      throw new OperationError(`${seen.origin?.rule}: read found a value, but 'version' has none`, {
        ...seen,
        misread: 'unreadable',
      });
    this.#entryOf(operation, seen.value).version = version;
    return { ...seen, result: { version } };
  }

  async #write(operation: Operation, value: Json | undefined, pending: Promise<VersionedSeen>): Promise<Seen> {
    const entry = this.#entryOf(operation, value);
    const newWrites = operation.requestId !== undefined && operation.requestId === entry.requestId ? 0 : 1;
    entry.requestId = operation.requestId;
    entry.writes += newWrites;
    const { version = null, ...seen } = await pending.catch((error: OperationError) => {
      if (error.didNotHappen) entry.writes -= newWrites;
      throw error;
    });
    if (seen.result === false) entry.writes -= newWrites;
    if (seen.result === false || version === null) return seen;
    entry.version = version;
    return { result: { version }, ...seen };
  }

  /** Reads the key if no response has reported the version yet. */
  async #versionOf(operation: Operation, value: Json, context: OperationContext): Promise<Json> {
    const entry = this.#entryOf(operation, value);
    if (entry.writes > 1)
      throw didNotHappen(`not-sent: ${brief(value)} was written twice, but conditions on versions need unique values`);
    if (entry.version === undefined)
      await this.#performRead({ f: 'read', key: operation.key ?? null }, context).catch((error: OperationError) => {
        throw didNotHappen(`not-sent: cannot read the version: ${error.message}`, { ...error, cause: error });
      });
    if (entry.version === undefined) throw didNotHappen('not-sent: no response has reported a version with this value');
    return entry.version;
  }

  #entryOf({ key }: Operation, value: Json | undefined): KnownValue {
    const id = JSON.stringify([key, value]);
    const entry = this.#known.get(id) ?? { writes: 0 };
    this.#known.set(id, entry);
    if (this.#known.size > 2 * maxValues)
      for (const old of [...this.#known.keys()].slice(0, maxValues)) this.#known.delete(old);
    return entry;
  }
}
