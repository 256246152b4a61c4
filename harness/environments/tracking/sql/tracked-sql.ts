import type { RowChange } from '../../../../checkers/races/outcome.ts';
import type { ProxiedConnection, Statement } from '../../statements/exchange.ts';
import type { Access, TrackedDatabase } from '../tracked-database.ts';
import type { SqlAccess } from './access.ts';
import { Delta } from './delta.ts';
import { type Sequence, spread } from './sequences.ts';

export interface Deltas {
  /** From the start to the checkpoint. */
  readonly earlier: Delta;
  readonly recent: Delta;
}

export interface Dialect {
  readonly access: SqlAccess;
  install(): Promise<void>;
  /** Runs `statements` in a transaction, and then adds the new entries of the log to `recent`. */
  sync(deltas: Deltas, statements: readonly string[]): Promise<void>;
  /** A duplicate key or a deadlock. */
  isConflict(error: unknown): boolean;
  blocked(sessions: readonly number[]): Promise<number[]>;
  sequences(): Promise<Sequence[]>;
  setSequences(sequences: readonly Sequence[]): Promise<void>;
  close(): Promise<void>;
}

const maxAttempts = 20;

export class TrackedSql implements TrackedDatabase {
  readonly #role: string;
  readonly #dialect: Dialect;
  readonly #deltas: Deltas = { earlier: new Delta(), recent: new Delta() };
  #sequences: readonly Sequence[] = [];
  #unspread: readonly Sequence[] = [];
  #isSpread = false;

  constructor(role: string, dialect: Dialect) {
    this.#role = role;
    this.#dialect = dialect;
  }

  async start(): Promise<void> {
    await this.#dialect.install();
    this.#sequences = await this.#dialect.sequences();
    this.#unspread = this.#sequences;
  }

  accessOf({ text }: Statement): Access {
    return this.#dialect.access.of(text);
  }

  async blocked(connections: readonly ProxiedConnection[]): Promise<ProxiedConnection[]> {
    const blocked = await this.#dialect.blocked(connections.flatMap(({ sessionId }) => sessionId ?? []));
    return connections.filter(({ sessionId }) => blocked.includes(sessionId!));
  }

  async changes(): Promise<RowChange[]> {
    await this.#sync();
    return this.#deltas.recent.changes(this.#role);
  }

  async checkpoint(): Promise<void> {
    await this.#sync();
    this.#deltas.recent.moveTo(this.#deltas.earlier);
    if (!this.#isSpread) this.#unspread = await this.#dialect.sequences();
  }

  /** The undo is logged like any other write, so an empty delta proves that every value is back. */
  async restore(): Promise<void> {
    const { recent } = this.#deltas;
    for (let attempt = 1; attempt <= maxAttempts; attempt++) {
      await this.#sync(recent.undo()).catch(async (error: unknown) => {
        // The delta may be out of date. This also reports a changed schema, which is the better explanation.
        await this.#sync();
        if (attempt === maxAttempts || !this.#dialect.isConflict(error)) throw error;
      });
      if (recent.counts.size === 0) return;
    }
    const names = Array.from(recent.counts.keys(), ({ name }) => name).join(', ');
    throw new Error(`the rows of ${names} still differ after ${maxAttempts} attempts`);
  }

  async reset(): Promise<void> {
    await this.#sync();
    this.#deltas.earlier.moveTo(this.#deltas.recent);
    await this.restore();
    this.#unspread = this.#sequences;
    await this.rewindIds();
  }

  async spreadIds(round: number, _counters?: readonly string[]): Promise<void> {
    this.#isSpread = true;
    this.#unspread = await this.#dialect.sequences();
    await this.#dialect.setSequences(spread(this.#unspread, round));
  }

  rewindIds(): Promise<void> {
    this.#isSpread = false;
    return this.#dialect.setSequences(this.#unspread);
  }

  close(): Promise<void> {
    return this.#dialect.close();
  }

  #sync(statements: readonly string[] = []): Promise<void> {
    return this.#dialect.sync(this.#deltas, statements);
  }
}
