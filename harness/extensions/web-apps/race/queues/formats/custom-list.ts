/** A team's own queue in Redis: a list of jobs, or a list that wakes the worker for the jobs in other keys. */
import type { Statement } from '../../../databases/statements/exchange.ts';
import type { Claims } from '../claims.ts';
import {
  fieldsIn,
  isScript,
  type Job,
  keysOf,
  maxAwaitedDelayMs,
  membersOf,
  parsed,
  type QueueData,
  type QueueFormat,
} from '../format.ts';
import { jobNameIn } from './custom-table.ts';

const pop = /^B?([LR]POP|RPOPLPUSH|LMOVE)$|^BLMPOP$/;
/** Scores in these ranges are times, from 2001 to 2286. */
const epochs = [
  { min: 1e9, max: 1e10, unitMs: 1000 },
  { min: 1e12, max: 1e13, unitMs: 1 },
];

export const poppedLists = (statement: Statement): string[] => (pop.test(statement.text) ? keysOf(statement) : []);

function timeOfScore(score: number): number | undefined {
  const epoch = epochs.find(({ min, max }) => score >= min && score < max);
  return epoch && score * epoch.unitMs;
}

/** An element may be the id of a job whose payload is in a hash among `companions`. */
function jobsAt(key: string, data: QueueData, companions: readonly string[]): Job[] {
  const { type, value } = data.find(({ name }) => name === key)?.row ?? {};
  if (type !== 'list' && type !== 'set' && type !== 'zset') return [];
  const hashes = data
    .filter(({ name, row }) => row.type === 'hash' && companions.includes(name))
    .map(({ row }) => fieldsIn(row.value));
  return membersOf(data, key).map((element) => {
    const payload = parsed(hashes.find((hash) => Object.hasOwn(hash, element))?.[element] ?? element);
    const dueMs = type === 'zset' ? timeOfScore(Number(fieldsIn(value)[element])) : undefined;
    return {
      id: `${key} ${element}`,
      isAnonymous: true,
      name: jobNameIn(fieldsIn(payload)) ?? key,
      payload,
      dueMs,
      state: (dueMs ?? 0) > Date.now() + maxAwaitedDelayMs ? 'delayed' : 'ready',
    };
  });
}

/** A list of jobs in progress, as with BLMOVE, remains ordinary data. */
export function customList(keys: readonly string[], claims: Claims): QueueFormat {
  const lists = new Set(keys);
  /** The other keys in which a job has been due. */
  const sources = new Set<string>();
  const isWakeList = (list: string): boolean => claims.companionsOf(list).some((key) => sources.has(key));
  return {
    name: keys.join(', '),
    showsEnd: false,
    custom: 'list',
    settings: { poll: "the worker's sleep between polls", retry: 'its delay before a retry' },
    lists,
    owns: (key) => lists.has(key) || sources.has(key),
    useOf(statement) {
      const used = keysOf(statement);
      const list = claims.listOf(statement);
      // Holding a script that takes no known job, such as one that promotes delayed jobs, would stop the worker.
      if (list !== undefined && lists.has(list))
        return !isScript(statement) || used.some((key) => sources.has(key)) ? 'fetch' : 'upkeep';
      if (list !== undefined || !used.some((key) => lists.has(key))) return undefined;
      if (pop.test(statement.text)) return 'fetch';
      const adds = isScript(statement) ? !claims.isUnprompted(statement) : /^[LR]PUSH/.test(statement.text);
      return adds ? 'enqueue' : undefined;
    },
    channelsOf: keysOf,
    jobsIn(data) {
      const companions = [...lists].flatMap((list) => claims.companionsOf(list));
      const candidates = new Set([...lists].flatMap((list) => claims.sourcesOf(list)));
      const claimable = [...candidates]
        .filter((key) => !lists.has(key))
        .flatMap((key) => {
          const jobs = jobsAt(key, data, companions);
          if (jobs.some(({ dueMs = 0 }) => dueMs <= Date.now())) sources.add(key);
          return sources.has(key) ? jobs : [];
        });
      const listed = [...lists].flatMap((list) =>
        jobsAt(list, data, companions)
          // A worker may also try an urgent list before it blocks on the usual one, whose elements are whole jobs.
          .filter(({ id }) => !isWakeList(list) || Object.keys(fieldsIn(id.slice(list.length + 1))).length > 0)
          .map((job) => ({ ...job, channel: list })),
      );
      return [...claimable, ...listed];
    },
  };
}
