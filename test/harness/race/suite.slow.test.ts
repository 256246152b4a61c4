import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { race } from '../../../harness/api/index.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { isInShare, selectedTests } from '../../support/share.ts';
import { canRun } from './suite/installed.ts';
import { answerOf, evidence, groups, systemOf } from './suite/suite.ts';

const store = temporaryStore();
afterAll(store.remove);

describe.each(Object.entries({ ...groups, evidence }))(
  'every race is found, and no correct handler is accused: %s',
  (_, group) => {
    const names = canRun(group)
      ? Object.keys(group.cases).filter((_, at) => group === evidence || isInShare(at, 5))
      : [];
    let result: Awaited<ReturnType<typeof race>>;

    // biome-ignore lint/correctness/noEmptyPattern: Vitest requires a pattern for the fixtures
    beforeAll(async ({}, suite) => {
      const races = selectedTests(suite).map(({ name }) => name);
      result = await race({ system: systemOf(group), races, nemesis: group.nemesis ?? [], store: store.path });
    }, 600_000);

    for (const [name, [expected]] of Object.entries(group.cases))
      test.runIf(names.includes(name))(name, () => {
        const answers = result.races.filter((one) => one.race === name).map(answerOf);
        expect(answers, result.explanation).toEqual([expect.stringMatching(`^${expected}`)]);
      });
  },
);
