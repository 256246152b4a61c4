import { isDueSoon, type Job, literalsIn, parsed, type Recognizer, timeIn } from '../format.ts';

const states: Readonly<Record<string, Job['state']>> = {
  active: 'active',
  completed: 'done',
  cancelled: 'done',
  failed: 'failed',
};

/** The queues of its scheduler, which every process polls. */
const internal = '__pgboss__';

export const pgBoss: Recognizer = ({ text: fetch }) => {
  const schema = fetchedSchema(fetch);
  if (schema === undefined) return undefined;
  return {
    name: schema === 'pgboss' ? 'pg-boss' : `pg-boss ${schema}`,
    showsEnd: true,
    settings: { poll: 'pollingIntervalSeconds', retry: 'retryDelay, or expireInSeconds and superviseIntervalSeconds' },
    owns: (name) => name.startsWith(`${schema}.`) || name.startsWith('pgboss'),
    useOf({ text, parameters }) {
      if (!text.includes(`${schema}.`)) return undefined;
      if (`${text} ${parameters[0]}`.includes(internal)) return 'upkeep';
      if (fetchedSchema(text) !== undefined) return 'fetch';
      return /^\s*(with \w+ as \(\s*)?insert into \w+\.j/i.test(text) ? 'enqueue' : 'upkeep';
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
  /\bupdate (\w+)\.\w+ j set\s+state = 'active',\s+started_on\b/i.exec(text)?.[1];
