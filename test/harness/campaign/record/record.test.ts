import { expect, test } from 'vitest';
import { type CampaignRecord, readCampaign, writeCampaignRecord } from '../../../../harness/campaign/record/record.ts';
import { dotOf } from '../../../../harness/report/overview/run-dot.ts';
import { writeProject } from '../../../support/project.ts';
import { sampleRun } from '../../store/sample-run.ts';

test("keeps the commit of a project, and drops faultline's commit from older records", async () => {
  const dot = dotOf('a/1', sampleRun({ faultline: { version: '0.1.0', commit: 'abc1234' } }), undefined);
  expect(dot).not.toHaveProperty('commit');
  const run = { ...dot, bugs: [], command: [] };
  const head = { version: 2 as const, id: 'c', startedAt: run.startedAt, command: [], planned: 1 };
  const record: CampaignRecord = { ...head, runs: [{ ...run, commit: 'abc1234' }] };
  const store = writeProject({ 'campaigns/c/campaign.json': JSON.stringify({ ...record, version: 1 }) });
  expect(await readCampaign(store, 'c')).toEqual({ ...head, runs: [run] });
  await writeCampaignRecord(store, record);
  expect(await readCampaign(store, 'c')).toEqual(record);
});
