import type { Json } from '../../../system-under-test/contract/json.ts';
import { applicationExperiments } from './applications.ts';
import { type Expected, type Experiment, type Step, SystemFileError, type Trial } from './experiment.ts';
import { feedExperiments } from './feeds.ts';
import { listingExperiments } from './listings.ts';
import { lockExperiments } from './locks.ts';
import { queueAndLogExperiments } from './queues-and-logs.ts';
import { transactionExperiments } from './transactions.ts';

/** Only custom workloads write these, so a system need not support them. */
const unusualValues: readonly (readonly [kind: string, value: Json])[] = [
  ['large numbers', 2 ** 53 - 1],
  ['strings', '7'],
  ['non-ASCII strings', 'žluťoučký 🐎'],
  ['long strings', 'x'.repeat(20_000)],
  ['objects', { n: 1, by: 'p0' }],
];

async function writeAndRead(trial: Trial, value: Json): Promise<void> {
  await trial.expect(['write', trial.key('x'), value], {}, 'a write returns nothing');
  const why = `another client has just written ${JSON.stringify(value).slice(0, 60)}`;
  await trial.expectElsewhere(['read', trial.key('x')], { value }, why);
}

/** Nodes that share a counter need a lock, which may work only on one network. */
async function addConcurrently(trial: Trial): Promise<void> {
  const key = trial.key('contended-counter');
  const results = await trial.performConcurrently(Array.from({ length: 12 }, (): Step => ['counter-add', key, 1]));
  const kinds = results.map(({ outcome }) => outcome.kind);
  if (kinds.includes('info')) return;
  const total = kinds.filter((kind) => kind === 'ok').length;
  await trial.expectElsewhere(['counter-read', key], { value: total }, `${total} concurrent clients each added 1`);
}

export const experiments: readonly Experiment[] = [
  {
    needs: ['read'],
    shows: 'an unwritten key reads as null',
    perform: async (trial) => {
      await trial.expect(
        ['read', trial.key('nobody')],
        { value: null },
        'this key was never written, so it must be null',
      );
    },
  },
  {
    needs: ['read', 'write'],
    shows: 'a written value can be read by another client on another node',
    async perform(trial) {
      for (const value of [7, 1000]) await writeAndRead(trial, value);
      for (const [kind, value] of unusualValues) {
        try {
          await writeAndRead(trial, value);
        } catch (error) {
          if (!(error instanceof SystemFileError)) throw error;
          return `${kind} do not work, but no built-in workload writes them: ${error.message}`;
        }
      }
      return undefined;
    },
  },
  {
    needs: ['read', 'cas'],
    shows: 'a compare-and-set succeeds if the value matches, and returns false otherwise',
    async perform(trial) {
      const swap = (from: Json, to: Json, result: boolean, why: string) =>
        trial.expect(['cas', trial.key('swapped'), [from, to]], { result }, why);
      await swap(null, 1, true, 'this key was never written, so the swap from null must return true');
      await swap(null, 5, false, 'the key holds 1 and not null, so the swap must return false');
      await swap(1, 2, true, 'the key holds 1, so the swap must return true');
      await swap(1, 3, false, 'the key holds 2 and not 1, so the swap must return false');
      await trial.expect(['read', trial.key('swapped')], { value: 2 }, 'the last successful swap set it to 2');
    },
  },
  {
    needs: ['read', 'cas'],
    shows: 'no two of ten concurrent swaps replace the same value',
    needsLinearizableWrites: true,
    async perform(trial) {
      const key = trial.key('contended');
      await trial.expect(['cas', key, [null, 0]], { result: true }, 'this key was never written');
      let done = 0;
      for (let round = 0; round < 5; round++) {
        const { value } = await trial.expect(['read', key], () => true, 'a read returns the value');
        const swaps = Array.from(
          { length: 10 },
          (_, client): Step => ['cas', key, [value as Json, 10 * round + client + 1]],
        );
        const results = await trial.performConcurrently(swaps);
        const won = results.filter(({ outcome }) => outcome.kind === 'ok' && outcome.result === true);
        if (won.length > 1)
          throw new SystemFileError(
            won[1]!.origin.rule,
            `${won.length} concurrent clients each swapped ${value} for another value`,
          );
        done += won.length;
      }
      if (done === 0)
        throw new SystemFileError(trial.placeOf('cas'), 'none of ten concurrent swaps succeeded in any round');
    },
  },
  {
    needs: ['read', 'write', 'delete'],
    shows: 'a deleted key reads as null, and other keys remain',
    async perform(trial) {
      // One name is a prefix of the other, to catch the delete of a range.
      const deleted = trial.key('deleted');
      const kept = `${deleted}0`;
      for (const key of [deleted, kept]) {
        await trial.expect(['write', key, 1], {}, 'a write returns nothing');
        await trial.expectElsewhere(['read', key], { value: 1 }, 'another client has just written 1');
      }
      await trial.expect(['delete', deleted], { result: true }, 'the key exists, so the delete must return true');
      await trial.expectElsewhere(['read', deleted], { value: null }, 'another client has just deleted this key');
      await trial.expectElsewhere(['read', kept], { value: 1 }, 'only another key was deleted');
    },
  },
  {
    needs: ['read', 'write', 'compare-and-delete'],
    shows: 'a conditional delete succeeds only if the value matches',
    async perform(trial) {
      const key = trial.key('compared');
      for (const value of [1, 2]) {
        await trial.expect(['write', key, value], {}, 'a write returns nothing');
        await trial.expectElsewhere(['read', key], { value }, `another client has just written ${value}`);
      }
      await trial.expect(['compare-and-delete', key, 1], { result: false }, 'the key holds 2, so it must be false');
      await trial.expect(['compare-and-delete', key, 2], { result: true }, 'the key holds 2, so it must be true');
      await trial.expectElsewhere(['read', key], { value: null }, 'another client has just deleted this key');
    },
  },
  {
    needs: ['set-add', 'set-read'],
    shows: 'a set contains the added elements',
    async perform(trial) {
      await trial.expect(['set-read', trial.key('set')], { value: [] }, 'nothing was added, so it must be []');
      for (const element of [1, 2]) {
        await trial.expect(['set-add', trial.key('set'), element], {}, 'an add returns nothing');
        const holds = ({ value }: Expected): boolean =>
          Array.isArray(value) && value.length === element && value.includes(element);
        const why = `the whole numbers from 1 to ${element} were added`;
        await trial.expectElsewhere(['set-read', trial.key('set')], holds, why);
      }
    },
  },
  {
    needs: ['counter-add', 'counter-read'],
    shows: 'a counter adds up',
    needsLinearizableWrites: true,
    async perform(trial) {
      await trial.expect(['counter-read', trial.key('counter')], { value: 0 }, 'nothing was added, so it must be 0');
      await trial.expect(['counter-add', trial.key('counter'), 5], { result: 5 }, 'the total is 0 + 5');
      await trial.expect(['counter-add', trial.key('counter'), -2], { result: 3 }, 'the total is 5 - 2');
      await trial.expectElsewhere(['counter-read', trial.key('counter')], { value: 3 }, 'the total is 3');
      if (trial.nodes.length > 1) await addConcurrently(trial);
    },
  },
  {
    needs: ['txn'],
    shows: 'a transaction reads null for an unwritten key',
    async perform(trial) {
      const steps: Json = [['r', trial.key('nothing'), null]];
      await trial.expect(['txn', trial.key('t'), steps], { value: steps }, 'this key was never written');
    },
  },
  ...transactionExperiments,
  ...listingExperiments,
  ...queueAndLogExperiments,
  ...applicationExperiments,
  ...feedExperiments,
  ...lockExperiments,
];
