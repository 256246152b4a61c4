/** What a line of a finding shows about the code that sent its statement. */
import type { Redactor } from '../../../../../system-under-test/contract/application.ts';
import type { RaceLine } from '../../../../store/race-record.ts';
import type { Statement } from '../../databases/statements/exchange.ts';
import { tagsIn } from './tags.ts';

export type Location = Pick<RaceLine, 'source' | 'whyNoSource'>;

/** Of the statements of traced executions. */
export const locations = new WeakMap<Statement, Location>();

export function sourceFieldsOf(statement: Statement, redactor: Redactor): Location & Pick<RaceLine, 'tags'> {
  const tags = tagsIn(statement.text);
  // The redactor turns a long object into a truncated text.
  const shown = tags && redactor.value(tags);
  return { ...locations.get(statement), ...(typeof shown === 'object' && { tags: shown as Record<string, string> }) };
}
