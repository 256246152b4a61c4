/** The rows and columns that a statement may use, and whether the order of two such uses can matter. */

/** By column, the values that a row may have, before and after a change. Any other column may have any value. */
export type Filter = ReadonlyMap<string, readonly string[]>;

export interface RowUse {
  readonly table: string;
  /** A `reference` is the check of a foreign key in its parent table. An `unknown read` may be one, or take locks. */
  readonly kind: 'read' | 'unknown read' | 'reference' | 'lock' | 'insert' | 'update' | 'delete';
  readonly filter: Filter;
  /** Those that are read, or that an update assigns. Default: all. */
  readonly columns?: readonly string[] | undefined;
  /** By name, the columns of the unique keys in which it adds or removes an entry. */
  readonly keys?: ReadonlyMap<string, readonly string[]>;
  /** InnoDB also locks gaps, and the rows that it has only scanned. */
  readonly locksRanges?: boolean;
  /** It does not use the snapshot of an earlier statement. */
  readonly isReadCommitted?: boolean;
  /** In a transaction, a write takes its locks when it is `pending`, and becomes visible at its `commit`. */
  readonly phase?: 'pending' | 'commit';
}

export const anyRow: Filter = new Map();

export const changesRows = ({ kind }: RowUse): boolean => kind === 'insert' || kind === 'update' || kind === 'delete';

function differIn(column: string, a: RowUse, b: RowUse): boolean {
  const own = a.filter.get(column);
  const others = b.filter.get(column);
  return own !== undefined && others !== undefined && !own.some((value) => others.includes(value));
}

const shareRows = (a: RowUse, b: RowUse): boolean => ![...a.filter.keys()].some((column) => differIn(column, a, b));

const shareColumns = ({ columns: own }: RowUse, { columns: others }: RowUse): boolean =>
  own === undefined || others === undefined || own.some((column) => others.includes(column));

const collideInKey = (a: RowUse, b: RowUse): boolean =>
  [...(a.keys ?? [])].some(([name, columns]) => b.keys?.has(name) && !columns.some((one) => differIn(one, a, b)));

const sees = (reader: RowUse, other: RowUse): boolean =>
  changesRows(other) && other.phase !== 'pending' && shareRows(reader, other) && shareColumns(reader, other);

/** PostgreSQL checks a foreign key with a lock that admits updates of columns outside the keys. */
const disturbsReference = (reference: RowUse, other: RowUse): boolean =>
  other.kind !== 'reference' &&
  shareRows(reference, other) &&
  (other.kind !== 'update' || other.keys?.size !== 0 || shareColumns(reference, other));

/** For two uses of one table. `observers` are the other uses that could see in which order two rows were inserted. */
export function areDependent(a: RowUse, b: RowUse, observers: readonly RowUse[]): boolean {
  if (a.kind === 'read') return sees(a, b);
  if (b.kind === 'read') return sees(b, a);
  if (a.kind === 'unknown read' && b.kind === 'unknown read') return false;
  if (a.locksRanges && (a.phase ?? b.phase) !== undefined) return true;
  if (a.kind === 'reference') return disturbsReference(a, b);
  if (b.kind === 'reference') return disturbsReference(b, a);
  if (collideInKey(a, b)) return true;
  if (a.kind !== 'insert' || b.kind !== 'insert') return shareRows(a, b);
  return observers.some(
    (one) =>
      (one.table === a.table || one.table.endsWith('*')) &&
      one.kind !== 'insert' &&
      shareRows(one, a) &&
      shareRows(one, b),
  );
}
