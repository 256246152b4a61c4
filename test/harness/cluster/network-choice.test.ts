import { expect, test } from 'vitest';
import { type AttemptReview, NamespaceWatch } from '../../../harness/cluster/network-choice.ts';
import { attemptOf, type Changes, withRepetitions } from '../../../harness/run/repetitions.ts';
import { EnvironmentError } from '../../../harness/support/errors.ts';

const differenceNs = 10e9;
const violationAt = (atNs: number): AttemptReview => ({
  hasStarted: true,
  violation: { headline: 'n1 crashed', atNs },
});

/** Resolves to the obstacle of the attempt that counts. */
function obstacleAfter(first: AttemptReview | Error, { isChosen = true, differs = false } = {}) {
  const { signal } = new AbortController();
  async function run(trial: NamespaceWatch): Promise<string> {
    if (trial.obstacle !== undefined) return trial.signal.aborted ? 'aborted' : trial.obstacle;
    if (isChosen) trial.onChosen();
    if (differs) trial.onDifference('n1 uses IPv6', differenceNs);
    expect(trial.signal.aborted).toBe(differs);
    if (first instanceof Error) throw first;
    return 'none';
  }
  const { hasStarted, violation } = first as AttemptReview;
  const symptoms = { violation, failedStart: hasStarted ? undefined : 'not ready' };
  function start({ namespaceObstacle }: Changes) {
    const namespaces = new NamespaceWatch(namespaceObstacle, signal);
    return attemptOf(run(namespaces), () => symptoms, { namespaces });
  }
  return withRepetitions(['onProxies'], start, signal);
}

test('a run that fits is not repeated', async () => {
  expect(await obstacleAfter({ hasStarted: true })).toBe('none');
  expect(await obstacleAfter(violationAt(0))).toBe('none');
  expect(await obstacleAfter({ hasStarted: false }, { isChosen: false })).toBe('none');
  await expect(obstacleAfter(new TypeError('a bug'))).rejects.toThrow('a bug');
});

test.each([{ hasStarted: false }, new EnvironmentError('no start')])(
  'a failed start is repeated: %o',
  async (first) => {
    expect(await obstacleAfter(first)).toBe('the nodes did not start in namespaces');
  },
);

test('a difference replaces a pass and a later violation, but not an earlier one', async () => {
  const differs = true;
  expect(await obstacleAfter({ hasStarted: true }, { differs })).toBe('n1 uses IPv6');
  expect(await obstacleAfter(violationAt(differenceNs), { differs })).toMatch(/^n1 uses IPv6, .*n1 crashed$/);
  expect(await obstacleAfter(violationAt(differenceNs / 2), { differs })).toBe('none');
});
