/** Celery with Redis as its broker. */
import type { Data, Fields } from '../../../../checkers/races/outcome.ts';
import { fieldsIn, isDueSoon, type Job, keysOf, membersOf, parsed, type Recognizer, timeIn } from '../format.ts';

/** Between the name of a queue and a priority. */
const separator = '\x06\x16';
const queueOf = (key: string): string => key.split(separator)[0]!;
const ownKey = /^(_kombu\.|unacked(_index|_mutex)?$|celery-task(set)?-meta-|\/\d+\.celery)|\.celery\.pidbox/;

function jobOf(message: Fields, channel: string, isFetched: boolean): Job {
  const { id, task, eta, retries, argsrepr = null } = fieldsIn(message.headers);
  const body = parsed(Buffer.from(String(message.body), 'base64').toString());
  const [args, named] = Array.isArray(body) ? body : [argsrepr, {}];
  // A worker fetches a retry at once, and keeps it until it is due.
  const isDelayed = !isDueSoon(eta) && !retries;
  return {
    id: String(id),
    name: String(task),
    payload: Object.keys(named).length === 0 ? args : [args, named],
    channel,
    dueMs: timeIn(eta),
    state: isDelayed ? 'delayed' : isFetched ? 'active' : 'ready',
  };
}

export const celery: Recognizer = (fetch) => {
  const keys = keysOf(fetch);
  if (fetch.text !== 'BRPOP' || !keys.some((key) => key.includes(separator))) return undefined;
  const queues = [...new Set(keys.map(queueOf))].filter((key) => !ownKey.test(key)).sort();
  const isQueue = (key: string): boolean => queues.includes(queueOf(key));
  if (queues.length === 0) return undefined;
  return {
    name: `${queues}` === 'celery' ? 'Celery' : `Celery ${queues}`,
    // By default, a worker acknowledges a task before it runs it.
    showsEnd: false,
    settings: { retry: 'default_retry_delay, or visibility_timeout' },
    owns: (key) => isQueue(key) || ownKey.test(key),
    useOf(statement) {
      const own = keysOf(statement);
      if (!own.some(isQueue)) return own.some((key) => ownKey.test(key)) ? 'upkeep' : undefined;
      return statement.text === 'BRPOP' ? 'fetch' : statement.text === 'LPUSH' ? 'enqueue' : 'upkeep';
    },
    channelsOf: (statement) => keysOf(statement).map(queueOf),
    jobsIn: (data) =>
      data.flatMap(({ name, row }) => {
        if (isQueue(name))
          return membersOf(data, name)
            .reverse()
            .map((one) => jobOf(fieldsIn(one), queueOf(name), false));
        const unacknowledged = Object.values(name === 'unacked' ? fieldsIn(row.value) : {});
        return unacknowledged
          .map((entry) => parsed(entry) as [message: Fields, exchange: Data, queue: string])
          .flatMap(([message, , queue]) => (isQueue(queue) ? jobOf(message, queue, true) : []));
      }),
  };
};
