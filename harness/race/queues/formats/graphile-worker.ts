import type { Fields } from '../../../../checkers/races/outcome.ts';
import { isDueSoon, type Job, parsed, type Recognizer, tablePrefixOf, timeIn } from '../format.ts';

const fetchedSchema = (text: string): string | undefined =>
  /update "?([^"\s][^"\n]*?)"?\._private_jobs as jobs\s+set\s+attempts = jobs\.attempts \+ 1/.exec(text)?.[1];

function stateOf(row: Fields): Job['state'] {
  if (row.locked_at !== null) return 'active';
  if (Number(row.attempts) >= Number(row.max_attempts)) return 'failed';
  return isDueSoon(row.run_at) ? 'ready' : 'delayed';
}

/** A job that succeeds is deleted. */
export const graphileWorker: Recognizer = ({ text: fetch }) => {
  const schema = fetchedSchema(fetch);
  if (schema === undefined) return undefined;
  return {
    name: schema === 'graphile_worker' ? 'graphile-worker' : `graphile-worker ${schema}`,
    showsEnd: true,
    settings: { retry: 'maxAttempts; the job of a killed worker stays locked for four hours' },
    owns: (name) => name.startsWith(`${tablePrefixOf(schema)}_private_`) || name === 'jobs:insert',
    useOf({ text }) {
      if (!text.includes(schema)) return undefined;
      if (/\badd_jobs?\s*\(/.test(text)) return 'enqueue';
      if (fetchedSchema(text) !== undefined) return 'fetch';
      return text.includes('._private_') ? 'upkeep' : undefined;
    },
    channelsOf: ({ parameters }) => String(parameters[1]).match(/\d+/g) ?? [],
    nameIn({ text, parameters }) {
      const [, literal, position] =
        /\badd_job\s*\(\s*(?:identifier\s*(?:=>|:=)\s*)?(?:'([^']+)'|\$(\d+))/.exec(text) ?? [];
      return literal ?? parameters[Number(position) - 1]?.toString();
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
