import { wordSet } from '../../../../../support/word-set.ts';
import type { Fields } from '../../../checker/outcome.ts';
import { readSql, type Sql } from '../../../databases/sql/reader.ts';
import { isDueSoon, type Job, parsed, type Recognizer, tablePrefixOf, timeIn, updatedSchemaIn } from '../format.ts';

const fetchedSchema = (sql: Sql): string | undefined =>
  sql.has('_private_jobs as jobs set attempts = jobs . attempts + 1') ? updatedSchemaIn(sql) : undefined;

/** The first argument of `add_job` may have its name. */
const beforeName = wordSet('( identifier = > :');

function stateOf(row: Fields): Job['state'] {
  if (row.locked_at !== null) return 'active';
  if (Number(row.attempts) >= Number(row.max_attempts)) return 'failed';
  return isDueSoon(row.run_at) ? 'ready' : 'delayed';
}

/** A job that succeeds is deleted. */
export const graphileWorker: Recognizer = ({ text: fetch }) => {
  const schema = fetchedSchema(readSql(fetch, 'postgres'));
  if (schema === undefined) return undefined;
  return {
    name: schema === 'graphile_worker' ? 'graphile-worker' : `graphile-worker ${schema}`,
    showsEnd: true,
    settings: { retry: 'maxAttempts; the job of a killed worker stays locked for four hours' },
    owns: (name) =>
      name.startsWith(`${tablePrefixOf(schema)}_private_`) || name === `${schema}.migrations` || name === 'jobs:insert',
    useOf({ text }) {
      const sql = readSql(text, 'postgres');
      if (!sql.mentions(schema)) return undefined;
      if (sql.has('add_job (', 'add_jobs (')) return 'enqueue';
      if (fetchedSchema(sql) !== undefined) return 'fetch';
      return sql.tokens.some((token) => token.text.startsWith('_private_')) ? 'upkeep' : undefined;
    },
    channelsOf: ({ parameters }) => String(parameters[1]).match(/\d+/g) ?? [],
    nameIn({ text, parameters }) {
      const { tokens } = readSql(text, 'postgres');
      const callAt = tokens.findIndex((token) => token.text === 'add_job');
      const name = tokens.slice(callAt + 1).find((token) => !beforeName.has(token.text));
      if (callAt < 0 || name === undefined) return undefined;
      return name.value ?? parameters[Number(name.text.slice(1)) - 1]?.toString();
    },
    jobsIn: (data) =>
      data
        .filter(({ name }) => name.endsWith('_private_jobs'))
        .map(({ row }) => ({
          id: String(row.id),
          name: `task ${row.task_id}`,
          channel: String(row.task_id),
          isUnique: row.key !== null,
          payload: parsed(row.payload),
          dueMs: timeIn(row.run_at),
          state: stateOf(row),
        })),
  };
};
