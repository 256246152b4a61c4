/** Finds the code that sends each statement, from the origins that the hooks log on demand. */

import { wordSet } from '../../../../support/word-set.ts';
import type { Sql } from '../../databases/sql/reader.ts';
import type { Statement } from '../../databases/statements/exchange.ts';
import { readInAnyDialect } from '../../report/sql-outline.ts';
import type { CallOrigin } from '../attribution/calls.ts';
import type { Contexts } from '../attribution/contexts.ts';
import { locations } from './locations.ts';
import { Project } from './project.ts';
import { atReturn } from './returned-query.ts';

/** Libraries send these on their own, so the nearest line of the user's would often be unrelated. */
const transactionControl = wordSet('begin start commit rollback savepoint release multi exec');
const controlsTransaction = (sql: Sql): boolean => transactionControl.has(sql.verb) || sql.opensTransaction;
const unhooked = { whyNoSource: 'whose driver is unsupported or bundled' };

interface Arrival {
  readonly node: string;
  readonly statement: Statement;
  readonly origin: CallOrigin | undefined;
}

export class SourceLines {
  readonly #contexts: Contexts;
  readonly #folder: string;

  constructor(contexts: Contexts, folder = '.') {
    this.#contexts = contexts;
    this.#folder = folder;
  }

  /** Whether an execution is worth repeating only for its lines. */
  get expectsLines(): boolean {
    return this.#contexts.areReported;
  }

  /** Evidence that is built from this execution afterwards has source lines. */
  async trace<Result>(execute: () => Promise<Result>): Promise<Result> {
    const contexts = this.#contexts;
    const arrivals: Arrival[] = [];
    contexts.onStatement = (node, statement, origin) => {
      if (!controlsTransaction(readInAnyDialect(statement.text))) arrivals.push({ node, statement, origin });
    };
    for (const log of contexts.logs.values()) log.wantsOrigins = true;
    try {
      const result = await execute();
      const project = new Project(this.#folder);
      for (const [node, own] of Map.groupBy(arrivals, (one) => one.node))
        if (contexts.logs.get(node)?.isUsed) locate(own, project);
      return result;
    } finally {
      contexts.onStatement = undefined;
      for (const log of contexts.logs.values()) log.wantsOrigins = false;
    }
  }
}

function locate(arrivals: readonly Arrival[], project: Project): void {
  for (const { statement } of arrivals) locations.set(statement, unhooked);
  const all = arrivals.flatMap(({ statement, origin }) =>
    origin === undefined ? [] : { statement, origin: atReturn(origin), shape: readInAnyDialect(statement.text).shape },
  );
  for (const { statement, origin, shape } of all) {
    const others = all.filter((other) => other.shape !== shape).map((other) => other.origin);
    locations.set(statement, project.locate(origin, others));
  }
}
