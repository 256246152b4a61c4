import type { RowChange } from '../../checker/outcome.ts';
import type { ProxiedConnection, Statement } from '../statements/exchange.ts';
import { isContents, type StartData } from '../tracking/contents.ts';
import { type Message, rowsOfMessages } from '../tracking/messages.ts';
import type { Access, TrackedDatabase } from '../tracking/tracked-database.ts';
import type { ReadDialect } from './content-reader.ts';
import { Delta } from './delta.ts';
import { type Counters, withDrawnValues } from './drawn-values.ts';
import { LoadedContents } from './loaded-contents.ts';
import { type Sequence, spread } from './sequences.ts';
import type { Table } from './table.ts';

export interface Deltas {
  /** From the start to the checkpoint. */
  readonly earlier: Delta;
  readonly recent: Delta;
}

export interface Dialect extends Counters, Pick<TrackedDatabase, 'accessOf' | 'limits'> {
  /** The notifications up to the last `sync`. The caller removes them. */
  readonly messages?: Message[];
  /** Of the run's first database. */
  readonly tables: readonly Table[];
  readonly reading: ReadDialect;
  install(): Promise<void>;
  /** Runs the statements without foreign keys and triggers, and moves the sequences past all ids. */
  insert(statements: readonly string[]): Promise<void>;
  /** Adds the new entries of the log to `recent`. With `undoes`, it first undoes `recent` in the same transaction. */
  sync(deltas: Deltas, undoes: boolean): Promise<void>;
  /** The undo of `delta` is about to become the state from which changes are counted. */
  rebase?(delta: Delta): Promise<void>;
  /** Drops what has been created since `install`, and so is not tracked. */
  dropCreated(): Promise<void>;
  /** A duplicate key or a deadlock. */
  isConflict(error: unknown): boolean;
  blocked(sessions: readonly number[]): Promise<number[]>;
  setSequences(sequences: readonly Sequence[]): Promise<void>;
  close(): Promise<void>;
}

const maxAttempts = 20;

export class TrackedSql implements TrackedDatabase {
  contents!: LoadedContents;
  readonly #role: string;
  readonly #dialect: Dialect;
  readonly #deltas: Deltas = { earlier: new Delta(), recent: new Delta() };
  #sequences: readonly Sequence[] = [];
  #unspread: readonly Sequence[] = [];
  #spread: readonly Sequence[] | undefined;

  constructor(role: string, dialect: Dialect) {
    this.#role = role;
    this.#dialect = dialect;
  }

  async start(): Promise<void> {
    await this.#dialect.install();
    this.contents = new LoadedContents(this.#dialect.tables, this.#dialect.reading);
    this.#sequences = await this.#dialect.sequences();
    this.#unspread = this.#sequences;
  }

  accessOf(statement: Statement): Access {
    return this.#dialect.accessOf(statement);
  }

  limits(): readonly string[] {
    return this.#dialect.limits?.() ?? [];
  }

  async blocked(connections: readonly ProxiedConnection[]): Promise<ProxiedConnection[]> {
    const blocked = await this.#dialect.blocked(connections.flatMap(({ sessionId }) => sessionId ?? []));
    return connections.filter(({ sessionId }) => blocked.includes(sessionId!));
  }

  async changes(): Promise<RowChange[]> {
    await this.#sync();
    const rows = await withDrawnValues(this.#deltas.recent.changes(this.#role), this.#spread ?? [], this.#dialect);
    return [...rows, ...rowsOfMessages(this.#role, 'NOTIFY', this.#dialect.messages ?? [])];
  }

  async checkpoint(): Promise<void> {
    await this.#sync();
    this.#deltas.recent.moveTo(this.#deltas.earlier);
    this.#dialect.messages?.splice(0);
    if (this.#spread === undefined) this.#unspread = await this.#dialect.sequences();
  }

  /** The undo is logged like any other write, so an empty delta proves that every value is back. */
  async restore(): Promise<void> {
    const { recent } = this.#deltas;
    for (let attempt = 1; attempt <= maxAttempts; attempt++) {
      await this.#sync(true).catch(async (error: unknown) => {
        // The delta may be out of date. This also reports a changed schema, which is the better explanation.
        await this.#sync();
        if (attempt === maxAttempts || !this.#dialect.isConflict(error)) throw error;
      });
      this.#dialect.messages?.splice(0);
      if (recent.counts.size === 0) return;
    }
    const names = Array.from(recent.counts.keys(), ({ name }) => name).join(', ');
    throw new Error(`the rows of ${names} still differ after ${maxAttempts} attempts`);
  }

  async reset(data?: StartData): Promise<void> {
    // A table that one race has created must not spoil the later ones.
    await this.#sync().catch(async () => {
      await this.#dialect.dropCreated();
      await this.#sync();
    });
    this.#deltas.earlier.moveTo(this.#deltas.recent);
    await this.restore();
    await this.contents.plan(data, this.#deltas.recent);
    if (this.#deltas.recent.counts.size > 0) await this.#load();
    this.#unspread = this.#sequences;
    await this.rewindIds();
    if (data !== undefined) await this.#dialect.insert(isContents(data) ? [] : this.contents.inserts(data));
  }

  /** Rows from another database may violate a constraint of this one. The next reset must work nevertheless. */
  async #load(): Promise<void> {
    try {
      await this.#dialect.rebase?.(this.#deltas.recent);
      await this.#sync(true);
    } catch (error) {
      this.contents.cancelPlan();
      this.#deltas.recent.counts.clear();
      throw error;
    }
    if (this.#deltas.recent.counts.size > 0) await this.restore();
  }

  async spreadIds(round: number, _counters?: readonly string[]): Promise<void> {
    this.#unspread = await this.#dialect.sequences();
    this.#spread = spread(this.#unspread, round);
    await this.#dialect.setSequences(this.#spread);
  }

  rewindIds(): Promise<void> {
    this.#spread = undefined;
    return this.#dialect.setSequences(this.#unspread);
  }

  close(): Promise<void> {
    return this.#dialect.close();
  }

  #sync(undoes = false): Promise<void> {
    return this.#dialect.sync(this.#deltas, undoes);
  }
}
