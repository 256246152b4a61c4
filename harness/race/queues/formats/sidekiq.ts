import type { Data } from '../../../../checkers/races/outcome.ts';
import { fieldsIn, type Job, keysOf, membersOf, parsed, type QueueFormat, type Recognizer } from '../format.ts';

const sets: Readonly<Record<string, Job['state']>> = { schedule: 'delayed', retry: 'delayed', dead: 'failed' };
/** Also its metrics, and the keys of a process, which start with host:pid:nonce. */
const ownKey =
  /^(queue:|stat:(processed|failed)|[jh]\||(queues|processes|process_cleanup|schedule|retry|dead)$|[\w.-]+:\d+:[\da-f]{12}\b)/;

function jobOf(key: string, message: string): Job {
  const { jid, class: name = key, wrapped, args = parsed(message) } = fieldsIn(message);
  return {
    id: String(jid ?? message),
    isAnonymous: jid === undefined,
    name: String(wrapped ?? name),
    // Active Job wraps the arguments.
    payload: wrapped === undefined ? args : (fieldsIn((args as Data[])[0]).arguments ?? args),
    channel: key,
    state: sets[key] ?? 'ready',
  };
}

/** A job that has been fetched is stored nowhere. */
const format: QueueFormat = {
  name: 'Sidekiq',
  showsEnd: false,
  settings: { retry: 'sidekiq_retry_in and average_scheduled_poll_interval' },
  owns: (key) => ownKey.test(key),
  useOf(statement) {
    const [key = ''] = keysOf(statement);
    if (!ownKey.test(key)) return undefined;
    if (statement.text === 'BRPOP') return 'fetch';
    if (key === 'queues') return 'upkeep';
    return statement.text === 'LPUSH' || (statement.text === 'ZADD' && key === 'schedule') ? 'enqueue' : 'other';
  },
  channelsOf: keysOf,
  jobsIn: (data) =>
    data
      .filter(({ name }) => name.startsWith('queue:') || name in sets)
      .flatMap(({ name }) =>
        membersOf(data, name)
          .reverse()
          .map((message) => jobOf(name, message)),
      ),
};

/** Its fetch has a fixed timeout. */
export const sidekiq: Recognizer = (fetch) =>
  fetch.text === 'BRPOP' &&
  Number(fetch.parameters.at(-1)) === 2 &&
  keysOf(fetch).every((key) => key.startsWith('queue:'))
    ? format
    : undefined;
