import { distance } from 'fastest-levenshtein';
import { isKeyedTransaction } from '../../../checkers/history/formats/transaction-event.ts';
import { ABSENT, type History } from '../../../checkers/history/history.ts';
import { aliases } from '../../../checkers/history/plain-names.ts';
import { isList } from '../../../checkers/history/tables/values.ts';
import { shellWord } from '../../support/format.ts';
import type { ReadSettings } from './read.ts';

/** A file with more unknown names was probably made for another model. */
const maxNames = 5;
const maxSampledOperations = 1000;

/** Suggests options under which an undecided history might be decided, one line each. */
export function hintsFor(history: History, { operations, keyed, rename = {} }: ReadSettings): string[] {
  if (operations === undefined || operations.length === 0) return [];
  if (!operations.includes('poll') && hasKafkaOperations(history))
    return ['the operations look like those of a Kafka test; if they are, use --model kafka'];
  if (keyed === undefined && operations.includes('txn') && hasKeyedTransactions(history))
    return ['the values look like [key, transaction] pairs; if they are, add --keyed'];
  const used = Array.from(new Set(history.f), (id) => history.names.get(id));
  const unknown = used.filter((name) => !operations.includes(name));
  const hints = unknown.slice(0, maxNames).map((name) => {
    const inFile = nameInFile(name, history, rename);
    const target = closest(name, operations, used);
    const renamed = inFile === name ? '' : `, read from "${inFile}"`;
    return (
      `the model has no operation "${name}"${renamed} (it has ${operations.join(', ')}); ` +
      `if it means ${target}, add --rename ${shellWord(`${inFile}=${target}`)}; ` +
      `if it has no effect on the data, add --ignore ${shellWord(inFile)}`
    );
  });
  const more = unknown.length - hints.length;
  return more === 0 ? hints : [...hints, `${more} more names are unknown; check --model`];
}

const hasKafkaOperations = ({ input, values }: History): boolean =>
  input.subarray(0, maxSampledOperations).some((id) => {
    const steps = id === ABSENT ? null : values.get(id);
    return isList(steps) && steps.some((step) => isList(step) && (step[0] === 'send' || step[0] === 'poll'));
  });

const hasKeyedTransactions = ({ keys, input, values }: History): boolean =>
  keys.size === 0 && input.some((id) => id !== ABSENT && isKeyedTransaction(values.get(id)));

/** The options refer to names as they appear in the file, but the reader may have renamed this one. */
function nameInFile(name: string, { names }: History, rename: Readonly<Record<string, string>>): string {
  const renamed = Object.keys(rename).find((from) => rename[from] === name);
  // Names are numbered as they appear, and an alias is replaced after the whole file was read.
  const alias = aliases.find(
    ([from, to]) => to === name && names.find(from) !== ABSENT && names.find(from) < names.find(name),
  );
  return renamed ?? alias?.[0] ?? name;
}

/** Words that tests use for the same kind of operation. */
const synonyms = [
  ['read', 'get', 'fetch', 'load', 'select', 'lookup', 'query', 'scan', 'list', 'poll'],
  ['write', 'put', 'set', 'store', 'update', 'insert', 'propose'],
  ['add', 'insert', 'append', 'inc', 'incr', 'increment', 'put', 'write', 'broadcast'],
  ['enqueue', 'produce', 'push', 'send', 'publish', 'put', 'offer', 'write'],
  ['dequeue', 'fetch', 'pop', 'poll', 'take', 'receive', 'consume', 'get'],
  ['cas', 'compare-and-set', 'compare-and-swap'],
  ['acquire', 'lock'],
  ['release', 'unlock'],
  ['delete', 'remove', 'del'],
];

/** Prefers a name that the unknown one contains or misspells, then a synonym, then one that the history lacks. */
function closest(name: string, known: readonly string[], used: readonly string[]): string {
  const lower = name.toLowerCase();
  const words = [lower, ...lower.split(/[^a-z]+/)];
  const rank = (candidate: string): number => {
    if (words.includes(candidate) || distance(lower, candidate) <= candidate.length / 4) return 0;
    if (synonyms.some((group) => group.includes(candidate) && words.some((word) => group.includes(word)))) return 1;
    return used.includes(candidate) ? 3 : 2;
  };
  return known.toSorted((a, b) => rank(a) - rank(b) || distance(lower, a) - distance(lower, b))[0]!;
}
