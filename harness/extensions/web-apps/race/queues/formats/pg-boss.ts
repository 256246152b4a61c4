import { nameOf } from '../../../../../environments/services/drivers/sql-tokens.ts';
import { readSql, type Sql } from '../../../databases/sql/reader.ts';
import { isDueSoon, type Job, parsed, type Recognizer, tablePrefixOf, timeIn, updatedSchemaIn } from '../format.ts';

const states: Readonly<Record<string, Job['state']>> = {
  active: 'active',
  completed: 'done',
  cancelled: 'done',
  failed: 'failed',
};

/** The queues of its scheduler, which every process polls. */
const internal = '__pgboss__';
/** Its tables, partitions and functions. Any schema but the default may also have the application's. */
const ownObject =
  /^(job(_common|_dependency|_now|_table_\w+)?|j[\da-f]{56}|queue(_stats\w*)?|(create|delete)_queue|archive|bam|instance|schedule|subscription|version|warning)$/;
const ownChannel = /^pgboss_[\da-f]{24}$/;

export const pgBoss: Recognizer = ({ text: fetch }) => {
  const schema = fetchedSchema(readSql(fetch, 'postgres'));
  if (schema === undefined) return undefined;
  const prefix = tablePrefixOf(schema);
  const isOwn = (name: string): boolean => schema === 'pgboss' || ownObject.test(name);
  const isUsedIn = ({ tokens, strings }: Sql): boolean =>
    tokens.some(
      (token, at) =>
        nameOf(token, 'postgres') === schema && tokens[at + 1]?.text === '.' && isOwn(tokens[at + 2]?.text ?? ''),
    ) ||
    // As in the body of DO, or the argument of to_regclass.
    strings.some(
      (string) => string.toLowerCase().includes(schema.toLowerCase()) && isUsedIn(readSql(string, 'postgres')),
    );
  return {
    name: schema === 'pgboss' ? 'pg-boss' : `pg-boss ${schema}`,
    showsEnd: true,
    settings: { poll: 'pollingIntervalSeconds', retry: 'retryDelay, or expireInSeconds and superviseIntervalSeconds' },
    owns(name) {
      // Until the database is tracked, a name keeps `public.` as it was written.
      const qualifier = [`${schema}.`, prefix].find((one) => name.startsWith(one));
      return (qualifier !== undefined && isOwn(name.slice(qualifier.length))) || ownChannel.test(name);
    },
    useOf({ text, parameters }) {
      const sql = readSql(text, 'postgres');
      if (!isUsedIn(sql)) return undefined;
      if ([...sql.strings, String(parameters[0])].some((value) => value.includes(internal))) return 'upkeep';
      if (fetchedSchema(sql) !== undefined) return 'fetch';
      // The statements that retry a job begin with its deletion.
      const [first] = sql.tables;
      return first?.verb === 'insert' && first.name.startsWith(`${schema}.j`) ? 'enqueue' : 'upkeep';
    },
    channelsOf: ({ text, parameters }) => [...readSql(text, 'postgres').strings, String(parameters[0])],
    jobsIn: (data) =>
      data
        .filter(({ row }) => 'start_after' in row && !String(row.name).startsWith(internal))
        .map(({ row }) => ({
          id: String(row.id),
          name: String(row.name),
          channel: String(row.name),
          isUnique: row.singleton_key !== null || (row.policy ?? 'standard') !== 'standard',
          payload: parsed(row.data),
          dueMs: timeIn(row.start_after),
          state: states[String(row.state)] ?? (isDueSoon(row.start_after) ? 'ready' : 'delayed'),
        })),
  };
};

const fetchedSchema = (sql: Sql): string | undefined =>
  sql.has("j set state = ' , started_on") && sql.strings.includes('active') ? updatedSchemaIn(sql) : undefined;
