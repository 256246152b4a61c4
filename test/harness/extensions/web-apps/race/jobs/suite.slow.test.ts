import { readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { race } from '../../../../../../harness/api/index.ts';
import { shellCommand } from '../../../../../../harness/support/format.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';
import { groups, systemOf } from './suite.ts';
import { isInstalled, testGroups } from './test-groups.ts';

const store = temporaryStore();
afterAll(store.remove);

testGroups(groups, store.path);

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
