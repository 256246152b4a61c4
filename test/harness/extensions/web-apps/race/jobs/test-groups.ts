import { spawnSync } from 'node:child_process';
import { beforeAll, describe, expect, test } from 'vitest';
import { type RaceResult, race } from '../../../../../../harness/api/index.ts';
import { nightlyIf } from '../../../../../support/nightly.ts';
import { canRun } from '../suite/installed.ts';
import { evidence } from '../suite/suite.ts';
import { type Group, systemOf } from './suite.ts';

const probes: Record<string, [string, string[]]> = {
  celery: ['/usr/bin/python3', ['-c', 'import celery, psycopg, redis']],
  rq: ['/usr/bin/python3', ['-c', 'import rq, psycopg']],
  sidekiq: ['ruby', ['-rsidekiq', '-rpg', '-rwebrick', '-e', '']],
};
export const isInstalled = (queue: string): boolean =>
  process.env.CI !== undefined || (canRun(evidence) && (!probes[queue] || spawnSync(...probes[queue]).status === 0));

function answerOf({ verdict, why, notes, racedWork = [], notRaced }: RaceResult['races'][number]): string {
  if (verdict === 'violation') return why;
  if (verdict === 'pass' && notes.length > 0) return `note: ${notes[0]}`;
  return `${verdict}: ${verdict === 'pass' ? racedWork : why}; not raced: ${notRaced}`;
}

export function testGroups(groups: Readonly<Record<string, Group>>, store: string): void {
  for (const [title, group] of Object.entries(groups))
    describe.runIf(isInstalled(group.queue))(`jobs, ${title}:`, nightlyIf(group.isNightly === true), () => {
      let result: RaceResult;

      beforeAll(async () => {
        const { nemesis = [] } = group;
        result = await race({ system: systemOf(group), nemesis, preemptions: 1, store });
      }, 600_000);

      for (const [name, [expected]] of Object.entries(group.cases))
        test(name, () => {
          const answers = result.races.filter((one) => one.race === name).map(answerOf);
          expect(answers, result.explanation).toEqual([expect.stringMatching(`^${expected}`)]);
        });
    });
}
