import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { race } from '../../../../../harness/api/index.ts';
import { temporaryStore } from '../../../../support/command-line.ts';
import { nightlyIf } from '../../../../support/nightly.ts';
import { canRun } from './suite/installed.ts';
import { recordedRaces } from './suite/recorded.ts';
import { answerOf, evidence, groups, systemOf } from './suite/suite.ts';

const store = temporaryStore();
afterAll(store.remove);

const allGroups = { ...groups, evidence };

/**
 * One case for each thing that the scheduler, the proxy or the tracking of a database must do. The other cases differ
 * only in their outcomes, which are recorded, and which `invariance.long.test.ts` judges.
 */
const onServers: Readonly<Record<string, readonly string[]>> = {
  'postgres-isolation': ['G2-item', 'G2-prevented', 'advisory-lock', 'deadlock', 'three-requests'],
  'mysql-isolation': ['G1a', 'for-update', 'generated-ids'],
  traps: [
    'wrong-reference',
    'mutex',
    'pool-of-one',
    'parallel-statements',
    'slow-handler',
    'long-after-the-response',
    'late-and-atomic',
    'crash',
  ],
  'state-in-memory': ['cache-and-sessions', 'flag', 'rate-limit'],
  background: ['with-worker', 'statement-of-the-heartbeat', 'mutex-on-two-instances', 'double-charge'],
  faults: ['no-transaction', 'unsafe-retry', 'completed-by-worker'],
  redis: ['shared-connection', 'pipeline', 'polled-lock', 'ids-from-a-counter'],
  'redis-faults': ['resent-by-the-driver'],
  evidence: [
    'compressed',
    'unknown-encoding',
    'removed-twice',
    'log',
    'log-ignored',
    'log-disabled',
    'encrypted',
    'encrypted-and-not-shown',
    'misspelt-read',
    'encrypted-and-not-read',
    'encrypted-and-checked',
    'cached-column',
    'key-of-a-new-edition',
    'extended-expiry',
    'row-level-security',
    'short-number',
    'sessions-in-memory',
    'assertion',
  ],
};

test('every case runs on servers or is recorded', () => {
  const recorded = recordedRaces().map(({ name }) => name);
  for (const [title, { cases }] of Object.entries(allGroups))
    for (const name of Object.keys(cases))
      if (!onServers[title]?.includes(name)) expect(recorded).toContain(`${title}/${name}`);
});

const nightlyGroups = ['background', 'mysql-isolation', 'redis-faults', 'state-in-memory'];

for (const [title, races] of Object.entries(onServers))
  describe(
    `every race is found, and no correct handler is accused: ${title}`,
    nightlyIf(nightlyGroups.includes(title)),
    () => {
      const group = allGroups[title as keyof typeof allGroups];
      let result: Awaited<ReturnType<typeof race>>;

      beforeAll(async () => {
        result = await race({ system: systemOf(group), races, nemesis: group.nemesis ?? [], store: store.path });
      }, 600_000);

      test.runIf(canRun(group)).each(races)('%s', (name) => {
        const [expected] = group.cases[name]!;
        const answers = result.races.filter((one) => one.race === name).map(answerOf);
        expect(answers, result.explanation).toEqual([expect.stringMatching(`^${expected}`)]);
      });

      if (title === 'evidence')
        test.runIf(canRun(group))('a pass that needs a guess names it, and how to turn it off', () => {
          const text = result.explanation.replaceAll(/\s+/g, ' ');
          expect(text).toContain("guessed from a name: the rule 'removal' took 'remove' for");
          expect(text).toContain("add 'disable: [removal]' to the race");
        });
    },
  );
