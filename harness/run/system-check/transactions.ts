import type { Json } from '../../../system-under-test/contract/json.ts';
import { type Expected, type Experiment, type Step, SystemFileError, type Trial } from './experiment.ts';

/** A kind of transaction: its write step and the resulting value. */
interface Kind {
  readonly name: string;
  readonly write: string;
  /** The value of a new key after these numbers were written to it in order. */
  readonly holds: (written: readonly number[]) => Json;
  /** Whether `held` is possible after these numbers, and perhaps others, were written in any order. */
  readonly accountsFor: (written: readonly number[], held: Json) => boolean;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

const kinds: readonly Kind[] = [
  { name: 'txn', write: 'w', holds: (written) => written.at(-1)!, accountsFor: () => true },
  {
    name: 'list-txn',
    write: 'append',
    holds: (written) => written,
    accountsFor: (written, held) => Array.isArray(held) && written.every((number) => held.includes(number)),
  },
  { name: 'counter-txn', write: 'add', holds: sum, accountsFor: (written, held) => Number(held) >= sum(written) },
];

/** Enough concurrent writers to cause a lost update if the system file does an unchecked read-modify-write. */
const writers = [1, 2, 3, 4, 5, 6, 7, 8];

export const transactionExperiments: readonly Experiment[] = kinds.flatMap((kind) => [
  { needs: [kind.name], shows: `a ${kind.name} reads and writes in order`, perform: (trial) => inOrder(kind, trial) },
  {
    needs: [kind.name],
    shows: `no ${kind.name} partially overwrites another`,
    perform: (trial) => concurrently(kind, trial),
  },
  {
    needs: [kind.name, `${kind.name}-abort`],
    shows: `a ${kind.name}-abort fails, and leaves nothing behind`,
    perform: (trial) => aborted(kind, trial),
  },
]);

async function aborted({ name, write, holds }: Kind, trial: Trial): Promise<void> {
  const key = trial.key(`${name}-abort`);
  await trial.expect([name, key, [[write, key, 1]]], () => true, 'it writes a new key');
  await trial.expect([`${name}-abort`, key, [[write, key, 2]]], { result: true }, 'it must make the transaction fail');
  const why = `the last ${name} that wrote this key was aborted`;
  await trial.expectElsewhere([name, key, [['r', key, null]]], { value: [['r', key, holds([1])]] }, why);
}

async function inOrder({ name, write, holds }: Kind, trial: Trial): Promise<void> {
  const key = trial.key(`${name}-in-order`);
  const steps = (first: Json, second: Json): Json => [
    [write, key, 1],
    ['r', key, first],
    [write, key, 2],
    ['r', key, second],
  ];
  const seen = steps(holds([1]), holds([1, 2]));
  await trial.expect(
    [name, key, steps(null, null)],
    { value: seen },
    'reads must see the earlier writes of their transaction',
  );
  const why = 'a transaction of another client has just written this key';
  await trial.expectElsewhere([name, key, [['r', key, null]]], { value: [['r', key, holds([1, 2])]] }, why);
}

/** All clients write to the same two keys, which must end up equal. */
async function concurrently({ name, write, accountsFor }: Kind, trial: Trial): Promise<void> {
  const keys = ['left', 'right'].map((side) => trial.key(`${name}-${side}`));
  const all = (kind: string, value: Json): Step => [name, keys[0]!, keys.map((key) => [kind, key, value])];
  const results = await trial.performConcurrently(writers.map((number) => all(write, number)));
  const written = writers.filter((_, at) => results[at]!.outcome.kind === 'ok');
  const isWhole = ({ value }: Expected): boolean => {
    const [left, right] = (value as readonly (readonly [string, string, Json])[]).map(([, , held]) => held);
    return JSON.stringify(left) === JSON.stringify(right) && accountsFor(written, left!);
  };
  const why = `clients concurrently applied ["${write}", key, N] to both keys, and succeeded with N = ${written.join(', ')}`;
  await trial.expectElsewhere(all('r', null), isWhole, why).catch((error: Error) => {
    throw new SystemFileError(results[0]!.origin.body, error.message, { cause: error });
  });
}
