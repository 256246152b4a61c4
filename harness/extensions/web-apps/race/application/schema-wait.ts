/** Many applications create their tables just after they start to listen, and a later change cannot be tracked. */

import { nowMs, sleep, type Time } from '../../../../support/time.ts';
import { type Sql, sqlOf } from '../../databases/sql/reader.ts';
import type { Exchange } from '../../databases/statements/exchange.ts';

const quietMs = 500;
const maxWaitMs = { forFirstTable: 3000, total: 30_000 };

export const findTable = `SELECT 1 FROM information_schema.tables
  WHERE table_schema NOT IN ('pg_catalog', 'information_schema', 'mysql', 'sys', 'performance_schema') LIMIT 1`;

const changesSchema = (sql: Sql | undefined): boolean =>
  sql?.startsWith('create', 'alter', 'drop') === true &&
  !sql.startsWith('create temp', 'create temporary', 'drop temporary');

export class SchemaWait {
  readonly #time: Time;
  #changedMs = Number.NEGATIVE_INFINITY;

  constructor(time: Time) {
    this.#time = time;
  }

  onExchange({ statements, connection }: Exchange): void {
    if (statements.some((statement) => changesSchema(sqlOf(statement, connection.protocol))))
      this.#changedMs = nowMs(this.#time);
  }

  async untilSettled(hasTables: boolean, signal: AbortSignal): Promise<void> {
    const startMs = nowMs(this.#time);
    const endMs = (): number =>
      hasTables || this.#changedMs > startMs ? this.#changedMs + quietMs : startMs + maxWaitMs.forFirstTable;
    while (nowMs(this.#time) < Math.min(endMs(), startMs + maxWaitMs.total) && !signal.aborted)
      await sleep(this.#time, 50);
  }
}
