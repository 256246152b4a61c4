/** Notices whether the load changes a database. If it does not, the invariants on that database test nothing. */
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { Row } from '../../../../system-under-test/contract/role-state.ts';
import type { ServiceKind } from '../../../../system-under-test/contract/service.ts';
import { servers } from '../../../environments/services/catalogue.ts';

type Query = (statement: string) => Promise<Json>;

/** A larger table is assumed to change. */
const maxRows = 1000;

export class DataChanges {
  readonly #kind: ServiceKind;
  /** By table. */
  #first: ReadonlyMap<string, string> | undefined;
  #mayHaveChanged = false;

  constructor(kind: ServiceKind) {
    this.#kind = kind;
  }

  /** True while every call has seen the data of the first one. For Redis, while none has seen a key. Never rejects. */
  async isUnchanged(query: Query): Promise<boolean> {
    this.#mayHaveChanged ||= await this.#differs(query).catch(() => true);
    return !this.#mayHaveChanged;
  }

  async #differs(query: Query): Promise<boolean> {
    const { listTables } = servers[this.#kind];
    if (listTables === undefined) return (await query('DBSIZE')) !== 0;
    const tables = new Map<string, string>();
    for (const { name } of (await query(listTables)) as readonly Row[]) {
      const rows = (await query(`select * from ${name} limit ${maxRows}`)) as readonly Row[];
      const content = JSON.stringify(rows);
      if (rows.length === maxRows || (this.#first && this.#first.get(String(name)) !== content)) return true;
      tables.set(String(name), content);
    }
    this.#first ??= tables;
    return false;
  }
}
