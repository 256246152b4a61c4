/** Celery with Redis as its broker. */

import type { Data, Fields } from '../../../checker/outcome.ts';
import type { Statement } from '../../../databases/statements/exchange.ts';
import { fieldsIn, isDueSoon, type Job, keysOf, membersOf, parsed, type Recognizer, timeIn } from '../format.ts';

/** The default of `sep`, between the name of a queue and a priority. */
const defaultSeparator = '\x06\x16';
/** Each follows the broker's `global_keyprefix`. */
const brokerKey = /^(.*?)(_kombu\.|unacked(_index|_mutex)?$|\/\d+\.celery)/;
/** The result backend has a prefix of its own. */
const otherKey = /celery-task(set)?-meta-|\.celery\.pidbox/;

/** A fetch lists all queues for the first of the `priority_steps`, and then again with the suffix of each further step. */
function queuesIn(keys: readonly string[]): string[] {
  if (keys.some((key) => key.includes(defaultSeparator))) return keys.map((key) => key.split(defaultSeparator)[0]!);
  function repeatsAfter(count: number): boolean {
    const separators = keys.slice(count).map((key, at) => {
      const queue = keys[at % count]!;
      return key.startsWith(queue) ? /^(.*\D)\d+$/.exec(key.slice(queue.length))?.[1] : undefined;
    });
    return keys.length % count === 0 && separators.every((one) => one !== undefined && one === separators[0]);
  }
  return keys.slice(0, keys.findIndex((_, at) => repeatsAfter(at + 1)) + 1);
}

/** A worker binds each queue to its exchange before it fetches. The entry ends with the name of the queue. */
function binds({ text, parameters }: Statement, queue: string): boolean {
  const [key = '', entry = ''] = parameters.map(String);
  const prefix = text === 'SADD' ? /^(.*)_kombu\.binding\./.exec(key)?.[1] : undefined;
  return prefix !== undefined && queue.startsWith(prefix) && entry.endsWith(queue.slice(prefix.length));
}

function jobOf(message: Fields, channel: string, isFetched: boolean): Job {
  const body = parsed(Buffer.from(String(message.body), 'base64').toString());
  // With `task_protocol = 1`, everything is in the body.
  const fields = { ...fieldsIn(body), ...fieldsIn(message.headers) };
  const { id, task, eta, retries, argsrepr = null } = fields;
  const [args, named] = Array.isArray(body) ? body : [fields.args ?? argsrepr, fields.kwargs ?? {}];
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

export const celery: Recognizer = (fetch, earlier) => {
  if (fetch.text !== 'BRPOP') return undefined;
  const keys = keysOf(fetch).filter((key) => !otherKey.test(key));
  const queues = [...new Set(queuesIn(keys))].sort();
  const isBound = queues.some((queue) => earlier.some((statement) => binds(statement, queue)));
  if (!isBound && !keys.some((key) => key.includes(defaultSeparator))) return undefined;
  const lists = new Set(keys);
  const prefixOf = (key: string): string | undefined => brokerKey.exec(key)?.[1];
  function isInternal(key: string): boolean {
    const prefix = prefixOf(key);
    return otherKey.test(key) || (prefix !== undefined && keys.every((list) => list.startsWith(prefix)));
  }
  return {
    name: `${queues}` === 'celery' ? 'Celery' : `Celery ${queues}`,
    // By default, a worker acknowledges a task before it runs it.
    showsEnd: false,
    settings: { retry: 'default_retry_delay, or visibility_timeout' },
    lists,
    owns: (key) => lists.has(key) || isInternal(key),
    useOf(statement) {
      const own = keysOf(statement);
      if (!own.some((key) => lists.has(key))) return own.some(isInternal) ? 'upkeep' : undefined;
      return statement.text === 'BRPOP' ? 'fetch' : statement.text === 'LPUSH' ? 'enqueue' : 'upkeep';
    },
    channelsOf: keysOf,
    jobsIn: (data) =>
      data.flatMap(({ name, row }) => {
        if (lists.has(name))
          return membersOf(data, name)
            .reverse()
            .map((one) => jobOf(fieldsIn(one), name, false));
        const unacknowledged = Object.values(name.endsWith('unacked') ? fieldsIn(row.value) : {});
        return unacknowledged
          .map((entry) => parsed(entry) as [message: Fields, exchange: Data, routingKey: string])
          .flatMap(([message, , routingKey]) => {
            const list = prefixOf(name) + routingKey;
            return lists.has(list) ? jobOf(message, list, true) : [];
          });
      }),
  };
};
