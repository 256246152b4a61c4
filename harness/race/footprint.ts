import type { Access } from '../databases/tracking/tracked-database.ts';

/** The tables and keys that a step may read and write, as `role/name`. `role/*` stands for all of a role. */
export class Footprint {
  readonly reads = new Set<string>();
  readonly writes = new Set<string>();

  static of(role: string, accesses: readonly Pick<Access, 'reads' | 'writes'>[]): Footprint {
    const footprint = new Footprint();
    for (const { reads, writes } of accesses) {
      for (const name of reads) footprint.reads.add(`${role}/${name}`);
      for (const name of writes) footprint.writes.add(`${role}/${name}`);
    }
    return footprint;
  }

  add(other: Footprint): this {
    for (const name of other.reads) this.reads.add(name);
    for (const name of other.writes) this.writes.add(name);
    return this;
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
}

const prefixOf = (name: string): string => name.slice(0, name.indexOf('/') + 1);
const isWildcard = (name: string): boolean => name === `${prefixOf(name)}*`;

function overlaps(names: ReadonlySet<string>, others: ReadonlySet<string>): boolean {
  for (const name of names) {
    if (others.has(name) || others.has(`${prefixOf(name)}*`)) return true;
    if (isWildcard(name) && [...others].some((other) => other.startsWith(prefixOf(name)))) return true;
  }
  return false;
}
