import { expect, test } from 'vitest';
import { requestForBug } from '../../../harness/campaign/scorecard/bug-request.ts';
import { simulatedRun } from '../../../harness/campaign/simulate/one-run.ts';
import { systems } from '../../../system-under-test/catalogue.ts';

/** For each planted bug: a seed that triggers it, the kind of failure, and the fault that the sentence must name. */
const cases: readonly (readonly [bug: string, seed: number, kind: string, sentence: RegExp])[] = [
  [
    'ack-before-fsync',
    3,
    'lost write',
    /^All 131 were acknowledged within 0\.6 s before all 5 nodes were killed at 14\.231 s and 19\.266 s\.$/,
  ],
  ['leader-local-read', 2, 'stale read', /^All 35 were answered by nodes that were partitioned\.$/],
  ['readindex-no-apply-wait', 1, 'stale read', /within 0\.5 s after they were reconnected/],
  ['nondeterministic-apply', 2, 'lost write', /after the clocks of all 5 nodes went 61\.3 s behind/],
  ['dedup-at-leader-only', 1, 'addition counted twice', /in progress within 0\.5 s after nodes were killed/],
  ['lease-without-fencing', 1, 'stale token accepted', /within .* after their clients were resumed/],
  ['leader-counts-unsynced-self', 2, 'lost write', /\(unsynced-leader\)/],
  ['config-not-rolled-back', 4, 'node crashed', /by n3 within 16 ms after it was reconnected/],
  ['torn-tail-accepted', 1, 'no recovery', /the log of n\d was torn at the end at/],
  ['no-check-quorum', 6, 'no progress', /^There was no progress while n1 was unable to receive from n2 and n3, from /],
  ['release-by-non-holder', 1, 'lock held twice', /no fault was active/],
];

test.each(cases)('%s, seed %i: %s', async (name, seed, kind, sentence) => {
  const bug = systems['raft-kv']!.bugs.find((known) => known.name === name)!;
  const { verdict, record } = await simulatedRun({ ...requestForBug('raft-kv', bug, 'simulated'), seed });
  const { diagnosis } = verdict;
  expect(diagnosis).toMatchObject({ kind, sentence: expect.stringMatching(sentence) });
  const { story, window, affected, headline } = diagnosis!;
  expect(headline.split(' ').length).toBeLessThanOrEqual(14);
  expect(story.length).toBeGreaterThan(1);
  expect(story.length).toBeLessThanOrEqual(10);
  expect(story.map(({ atNs }) => atNs)).toEqual(story.map(({ atNs }) => atNs).toSorted((a, b) => a - b));
  expect(affected.histogram.counts.reduce((sum, count) => sum + count, 0)).toBe(affected.count);
  expect(window.fromNs).toBeLessThan(window.toNs);
  expect(window.toNs).toBeLessThanOrEqual(record.phases.at(-1)!.endNs!);
});
