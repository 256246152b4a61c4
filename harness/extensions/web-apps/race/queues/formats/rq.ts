import { fieldsIn, type Job, keysOf, membersOf, type QueueFormat, type Recognizer } from '../format.ts';

const states: Readonly<Record<string, Job['state']>> = {
  deferred: 'delayed',
  scheduled: 'delayed',
  finished: 'done',
  canceled: 'done',
  failed: 'failed',
  stopped: 'failed',
};

/** `prefix` ends with `rq:`. Subclasses of its queue, job and worker may put a namespace before that. */
const formatWith = (prefix: string): QueueFormat => ({
  name: prefix === 'rq:' ? 'RQ' : `RQ ${prefix.slice(0, -1)}`,
  showsEnd: true,
  settings: { retry: "the interval of Retry, or the worker's job_monitoring_interval" },
  // The names of its registries are fixed.
  owns: (key) => key.startsWith(prefix) || key.startsWith('rq:'),
  useOf(statement) {
    const [key = ''] = keysOf(statement);
    if (!key.startsWith(`${prefix}queue:`))
      return key.startsWith(prefix) || key.startsWith('rq:') ? 'other' : undefined;
    return /^BL(POP|MOVE)$/.test(statement.text) ? 'fetch' : /^[LR]PUSH$/.test(statement.text) ? 'enqueue' : 'other';
  },
  channelsOf: keysOf,
  jobsIn: (data) =>
    data.flatMap(({ name: key, row }): Job | [] => {
      const { origin, description, status } = fieldsIn(row.value);
      const id = /rq:job:(.+)$/.exec(key)?.[1];
      if (id === undefined || origin === undefined) return [];
      const channel = `${prefix}queue:${origin}`;
      // The arguments themselves are pickled.
      const [, name = 'job', payload = String(description)] = /^([\w.]+)(\(.*)$/s.exec(String(description)) ?? [];
      const state = states[String(status)] ?? (membersOf(data, channel).includes(id) ? 'ready' : 'active');
      return { id, name, payload, channel, state };
    }),
});

export const rq: Recognizer = (fetch) => {
  const prefix = /^((.*\W)?rq:)queue:/.exec(keysOf(fetch)[0] ?? '')?.[1];
  return prefix !== undefined && /^BL(POP|MOVE)$/.test(fetch.text) ? formatWith(prefix) : undefined;
};
