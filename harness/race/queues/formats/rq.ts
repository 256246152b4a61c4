import { fieldsIn, type Job, keysOf, membersOf, type QueueFormat, type Recognizer } from '../format.ts';

const states: Readonly<Record<string, Job['state']>> = {
  deferred: 'delayed',
  scheduled: 'delayed',
  finished: 'done',
  canceled: 'done',
  failed: 'failed',
  stopped: 'failed',
};
const jobPrefix = 'rq:job:';

const format: QueueFormat = {
  name: 'RQ',
  showsEnd: true,
  settings: { retry: "the interval of Retry, or the worker's job_monitoring_interval" },
  owns: (key) => key.startsWith('rq:'),
  useOf(statement) {
    const [key = ''] = keysOf(statement);
    if (!key.startsWith('rq:')) return undefined;
    if (!key.startsWith('rq:queue:')) return 'other';
    return /^BL(POP|MOVE)$/.test(statement.text) ? 'fetch' : /^[LR]PUSH$/.test(statement.text) ? 'enqueue' : 'other';
  },
  channelsOf: keysOf,
  jobsIn: (data) =>
    data.flatMap(({ name: key, row }): Job | [] => {
      const { origin, description, status } = fieldsIn(row.value);
      if (!key.startsWith(jobPrefix) || origin === undefined) return [];
      const id = key.slice(jobPrefix.length);
      const channel = `rq:queue:${origin}`;
      // The arguments themselves are pickled.
      const [, name = 'job', payload = String(description)] = /^([\w.]+)(\(.*)$/s.exec(String(description)) ?? [];
      const state = states[String(status)] ?? (membersOf(data, channel).includes(id) ? 'ready' : 'active');
      return { id, name, payload, channel, state };
    }),
};

export const rq: Recognizer = (fetch) => (format.useOf(fetch) === 'fetch' ? format : undefined);
