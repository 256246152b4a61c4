import { relative } from 'node:path';
import type { CampaignRecord } from '../../../../harness/campaign/record/record.ts';
import type { RunDot } from '../../../../harness/report/overview/overview.ts';
import { dotOf } from '../../../../harness/report/overview/run-dot.ts';
import { readRunRecord, writeRunRecord } from '../../../../harness/store/layout.ts';
import { readHead } from '../../../../harness/store/record-heads.ts';
import type { RunRecord } from '../../../../harness/store/run-record.ts';
import { sampleVerdict } from '../../store/sample-run.ts';
import { sampleDiagnosis } from '../sample-diagnosis.ts';
import { writeSampleRun } from '../sample-store.ts';

/** Writes a small run and returns it as a dot. `failureKind` makes it a violation of that kind. */
export async function storedDot(store: string, run: Partial<RunRecord>, failureKind?: string): Promise<RunDot> {
  const verdict =
    failureKind === undefined
      ? sampleVerdict()
      : sampleVerdict({
          verdict: 'violation',
          why: 'no order explains it',
          findings: [
            { checker: 'linearizable kv', verdict: 'violation', why: 'no order explains it', operations: [0] },
          ],
          diagnosis: sampleDiagnosis({ kind: failureKind, headline: `${failureKind} at n3` }),
        });
  const directory = await writeSampleRun(store, { operations: 20, seed: run.seed ?? 1, verdict, run });
  // As in a real record, optional fields such as `campaign` must be in their place, where listings read them.
  const read = await readRunRecord(directory);
  if (read.ok) await writeRunRecord(directory, read.record);
  const head = readHead(directory)!;
  return dotOf(relative(store, directory), head.run, head.verdict);
}

export const campaignOf = (runs: readonly RunDot[], changes: Partial<CampaignRecord> = {}): CampaignRecord => ({
  version: 2,
  id: '20261222T152601.053Z',
  startedAt: '2026-12-22T15:26:01.053Z',
  endedAt: '2026-12-22T15:28:01.053Z',
  command: ['npx', 'faultline', 'campaign', 'nightly.yaml', '--seed', '1'],
  planned: runs.length,
  runs: runs.map((run) => ({ ...run, bugs: [...run.bugs], command: [...run.command] })),
  ...changes,
});
