/** A team's own queue in a Redis list. */
import type { Statement } from '../../../databases/statements/exchange.ts';
import { fieldsIn, keysOf, membersOf, parsed, type QueueFormat } from '../format.ts';
import { jobNameIn } from './custom-table.ts';

const pop = /^B?([LR]POP|RPOPLPUSH|LMOVE)$|^BLMPOP$/;

export const poppedLists = (statement: Statement): string[] => (pop.test(statement.text) ? keysOf(statement) : []);

/** A list of jobs in progress, as with BLMOVE, remains ordinary data. */
export const customList = (keys: readonly string[]): QueueFormat => ({
  name: keys.join(', '),
  showsEnd: false,
  custom: 'list',
  settings: { poll: "the worker's sleep between polls", retry: 'its delay before a retry' },
  owns: (key) => keys.includes(key),
  useOf(statement) {
    if (!keysOf(statement).some((key) => keys.includes(key))) return undefined;
    return pop.test(statement.text) ? 'fetch' : /^[LR]PUSH/.test(statement.text) ? 'enqueue' : undefined;
  },
  channelsOf: keysOf,
  jobsIn: (data) =>
    keys.flatMap((key) =>
      membersOf(data, key).map((element) => ({
        id: `${key} ${element}`,
        isAnonymous: true,
        name: jobNameIn(fieldsIn(element)) ?? key,
        payload: parsed(element),
        channel: key,
        state: 'ready',
      })),
    ),
});
