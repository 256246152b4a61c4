import type { Statement } from '../../../databases/statements/exchange.ts';
import {
  fieldsIn,
  type Job,
  keysOf,
  maxAwaitedDelayMs,
  membersOf,
  parsed,
  type QueueData,
  type Recognizer,
} from '../format.ts';

/** An idle worker waits for a marker. The scripts that follow are not held, because it starts no job before they end. */
const fetchedQueue = ({ text, parameters }: Statement): string | undefined =>
  text === 'BZPOPMIN' ? /^(.+):marker$/.exec(String(parameters[0]))?.[1] : undefined;

export const bullmq: Recognizer = (fetch) => {
  const queue = fetchedQueue(fetch);
  if (queue === undefined) return undefined;
  // The application may use another prefix for its own keys too.
  const prefix = queue.startsWith('bull:') ? 'bull' : queue;
  const owns = (key: string): boolean => key.startsWith(`${prefix}:`);
  return {
    name: prefix === 'bull' ? 'BullMQ' : `BullMQ ${queue}`,
    showsEnd: true,
    settings: { retry: "the job's backoff, or the worker's lockDuration and stalledInterval" },
    owns,
    useOf(statement) {
      if (statement.text === 'XREAD') return statement.parameters.map(String).some(owns) ? 'upkeep' : undefined;
      const keys = keysOf(statement);
      if (!keys.some(owns)) return undefined;
      if (fetchedQueue(statement) !== undefined) return 'fetch';
      const has = (kind: string): boolean => keys.some((key) => key.endsWith(`:${kind}`));
      return has('id') && !has('repeat') ? 'enqueue' : 'other';
    },
    channelsOf: (statement) => [fetchedQueue(statement)!],
    counterOf: (channel) => `${channel}:id`,
    jobsIn: (data) => jobsIn(data),
  };
};

/** Both a prefix and the id of a job may contain colons. Each change of a job also appends to its queue's events. */
function queueOf(key: string, data: QueueData): string {
  const queues = data.flatMap(({ name }) => /^(.+):events$/.exec(name)?.[1] ?? []);
  const [longest] = queues.filter((queue) => key.startsWith(`${queue}:`)).sort((a, b) => b.length - a.length);
  return longest ?? key.slice(0, key.lastIndexOf(':'));
}

function jobsIn(data: QueueData): Job[] {
  const jobs = data.flatMap(({ name: key, row }): Job | [] => {
    const { name, data: payload, opts, deid, delay, timestamp, finishedOn, returnvalue } = fieldsIn(row.value);
    if (opts === undefined) return [];
    const channel = queueOf(key, data);
    const id = key.slice(channel.length + 1);
    // A scheduler's jobs have no cause in a request.
    if (id.startsWith('repeat:')) return [];
    const isIn = (list: string): boolean => membersOf(data, `${channel}:${list}`).includes(id);
    const job = {
      id: key,
      name: String(name),
      payload: parsed(payload),
      channel,
      isUnique: deid !== undefined || /\D/.test(id),
    };
    if (finishedOn !== undefined) return { ...job, state: returnvalue === undefined ? 'failed' : 'done' };
    if (isIn('active')) return { ...job, state: 'active' };
    const isDelayed = isIn('waiting-children') || (isIn('delayed') && Number(delay) > maxAwaitedDelayMs);
    return {
      ...job,
      ...(isIn('delayed') && { dueMs: Number(timestamp) + Number(delay) }),
      state: isDelayed ? 'delayed' : 'ready',
    };
  });
  return jobs.sort((a, b) => a.id.localeCompare(b.id, 'en', { numeric: true }));
}
