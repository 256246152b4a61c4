import { afterAll, expect, test } from 'vitest';
import { campaignRun } from '../../../../harness/campaign/record/entry.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';
import { createRunDirectory, writeRunRecord } from '../../../../harness/store/layout.ts';
import { temporaryStore } from '../../../support/command-line.ts';
import { sampleRun } from '../../store/sample-run.ts';

const store = temporaryStore();
afterAll(store.remove);

const died = (seed: number) => ({
  plan: plan({ ...defaults, workload: 'register', nemesis: 'partition', seed, bugs: [], options: {} }),
  startedAt: new Date('2026-11-20T09:36:30.000Z'),
  wallMs: 1200,
  result: { kind: 'error', why: 'out of memory' } as const,
});

test('records a crashed run with its directory', async () => {
  const run = sampleRun({ seed: 42 });
  const directory = await createRunDirectory(store.path, { ...run, startedAt: new Date(run.startedAt) });
  await writeRunRecord(directory, run);
  const error = { verdict: 'error', kind: 'error', headline: 'out of memory', wallMs: 1200, campaign: 'c' };
  expect(await campaignRun(store.path, 'c', died(42))).toMatchObject({
    ...error,
    id: directory.slice(store.path.length + 1),
  });
  expect(await campaignRun(store.path, 'c', died(7))).toMatchObject({ ...error, id: '', seed: 7 });
});

test('keeps a violation whose verdict could not be stored', async () => {
  const run = sampleRun({ seed: 9 });
  const directory = await createRunDirectory(store.path, { ...run, startedAt: new Date(run.startedAt) });
  await writeRunRecord(directory, run);
  const { faults, operations, opsPerSecond, system, workload, nemesis } = run;
  const summary = {
    dir: directory,
    report: '',
    faults,
    operations,
    opsPerSecond,
    system,
    workload,
    nemesis,
    seed: 9,
    verdict: 'violation' as const,
    why: 'element 4 is missing',
    infrastructureError: 'store: no space left',
  };
  const ended = { ...died(9), result: { kind: 'summary', summary } } as const;
  expect(await campaignRun(store.path, 'c', ended)).toMatchObject({
    verdict: 'violation',
    headline: 'element 4 is missing',
    id: directory.slice(store.path.length + 1),
    kind: expect.stringMatching(/./),
  });
});
