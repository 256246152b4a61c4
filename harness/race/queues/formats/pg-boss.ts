import { isDueSoon, type Job, literalsIn, parsed, type Recognizer, tablePrefixOf, timeIn } from '../format.ts';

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
  const written = fetchedSchema(fetch);
  if (written === undefined) return undefined;
  const schema = written.startsWith('"') ? written.slice(1, -1) : written.toLowerCase();
  const prefix = tablePrefixOf(schema);
  const isOwn = (name: string): boolean => schema === 'pgboss' || ownObject.test(name);
  const isUsedIn = (text: string): boolean =>
    text
      .split(`${written}.`)
      .slice(1)
      .some((rest) => isOwn(rest.split(/\W/, 1)[0]!));
  return {
    name: schema === 'pgboss' ? 'pg-boss' : `pg-boss ${schema}`,
    showsEnd: true,
    settings: { poll: 'pollingIntervalSeconds', retry: 'retryDelay, or expireInSeconds and superviseIntervalSeconds' },
    owns: (name) => (name.startsWith(prefix) && isOwn(name.slice(prefix.length))) || ownChannel.test(name),
    useOf({ text, parameters }) {
      if (!isUsedIn(text)) return undefined;
      if (`${text} ${parameters[0]}`.includes(internal)) return 'upkeep';
      if (fetchedSchema(text) !== undefined) return 'fetch';
      return /^\s*(with \w+ as \(\s*)?insert into (\w+|"[^"]+")\.j/i.test(text) ? 'enqueue' : 'upkeep';
    },
    channelsOf: ({ text, parameters }) => [...literalsIn(text), String(parameters[0])],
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

const fetchedSchema = (text: string): string | undefined =>
  /\bupdate (\w+|"[^"]+")\.\w+ j set\s+state = 'active',\s+started_on\b/i.exec(text)?.[1];
