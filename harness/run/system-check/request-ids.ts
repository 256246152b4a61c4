import { canonical } from '../../../checkers/history/tables/values.ts';
import type { Json } from '../../../system-under-test/contract/json.ts';
import { type Expected, type Step, SystemFileError, type Trial } from './experiment.ts';
import { changesOf, type Sample, stepOf } from './sample-operations.ts';

/** For each operation whose result does not show a second execution: how to undo its effect, and how to see that. */
const overwrites: Readonly<Record<string, (key: string) => { change: Step; read: Step; value: Json }>> = {
  write: (key) => ({ change: ['write', key, 2], read: ['read', key], value: 2 }),
  delete: (key) => ({ change: ['write', key, 2], read: ['read', key], value: 2 }),
  txn: (key) => ({
    change: ['txn', key, [['w', key, 2]]],
    read: ['txn', key, [['r', key, null]]],
    value: [['r', key, 2]],
  }),
};

/** Sends each operation with an id twice. Resolves to a note on those that cannot be checked that way. */
export async function checkRequestIds(trial: Trial): Promise<string | undefined> {
  const names = trial.system.requestIds?.operations ?? [];
  const samples = changesOf(trial.system).filter(({ name }) => names.includes(name));
  for (const sample of samples) await sendTwice(trial, sample);
  const others = names.filter((name) => !samples.some((sample) => sample.name === name));
  return others.length === 0 ? undefined : `only a run sends these again: ${others.join(', ')}`;
}

async function sendTwice(trial: Trial, sample: Sample): Promise<void> {
  const { name, effect } = sample;
  const key = trial.key(`${name}-twice`);
  const offers = ([operation]: Step): boolean => Object.hasOwn(trial.system.operations, operation);
  const overwrite = overwrites[name]?.(key);
  const later = overwrite && offers(overwrite.change) && offers(overwrite.read) ? overwrite : undefined;
  if (name === 'delete' && later !== undefined) await trial.perform(['write', key, 1]);
  const step: Step = [name, key, stepOf(sample, key)[2], trial.newRequestId({ f: name })];
  const first = await trial.expect(step, () => true, 'it has a new id');
  if (later !== undefined) await trial.expect(later.change, () => true, 'it has a new id');

  const { outcome, origin } = await trial.perform(step, trial.nodes.at(-1));
  const advice = `pass requestId on as the system expects it, or remove ${name} from 'requestIds'`;
  if (outcome.kind === 'ok' && resultOf(outcome) !== resultOf(first))
    throw new SystemFileError(
      origin.rule,
      `${name} returned ${resultOf(first)}, and ${resultOf(outcome)} when it was sent again with the same id; ${advice}`,
    );
  const why = `a ${name} that was sent again with the same id must have no effect; ${advice}`;
  if (later !== undefined) await trial.expectElsewhere(later.read, { value: later.value }, why);
  else if (effect !== undefined && offers([effect.read, key]))
    await trial.expectElsewhere([effect.read, key], { value: effect.value }, why);
}

const resultOf = ({ result = null }: Expected): string => canonical(typeof result === 'object' ? null : result);
