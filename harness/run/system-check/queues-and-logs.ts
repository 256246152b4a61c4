import { fieldsIn, isList, type Json } from '../../../system-under-test/contract/json.ts';
import { type Experiment, SystemFileError } from './experiment.ts';

const elementIn = (taken: Json | undefined): Json | undefined => fieldsIn(taken).element ?? taken;

export const queueAndLogExperiments: readonly Experiment[] = [
  {
    needs: ['enqueue', 'dequeue'],
    shows: 'two concurrent dequeues return different elements',
    async perform(trial) {
      const queue = trial.key('queue');
      for (const element of [1, 2])
        await trial.expect(['enqueue', queue, element], () => true, 'an enqueue returns nothing');
      const results = await trial.performConcurrently([
        ['dequeue', queue],
        ['dequeue', queue],
      ]);
      const taken = results.flatMap(({ outcome }) => (outcome.kind === 'ok' && elementIn(outcome.value)) || []);
      const { rule } = results[1]!.origin;
      const unexpected = taken.find((element) => element !== 1 && element !== 2);
      if (unexpected !== undefined)
        throw new SystemFileError(
          rule,
          `dequeue returned ${JSON.stringify(unexpected)}, but only 1 and 2 were enqueued`,
        );
      if (taken.length === 2 && taken[0] === taken[1])
        throw new SystemFileError(rule, `both clients got element ${taken[0]}`);
      if (taken.length === 0) await trial.expect(['dequeue', queue], () => false, '1 and 2 were enqueued');
    },
  },
  {
    needs: ['produce', 'fetch'],
    shows: 'a log returns its records with their assigned offsets, starting at any offset',
    async perform(trial) {
      const log = trial.key('log');
      const records: [number, number][] = [];
      for (const element of [101, 102]) {
        const rises = ({ value }: { value?: Json }) => typeof value === 'number' && value > (records[0]?.[0] ?? -1);
        const { value } = await trial.expect(['produce', log, element], rises, 'it must return an increasing offset');
        records.push([value as number, element]);
      }
      for (const record of records) {
        const text = JSON.stringify(record);
        const begins = ({ value }: { value?: Json }) => isList(value) && JSON.stringify(value[0]) === text;
        await trial.expectElsewhere(
          ['fetch', log, record[0]],
          begins,
          `it must return a list that starts with ${text}`,
        );
      }
    },
  },
];
