import { canonical } from '../../../checkers/history/tables/values.ts';
import { fieldsIn, type Json } from '../../../system-under-test/contract/json.ts';
import { type Experiment, type Step, SystemFileError, type Trial } from './experiment.ts';

const suffixes = ['a', 'b', 'c', 'd', 'e'];
const limit = 2;
const maxPages = 20;

type Entry = readonly [key: string] | readonly [key: string, value: Json];

/** Writes five keys with one prefix, and one on each side of them. Resolves to the prefix. */
async function fill(trial: Trial, name: string): Promise<string> {
  const base = trial.key(name);
  const keys = [`${base}la`, ...suffixes.map((suffix) => `${base}m${suffix}`), `${base}na`];
  for (const [value, key] of keys.entries()) await trial.expect(['write', key, value], {}, 'a write returns nothing');
  return `${base}m`;
}

async function expectScan(
  trial: Trial,
  name: string,
  bounds: object,
  expected: readonly Entry[],
): Promise<string | undefined> {
  const { order = 'ascending', duplicates } = trial.system.guarantees?.listings ?? {};
  const entries: Entry[] = [];
  let cursor: Json = null;
  let pages = 0;
  do {
    const step: Step = [name, undefined, { ...bounds, limit, cursor }];
    const { value, result } = await trial.expect(step, () => true, 'it must return a page');
    entries.push(...(value as readonly Entry[]));
    cursor = fieldsIn(result).cursor ?? null;
  } while (++pages < maxPages && cursor !== null);

  const mistake = (what: string): SystemFileError => new SystemFileError(trial.placeOf(name), `${name} ${what}`);
  if (cursor !== null)
    throw mistake(
      `still returned a cursor after ${maxPages} pages of ${expected.length} keys; pass it on, and return null at the end`,
    );
  const keys = entries.map(([key]) => key);
  const found = order === 'any' ? (duplicates ? [...new Set(keys)] : keys).toSorted() : keys;
  const wanted = (order === 'descending' ? expected.toReversed() : expected).map(([key]) => key);
  if (found.join() !== wanted.join()) {
    const hint = found.toSorted().join() === wanted.toSorted().join() ? "; declare the order in 'listings'" : '';
    throw mistake(
      `with a limit of ${limit} returned [${keys.join(', ')}] in ${pages} pages, but expected [${wanted.join(', ')}]${hint}`,
    );
  }
  const wrong = entries.find(
    (entry) => entry.length > 1 && !expected.some((one) => canonical(one) === canonical(entry)),
  );
  if (wrong !== undefined)
    throw mistake(`returned ${JSON.stringify(wrong[1])} for ${wrong[0]}, which was never written to it`);
  if (pages === 1)
    throw mistake(`returned ${keys.length} keys in one page, although the limit is ${limit}; pass it on`);
  return entries.some(({ length }) => length > 1)
    ? undefined
    : 'the entries have no values, so only their keys are checked';
}

const entriesOf = (prefix: string): Entry[] => suffixes.map((suffix, at) => [prefix + suffix, at + 1]);

export const listingExperiments: readonly Experiment[] = [
  {
    needs: ['write', 'scan-prefix'],
    shows: 'a scan returns the keys with a prefix, in pages',
    async perform(trial) {
      const prefix = await fill(trial, 'prefix');
      const nothing = { prefix: `${prefix}z`, limit, cursor: null };
      await trial.expect(
        ['scan-prefix', undefined, nothing],
        ({ value }) => canonical(value ?? null) === '[]',
        'no key has this prefix',
      );
      return await expectScan(trial, 'scan-prefix', { prefix }, entriesOf(prefix));
    },
  },
  {
    needs: ['write', 'scan-range'],
    shows: 'a range includes its lower bound, but not its upper one',
    async perform(trial) {
      const prefix = await fill(trial, 'range');
      await expectScan(trial, 'scan-range', { from: `${prefix}b`, to: `${prefix}e` }, entriesOf(prefix).slice(1, -1));
    },
  },
];
