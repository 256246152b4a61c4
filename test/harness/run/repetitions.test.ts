import { expect, test } from 'vitest';
import { TracedStartError } from '../../../harness/cluster/tracing.ts';
import { attemptOf, type Changes, type Symptoms, withRepetitions } from '../../../harness/run/repetitions.ts';
import { EnvironmentError } from '../../../harness/support/errors.ts';

const violation = { headline: 'a write was lost', atNs: 0 };

/** The changes of each attempt at a run of speed 9. */
async function attemptsOf(outcomeOf: (changes: Changes) => Symptoms | Error, signal?: AbortSignal) {
  const attempts: Omit<Changes, 'notes'>[] = [];
  function start({ notes: _, ...changes }: Changes) {
    attempts.push(changes);
    const outcome = outcomeOf(changes);
    const result = outcome instanceof Error ? Promise.reject<Symptoms>(outcome) : Promise.resolve(outcome);
    return attemptOf(result, (symptoms) => symptoms, { speed: changes.speed ?? 9 });
  }
  await withRepetitions(['untraced', 'slower'], start, signal).catch(() => undefined);
  return attempts;
}

test('a failed tracer repeats a run once, but never replaces a violation', async () => {
  expect(await attemptsOf(() => ({ tracerObstacle: 'it died' }))).toEqual([{}, { tracerObstacle: 'it died' }]);
  expect(await attemptsOf(() => ({ tracerObstacle: 'it died', violation }))).toEqual([{}]);
});

test('a failed start is repeated at a lower speed, unless the run was interrupted or the harness is at fault', async () => {
  expect(await attemptsOf(() => new EnvironmentError('no start'))).toEqual([{}, { speed: 3 }]);
  expect(await attemptsOf(() => ({ failedStart: 'not ready' }), AbortSignal.abort())).toEqual([{}]);
  expect(await attemptsOf(() => new TypeError('a bug'))).toEqual([{}]);
});

test('a later repetition takes back the changes of an earlier one', async () => {
  const attempts = await attemptsOf(({ speed, tracerObstacle }) => {
    if (speed === 3) return {};
    return tracerObstacle === undefined ? new TracedStartError('it died') : { failedStart: 'not ready' };
  });
  expect(attempts).toEqual([{}, { tracerObstacle: 'it died' }, { speed: 3 }]);
});
