import { wordSet } from '../../../support/word-set.ts';
import { notAQuery } from '../drivers/rows.ts';
import { firstWordOf, type Syntax } from './sql-tokens.ts';

const queries = wordSet('select with values table show explain');

/** A read-only transaction still allows statements such as SET and KILL. */
export function requireQuery(statement: string, syntax: Syntax): void {
  // Its version decides whether MySQL executes or skips a comment that starts with `!`.
  for (const reading of [statement, statement.replaceAll(/\/\*M?!/g, '/*')]) {
    const word = firstWordOf(reading, syntax);
    if (!queries.has(word ?? '')) throw notAQuery(word === undefined ? 'an empty statement' : `'${word}'`);
  }
}
