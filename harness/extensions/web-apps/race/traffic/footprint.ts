import { anyRow, areDependent, type RowUse } from '../../databases/tracking/row-use.ts';
import type { Access } from '../../databases/tracking/tracked-database.ts';

/** The tables and keys that a step may read and write, as `role/name`. `role/*` stands for all of a role. */
export class Footprint {
  readonly reads = new Set<string>();
  readonly writes = new Set<string>();
  #rows: (() => readonly RowUse[] | undefined) | undefined;

  static of(role: string, accesses: readonly Pick<Access, 'reads' | 'writes'>[]): Footprint {
    const footprint = new Footprint();
    for (const { reads, writes } of accesses) {
      for (const name of reads) footprint.reads.add(`${role}/${name}`);
      for (const name of writes) footprint.writes.add(`${role}/${name}`);
    }
    return footprint;
  }

  /** Limits it to some rows of its tables, until the next `add`. They are found on demand, since few callers need them. */
  narrow(rows: () => readonly RowUse[] | undefined): this {
    this.#rows = rows;
    return this;
  }

  /** Undefined if it may use any row. */
  get knownRows(): readonly RowUse[] | undefined {
    return this.#rows?.();
  }

  get rows(): readonly RowUse[] {
    return (
      this.knownRows ?? [
        ...Array.from(this.reads, (table): RowUse => ({ table, kind: 'unknown read', filter: anyRow })),
        ...Array.from(this.writes, (table): RowUse => ({ table, kind: 'delete', filter: anyRow })),
      ]
    );
  }

  add(other: Readonly<Record<'reads' | 'writes', Iterable<string>>>): this {
    this.#rows = undefined;
    for (const name of other.reads) this.reads.add(name);
    for (const name of other.writes) this.writes.add(name);
    return this;
  }

  copy(): Footprint {
    const copy = new Footprint().add(this);
    copy.#rows = this.#rows;
    return copy;
  }

  get writesAll(): boolean {
    return [...this.writes].some(isWildcard);
  }

  mayWrite(name: string): boolean {
    return overlaps(new Set([name]), this.writes);
  }

  /** Otherwise, the order of two steps makes no difference. */
  conflictsWith(other: Footprint): boolean {
    return (
      overlaps(this.writes, other.writes) || overlaps(this.writes, other.reads) || overlaps(this.reads, other.writes)
    );
  }

  /** Likewise, but by rows and columns. See `areDependent` for `observers`. */
  dependsOn(other: Footprint, observers: readonly RowUse[] = []): boolean {
    return this.conflictsWith(other) && haveDependentRows(this.rows, other.rows, observers);
  }
}

export const haveDependentRows = (
  own: readonly RowUse[],
  others: readonly RowUse[],
  observers: readonly RowUse[],
): boolean => own.some((a) => others.some((b) => mayBeSame(a.table, b.table) && areDependent(a, b, observers)));

const mayBeSame = (a: string, b: string): boolean =>
  a === b || ((isWildcard(a) || isWildcard(b)) && prefixOf(a) === prefixOf(b));

const prefixOf = (name: string): string => name.slice(0, name.indexOf('/') + 1);
const isWildcard = (name: string): boolean => name.endsWith('/*') && name === `${prefixOf(name)}*`;

function overlaps(names: ReadonlySet<string>, others: ReadonlySet<string>): boolean {
  for (const name of names) {
    if (others.has(name) || others.has(`${prefixOf(name)}*`)) return true;
    if (isWildcard(name) && [...others].some((other) => other.startsWith(prefixOf(name)))) return true;
  }
  return false;
}
