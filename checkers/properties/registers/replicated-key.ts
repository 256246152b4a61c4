/** What a history shows about one key of a store whose replicas accept conflicting writes. */
import { CannotCheck } from '../../framework/budget.ts';
import { checkReadResult, checkWriteResult } from '../../framework/results.ts';
import { FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical, isList } from '../../history/tables/values.ts';

/** A `write` or `cas` that may have taken effect. Values are in canonical form. */
export interface Write {
  readonly kind: 'write';
  readonly op: number;
  readonly value: string;
  /** The values that a `cas` replaces. A `write` replaces whatever its replica has. */
  readonly replaces?: readonly string[];
  /** False for a refused `cas` too, since a replica other than the refusing one may have accepted it. */
  readonly isAcknowledged: boolean;
}

export interface Read {
  readonly kind: 'read';
  readonly op: number;
  /** Sorted. Empty for a missing key, and several only for siblings. */
  readonly values: readonly string[];
}

/** Undefined for an operation that shows nothing. With `hasSiblings`, a list holds several values. @throws CannotCheck */
export function parseAccess(history: History, op: number, hasSiblings: boolean): Write | Read | undefined {
  if (history.outcome[op] === FAILED) return undefined;
  const { f, input = null, output, result, index } = history.operation(op);
  const isOk = history.outcome[op] === OK;
  const valuesIn = (value: Value): string[] =>
    value === null ? [] : [...new Set((hasSiblings && isList(value) ? value : [value]).map(canonical))].sort();
  const expected = (what: string, found: Value | undefined): CannotCheck =>
    new CannotCheck(`${f} at index ${index}: expected ${what}, found ${canonical(found ?? null).slice(0, 80)}`);

  if (f === 'read') {
    if (!isOk) return undefined;
    checkReadResult(history, op);
    if (output === undefined) throw new CannotCheck(`read at index ${index}: expected a value, found none`);
    return { kind: 'read', op, values: valuesIn(output) };
  }
  if (f !== 'write' && f !== 'cas') return undefined;
  if (result !== false) checkWriteResult(history, op);
  const pair = f === 'write' ? [null, input] : input;
  if (!isList(pair) || pair.length !== 2) throw expected('[from, to]', input);
  const [from = null, to = null] = pair;
  if (to === null) throw expected('a value to write', to);
  if (hasSiblings && isList(to)) throw expected('a value that is not a list', to);
  const isAcknowledged = isOk && result !== false;
  return { kind: 'write', op, value: canonical(to), isAcknowledged, ...(f === 'cas' && { replaces: valuesIn(from) }) };
}

/** The nodes that may hold a copy. Empty if the history names none. */
export function replicasIn(history: History): ReadonlySet<string> {
  const replicas = new Set<string>();
  for (let op = 0; op < history.length; op++) {
    const node = history.node(op);
    if (node !== undefined && (history.outcome[op] !== FAILED || history.phase(op) === 'final')) replicas.add(node);
  }
  return replicas;
}

/**
 * The nodes whose reads show what all replicas have. Empty if that is unknown: a proxy hides its replicas, and a single
 * node may be one.
 */
export function knownReplicasIn(history: History, isProxied: boolean): ReadonlySet<string> {
  const nodes = replicasIn(history);
  return isProxied || nodes.size === 1 ? new Set() : nodes;
}

/** An acknowledged write that followed another value, and the reads that prove the order. */
export interface Succession {
  readonly write: Write;
  readonly reads: readonly Read[];
}

export class ReplicatedKey {
  /** In the order of their invocations. */
  readonly writes: readonly Write[];
  readonly reads: readonly Read[];
  readonly #history: History;
  readonly #writers = new Map<string, Write>();
  /** The reads that returned each value, in the order of their completions. */
  readonly #sightings = new Map<string, Read[]>();

  /** @throws CannotCheck if a value was written twice */
  constructor(history: History, accesses: readonly (Write | Read)[]) {
    this.#history = history;
    this.writes = accesses.filter((access) => access.kind === 'write');
    this.reads = accesses.filter((access) => access.kind === 'read');
    for (const write of this.writes) {
      if (this.#writers.has(write.value))
        throw new CannotCheck(
          `expected unique values, found a second write of ${write.value} at index ${history.index(write.op)}`,
        );
      this.#writers.set(write.value, write);
    }
    for (const read of this.reads.toSorted((a, b) => history.completedAt[a.op]! - history.completedAt[b.op]!))
      for (const value of read.values) {
        if (!this.#sightings.has(value)) this.#sightings.set(value, []);
        this.#sightings.get(value)!.push(read);
      }
  }

  writerOf(value: string): Write | undefined {
    return this.#writers.get(value);
  }

  sightingsOf(value: string): readonly Read[] {
    return this.#sightings.get(value) ?? [];
  }

  /** The operation by whose completion the write had taken effect. Undefined if it may never have. */
  proofOf(write: Write): number | undefined {
    return write.isAcknowledged ? write.op : this.sightingsOf(write.value)[0]?.op;
  }

  /** Whether two writes that both took effect overlapped in time, replaced the same value, or became siblings. */
  get hasConflict(): boolean {
    const { invokedAt, completedAt } = this.#history;
    const replaced = new Set<string>();
    let latest = { value: '', end: -1 };
    for (const write of this.writes) {
      const proof = this.proofOf(write);
      if (proof === undefined) continue;
      const { op, value, replaces } = write;
      if (invokedAt[op]! < latest.end && !replaces?.includes(latest.value)) return true;
      if (replaces !== undefined && replaced.has(replaces.join())) return true;
      if (replaces !== undefined) replaced.add(replaces.join());
      if (completedAt[proof]! > latest.end) latest = { value, end: completedAt[proof]! };
    }
    return this.hasSiblings;
  }

  get hasSiblings(): boolean {
    return this.reads.some(({ values }) => values.length > 1);
  }

  /** Whether any value has a successor. */
  hasSuccession(replicas: ReadonlySet<string>): boolean {
    const { invokedAt, completedAt } = this.#history;
    const endOf = (reads: readonly Read[]): number =>
      reads.length === 0 ? Infinity : Math.max(...reads.map(({ op }) => completedAt[op]!));
    const firstAgreement = this.writes.reduce(
      (first, { value }) => Math.min(first, endOf(this.#sightingsOnAll(value, replicas))),
      Infinity,
    );
    return this.writes.some(({ op, replaces, isAcknowledged }) => {
      const ends = replaces?.map((value) => endOf(this.sightingsOf(value).slice(0, 1))) ?? [firstAgreement];
      return isAcknowledged && ends.some((end) => end < invokedAt[op]!);
    });
  }

  /** The first read of the value on each replica. Empty if one of them never returned it. */
  #sightingsOnAll(value: string, replicas: ReadonlySet<string>): Read[] {
    const sightings = this.sightingsOf(value);
    const reads = [...replicas].flatMap((node) => sightings.find(({ op }) => this.#history.node(op) === node) ?? []);
    return reads.length === replicas.size ? reads : [];
  }

  /**
   * Finds a write that provably followed the value: a `cas` from it after a client had read it, or a `write` after every
   * replica had returned it. Real time proves nothing, because the replica of a later write may not have had the value.
   * Nor does a `cas` from another value, which may extend a branch that has lost.
   */
  successorOf(value: string, replicas: ReadonlySet<string>): Succession | undefined {
    const history = this.#history;
    const sightings = this.sightingsOf(value);
    const onEach = this.#sightingsOnAll(value, replicas);
    for (const write of this.writes) {
      if (!write.isAcknowledged || write.value === value) continue;
      const isPossible = write.replaces?.includes(value) ?? true;
      const reads = write.replaces === undefined ? onEach : sightings.slice(0, 1);
      if (isPossible && reads.length > 0 && reads.every(({ op }) => history.precedes(op, write.op)))
        return { write, reads };
    }
    return undefined;
  }

  /** The acknowledged writes that are not among the survivors, and that none of those can have replaced. */
  missingFrom(survivors: readonly string[]): Write[] {
    const { invokedAt, completedAt } = this.#history;
    const ancestors = new Set(survivors);
    /** A `write` may have replaced anything that was sent before it took effect. */
    let replacedUntil = -1;
    for (const value of ancestors) {
      const write = this.writerOf(value);
      if (write === undefined) continue;
      for (const replaced of write.replaces ?? []) ancestors.add(replaced);
      if (write.replaces === undefined)
        replacedUntil = Math.max(replacedUntil, completedAt[this.proofOf(write) ?? write.op]!);
    }
    const wasSibling = (value: string): boolean =>
      this.sightingsOf(value).some(({ values }) => survivors.every((survivor) => values.includes(survivor)));
    return this.writes.filter(
      ({ op, value, isAcknowledged }) =>
        isAcknowledged &&
        !survivors.includes(value) &&
        ((!ancestors.has(value) && invokedAt[op]! > replacedUntil) || wasSibling(value)),
    );
  }
}
