import type { Data } from '../../../checker/outcome.ts';
import { fieldsIn, type Job, keysOf, membersOf, parsed, type QueueFormat, type Recognizer } from '../format.ts';

const sets: Readonly<Record<string, Job['state']>> = { schedule: 'delayed', retry: 'delayed', dead: 'failed' };
/** Also its metrics, and the keys of a process, which start with host:pid:nonce. */
const ownKey =
  /^(queue:|stat:(processed|failed)|[jh]\||(queues|processes|process_cleanup|schedule|retry|dead)$|[\w.-]+:\d+:[\da-f]{12}\b)/;

function jobOf(key: string, message: string, state: Job['state']): Job {
  const { jid, class: name = key, wrapped, args = parsed(message) } = fieldsIn(message);
  return {
    id: String(jid ?? message),
    isAnonymous: jid === undefined,
    name: String(wrapped ?? name),
    // Active Job wraps the arguments.
    payload: wrapped === undefined ? args : (fieldsIn((args as Data[])[0]).arguments ?? args),
    channel: key,
    state,
  };
}

/** A job that has been fetched is stored nowhere. `namespace` is empty, or ends with a colon. */
function formatIn(namespace: string): QueueFormat {
  const localNameOf = (key = ''): string => (key.startsWith(namespace) ? key.slice(namespace.length) : '');
  return {
    name: namespace === '' ? 'Sidekiq' : `Sidekiq ${namespace.slice(0, -1)}`,
    showsEnd: false,
    settings: { retry: 'sidekiq_retry_in and average_scheduled_poll_interval' },
    owns: (key) => ownKey.test(localNameOf(key)),
    useOf(statement) {
      const key = localNameOf(keysOf(statement)[0]);
      if (!ownKey.test(key)) return undefined;
      if (statement.text === 'BRPOP') return 'fetch';
      if (key === 'queues') return 'upkeep';
      return statement.text === 'LPUSH' || (statement.text === 'ZADD' && key === 'schedule') ? 'enqueue' : 'other';
    },
    channelsOf: keysOf,
    jobsIn: (data) =>
      data.flatMap(({ name: key }) => {
        const name = localNameOf(key);
        const state = name.startsWith('queue:') ? 'ready' : sets[name];
        if (state === undefined) return [];
        return membersOf(data, key)
          .reverse()
          .map((message) => jobOf(key, message, state));
      }),
  };
}

/** Its fetch has a fixed timeout. */
export const sidekiq: Recognizer = (fetch) => {
  if (fetch.text !== 'BRPOP' || Number(fetch.parameters.at(-1)) !== 2) return undefined;
  const [namespace, ...others] = keysOf(fetch).map((key) => /^(|.*?:)queue:/.exec(key)?.[1]);
  return namespace !== undefined && others.every((other) => other === namespace) ? formatIn(namespace) : undefined;
};
