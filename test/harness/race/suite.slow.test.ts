import { afterAll, describe, expect, test } from 'vitest';
import { race } from '../../../harness/api/index.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { shareOf } from '../../support/share.ts';
import { canRun } from './suite/installed.ts';
import { answerOf, groups, systemOf } from './suite/suite.ts';

const store = temporaryStore();
afterAll(store.remove);

describe.each(Object.entries(groups))('%s', (_, group) => {
  test.runIf(canRun(group))(
    'every race is found, and no correct handler is accused',
    { timeout: 600_000 },
    async () => {
      const names = shareOf(Object.keys(group.cases), 5);
      const { races, explanation } = await race({
        system: systemOf(group),
        races: names,
        nemesis: group.nemesis ?? [],
        store: store.path,
      });
      expect(Object.fromEntries(races.map((result) => [result.race, answerOf(result)])), explanation).toEqual(
        Object.fromEntries(names.map((name) => [name, expect.stringMatching(`^${group.cases[name]![0]}`)])),
      );
    },
  );
});
