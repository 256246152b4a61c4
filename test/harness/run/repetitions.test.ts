import { expect, test } from 'vitest';
import { attemptOf, type Changes, type Symptoms, withRepetitions } from '../../../harness/run/repetitions.ts';
import { EnvironmentError } from '../../../harness/support/errors.ts';

/** The changes of each attempt at a run of speed 9. */
async function attemptsOf(outcomeOf: (changes: Changes) => Symptoms | Error, signal?: AbortSignal) {
  const attempts: Omit<Changes, 'notes'>[] = [];
  function start({ notes: _, ...changes }: Changes) {
    attempts.push(changes);
    const outcome = outcomeOf(changes);
    const result = outcome instanceof Error ? Promise.reject<Symptoms>(outcome) : Promise.resolve(outcome);
    return attemptOf(result, (symptoms) => symptoms, changes.speed ?? 9);
  }
  await withRepetitions(['forSameLoop', 'slower'], start, signal).catch(() => undefined);
  return attempts;
}

test('a repetition never replaces a violation', async () => {
  expect(await attemptsOf(() => ({ failedStart: 'not ready', hasViolation: true }))).toEqual([{}]);
});

test('a failed start is repeated at a lower speed, unless the run was interrupted or the harness is at fault', async () => {
  expect(await attemptsOf(() => new EnvironmentError('no start'))).toEqual([{}, { speed: 3 }]);
  expect(await attemptsOf(() => ({ failedStart: 'not ready' }), AbortSignal.abort())).toEqual([{}]);
  expect(await attemptsOf(() => new TypeError('a bug'))).toEqual([{}]);
});
