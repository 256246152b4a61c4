import { expect, test } from 'vitest';
import { requestForBug } from '../../../harness/cli/bug-request.ts';
import { simulatedRun } from '../../../harness/extensions/simulation/seeds/one-run.ts';
import { systems } from '../../../system-under-test/catalogue.ts';

/** For each planted bug: a seed that triggers it, the kind of failure, and what its sentence or story must have. */
const cases: readonly (readonly [bug: string, seed: number, kind: string, text: RegExp])[] = [
  ['ack-before-fsync', 3, 'lost write', /all 5 nodes are killed/],
  ['leader-local-read', 2, 'stale read', /^First seen at .* Faults between .* and then: partition/],
  ['readindex-no-apply-wait', 1, 'stale read', /reconnected/],
  ['dedup-at-leader-only', 1, 'addition counted twice', /killed/],
  ['lease-without-fencing', 1, 'lost update', /client.* paused/],
  ['leader-counts-unsynced-self', 2, 'lost write', /\(unsynced-leader\)/],
  ['config-not-rolled-back', 4, 'node crashed', /reconnected.*n3 crashes/],
  ['torn-tail-accepted', 1, 'no recovery', /the log of n\d is torn at the end/],
  ['no-check-quorum', 6, 'no progress', /^There was no progress while n1 was unable to receive from n2 and n3, from /],
  ['release-by-non-holder', 1, 'lock held twice', /before any fault/],
];

test.each(cases)('%s, seed %i: %s', async (name, seed, kind, text) => {
  const bug = systems['raft-kv']!.bugs.find((known) => known.name === name)!;
  const { verdict, record } = await simulatedRun({ ...requestForBug('raft-kv', bug, 'simulated'), seed });
  const { diagnosis } = verdict;
  expect(diagnosis).toMatchObject({ kind });
  const { story, window, affected, headline, sentence } = diagnosis!;
  expect([sentence, ...story.map((line) => line.text)].join(' ')).toMatch(text);
  expect(headline.split(' ').length).toBeLessThanOrEqual(14);
  expect(story.length).toBeGreaterThan(1);
  expect(story.filter(({ text }) => !/lead/.test(text)).length).toBeLessThanOrEqual(15);
  expect(story.map(({ atNs }) => atNs)).toEqual(story.map(({ atNs }) => atNs).toSorted((a, b) => a - b));
  expect(affected.histogram.counts.reduce((sum, count) => sum + count, 0)).toBe(affected.count);
  expect(window.fromNs).toBeLessThan(window.toNs);
  expect(window.toNs).toBeLessThanOrEqual(record.phases.at(-1)!.endNs!);
});
