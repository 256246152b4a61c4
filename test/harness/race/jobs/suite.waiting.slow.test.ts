import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type RaceResult, race } from '../../../../harness/api/index.ts';
import { shellCommand } from '../../../../harness/support/format.ts';
import { temporaryStore } from '../../../support/command-line.ts';
import { canRun } from '../suite/installed.ts';
import { evidence } from '../suite/suite.ts';
import { groups, systemOf } from './suite.ts';

const store = temporaryStore();
afterAll(store.remove);

const probes: Record<string, [string, string[]]> = {
  celery: ['/usr/bin/python3', ['-c', 'import celery, psycopg, redis']],
  rq: ['/usr/bin/python3', ['-c', 'import rq, psycopg']],
  sidekiq: ['ruby', ['-rsidekiq', '-rpg', '-rwebrick', '-e', '']],
};
const isInstalled = (queue: string): boolean =>
  process.env.CI !== undefined || (canRun(evidence) && (!probes[queue] || spawnSync(...probes[queue]).status === 0));

function answerOf({ verdict, why, notes, racedWork = [], notRaced }: RaceResult['races'][number]): string {
  if (verdict === 'violation') return why;
  if (verdict === 'pass' && notes.length > 0) return `note: ${notes[0]}`;
  return `${verdict}: ${verdict === 'pass' ? racedWork : why}; not raced: ${notRaced}`;
}

for (const [title, group] of Object.entries(groups))
  describe.runIf(isInstalled(group.queue))(`jobs, ${title}:`, () => {
    let result: RaceResult;

    beforeAll(async () => {
      const { nemesis = [] } = group;
      result = await race({ system: systemOf(group), nemesis, preemptions: 1, store: store.path });
    }, 600_000);

    for (const [name, [expected]] of Object.entries(group.cases))
      test(name, () => {
        const answers = result.races.filter((one) => one.race === name).map(answerOf);
        expect(answers, result.explanation).toEqual([expect.stringMatching(`^${expected}`)]);
      });
  });

test.runIf(isInstalled('bullmq'))(
  'a recording races a job with a request that needs the response of its cause',
  async () => {
    const script = `
    const post = (path) => fetch(process.env.FAULTLINE_URL + path, { method: 'POST' }).then((response) => response.json());
    post('/draft').then(({ id }) => post('/rename?draftId=' + id));`;
    const record = shellCommand([process.execPath, '-e', script]);
    const { races, report, explanation } = await race({ system: systemOf(groups.bullmq!), record, store: store.path });
    expect(races, explanation).toMatchObject([{ verdict: 'pass', racedWork: ['job entitle'] }]);
    expect(readFileSync(report, 'utf8')).toMatch(/overwrites invoices\.title.*<th scope="col">job entitle \{/);
  },
  300_000,
);
