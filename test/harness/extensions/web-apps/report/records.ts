import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { migrating } from '../../../../../harness/store/migrate.ts';
import { type RaceRecord, raceRecordSchema } from '../../../../../harness/store/race-record.ts';

/** Audits of Gitea. The second is from before findings had explanations. */
export function recordedAudit(name: 'gitea' | 'gitea-unexplained'): RaceRecord {
  const path = join(import.meta.dirname, `../../../../testdata/races/${name}.json.gz`);
  return migrating('races', raceRecordSchema, path).parse(JSON.parse(gunzipSync(readFileSync(path)).toString()));
}
